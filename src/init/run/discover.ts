/** Completes a draft by running the project's services in the simulation, without faults. */

import { signsOf } from '../../dependencies/registry.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive } from '../../harness/system.ts';
import { checkImports } from '../../node-runtime/loader/check-imports.ts';
import { failingOperations, unreachedBy } from '../../services/checks/works.ts';
import { type Redact, redactFor } from '../../sweep/credentials.ts';
import { guarded, type Watch } from '../../sweep/workers/timed-trial.ts';
import { addAddress, addObstacle, type Draft, type DraftService } from '../draft.ts';
import { proposeInputs } from '../inputs/inputs.ts';
import { readSamples } from '../samples/samples.ts';
import { learnAddresses } from './connections.ts';
import { addDeadLetters } from './dead-letters.ts';
import { Session, serverMachine } from './session.ts';
import { awaitStartUp, consumes, errorAfterRecord, sourceOf } from './start-up.ts';

const mostSessions = 8;

/** What goes wrong in the project becomes an obstacle. */
export async function discover(draft: Draft, watch: Watch): Promise<Draft> {
  const samples = readSamples({
    ...draft.project,
    services: draft.services.filter(({ command }) => !command),
  });
  checkFiles(draft);
  let redact: Redact = (value) => value;
  for (let left = mostSessions; left > 0; left--) {
    if (draft.services.every(({ isSetup, problem }) => isSetup || problem !== undefined)) break;
    const session = new Session(draft, watch);
    learnAddresses(session);
    const runnable = draft.services.filter(({ problem }) => problem === undefined);
    const before = layoutOf(session);
    const knownTopics = draft.topics.length;
    let [isDone, wasDelayed] = [false, false];
    try {
      const run = async (): Promise<void> => {
        await session.start();
        await awaitStartUp(session);
        // After a restart for a missing topic, a group waits for its former member.
        wasDelayed =
          left > 1 &&
          draft.topics.length > knownTopics &&
          runnable.some(({ startUpMs, command }) => (startUpMs ?? command) !== undefined);
        if (layoutOf(session) === before && !wasDelayed) await proposeInputs(session, samples);
      };
      await (session.experiment.commands ? run() : guarded(run));
      isDone = true;
    } catch (error) {
      isDone = !explainFailure(session, error);
    } finally {
      await session.dispose();
      redact = redactFor(session.experiment.scenario);
    }
    if (layoutOf(session) !== before || wasDelayed) {
      for (const service of runnable) {
        delete service.problem;
        delete service.startUpMs;
      }
      Object.assign(draft, { loads: [], failedLoads: [], flows: [], setUp: [] });
    } else if (isDone) {
      conclude(session);
      break;
    }
  }
  // These quote what the services logged.
  for (const service of draft.services) service.problem &&= redact(service.problem);
  return { ...draft, obstacles: redact(draft.obstacles) };
}

function checkFiles(draft: Draft): void {
  for (const service of draft.services) {
    try {
      if (!service.command)
        checkImports(service.entry, { provided: ['ordeal/process', 'ordeal/streams'] });
    } catch (error) {
      service.problem = `It cannot be loaded: ${(error as Error).message}`;
    }
  }
  for (const server of draft.servers) {
    try {
      serverMachine(server);
    } catch (error) {
      dropMigrations(draft, server.name, error as Error);
    }
  }
}

/** Changes when a service turns out to need another server or database. */
function layoutOf({ draft, experiment }: Session): string {
  for (const { database, databaseName } of experiment.history.observed.of('sql')) {
    const { kind, databases } = draft.servers.find(({ name }) => name === database)!;
    const usual = signsOf({ kind })!.sqlLogin!({}).database;
    if (databaseName && databaseName !== usual && !databases.includes(databaseName))
      databases.push(databaseName);
  }
  return draft.servers.map(({ databases }) => Math.max(1, databases.length)).join();
}

function dropMigrations(draft: Draft, name: string, { message }: Error): void {
  draft.servers.find((one) => one.name === name)!.migrations = [];
  addObstacle(draft, name, message, `Set init of ${name} to the SQL that creates the tables.`);
}

/** Returns whether another session can get further. */
function explainFailure(session: Session, error: unknown): boolean {
  const { draft, services, experiment } = session;
  const { dependencies, findings } = services.context;
  const server = draft.servers.find(({ name }) => !dependencies.has(name));
  if (error instanceof InvalidInputError && server !== undefined && server.migrations.length > 0) {
    dropMigrations(draft, server.name, error);
    return true;
  }
  const last = draft.services.findLast((one) => session.processesOf(one).length > 0);
  if (error instanceof Inconclusive && last?.isSetup) {
    last.problem = error.message;
    return true;
  }
  const reason = experiment.world.failure?.message ?? findings.inconclusive[0] ?? String(error);
  addObstacle(
    draft,
    null,
    `The simulation ended early: ${reason}`,
    'Complete the scenario by hand.',
  );
  return false;
}

function conclude(session: Session): void {
  const { draft, services, experiment } = session;
  const { context } = services;
  const writes = experiment.history.observed.of('produce');
  draft.writes = [...new Set(writes.map(({ topic }) => topic))].sort();
  draft.reads = session.topicsRead;
  addDeadLetters(draft);
  if (
    experiment.commands?.usedFixed.size === 0 &&
    !JSON.stringify(draft.services).includes(':9092')
  )
    delete draft.addresses.cluster;
  for (const service of draft.services) {
    const { name } = service;
    addOtherBrokers(draft, service);
    for (const address of unreachedBy(context, name))
      addObstacle(
        draft,
        name,
        `Nothing listens at ${address}.`,
        'If the service works without it, list it in mayNotReach.',
      );
    for (const { message, isDecisive } of failingOperations(context, name))
      if (isDecisive)
        addObstacle(draft, name, message, 'Check the migrations in init, and the input in load.');
  }
  for (const { rule, message } of context.findings.warnings.all)
    if (rule === 'refused-call')
      addObstacle(draft, null, message, 'A package can be replaced in modules.');
  for (const service of session.running) {
    const { name } = service;
    const all = session.processesOf(service);
    const isLoaded = draft.loads.some(({ target }) => target.startsWith(`http://${name}:`));
    const usesKafka =
      all.some(({ deliveredUs }) => deliveredUs >= 0) ||
      writes.some(({ machine }) => machine === name);
    // A consumer that has failed to subscribe is idle too, and that must not pass.
    const isCutOff = consumes(service) && session.topicsReadBy(service).length === 0;
    if (isCutOff) {
      const problem = `It has a consumer, but reads no topic. ${all.at(-1)?.loggedError?.text ?? ''}`;
      addObstacle(draft, name, problem.trim(), 'If it never starts that consumer, set mayIdle.');
    } else if (!isLoaded && !usesKafka && draft.flows.length > 0) service.mayIdle = true;
    const error = all.map(errorAfterRecord).findLast((one) => one !== null) ?? null;
    if (error !== null)
      addObstacle(
        draft,
        name,
        `After a sample record it reported: ${error}`,
        'If the sample is wrong, correct it in load.',
      );
  }
}

/** A client tries the other brokers of its list only when the first fails. */
function addOtherBrokers(draft: Draft, service: DraftService): void {
  if (service.problem !== undefined) return;
  const text = `${Object.values(service.env).join('\n')}\n${sourceOf(service)}`;
  for (const [list] of text.matchAll(/[\w.-]{1,100}:\d+(?:['"]?,\s*['"]?[\w.-]+:\d+)+/g)) {
    const addresses = list.split(/['",\s]+/);
    if (!addresses.some((one) => draft.addresses.cluster?.includes(one))) continue;
    for (const address of addresses) addAddress(draft, 'cluster', address);
  }
}
