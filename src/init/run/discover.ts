/** Completes a draft by running the project's services in the simulation, without faults. */

import fs from 'node:fs';
import { signsOf } from '../../dependencies/registry.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive } from '../../harness/system.ts';
import { checkImports } from '../../node-runtime/loader/check-imports.ts';
import { findProgram, whyMissing } from '../../processes/lock-step/find-program.ts';
import { printableLines } from '../../report/printable.ts';
import { type Redact, redactFor } from '../../sweep/credentials.ts';
import { guarded } from '../../sweep/trial/guard.ts';
import type { Watch } from '../../sweep/trial/timed-trial.ts';
import type { Report } from '../../sweep/workers/tasks.ts';
import { addObstacle, type Draft } from '../draft.ts';
import { proposeInputs } from '../inputs/inputs.ts';
import { readSamples } from '../samples/samples.ts';
import { conclude } from './conclude.ts';
import { learnAddresses } from './connections.ts';
import { observeDeadLetters } from './dead-letters.ts';
import { Session, serverMachine } from './session.ts';
import { awaitStartUp, wordsOf } from './start-up.ts';
import { supplyMissing } from './symptoms.ts';
import { supplyVariables } from './variables.ts';

const mostSessions = 10;

/** Taken before a session's guard replaces it. */
const { writeSync } = fs;
const say = (text: string): unknown => writeSync(2, printableLines(`${text}\n`));

/** What goes wrong in the project becomes an obstacle. `report` gets the draft after each session. */
export async function discover(draft: Draft, watch: Watch, report: Report): Promise<Draft> {
  const samples = readSamples({ ...draft.project, services: draft.services }, draft.captures);
  checkFiles(draft);
  let redact: Redact = (value) => value;
  for (let left = mostSessions; left > 0; left--) {
    if (draft.services.every(({ isSetup, problem }) => isSetup || problem !== undefined)) break;
    if (lacksServer(draft)) break;
    const session = new Session(draft, watch);
    learnAddresses(session);
    const runnable = draft.services.filter(({ problem }) => problem === undefined);
    const before = layoutOf(session);
    const [knownTopics, knownObstacles] = [draft.topics.length, draft.obstacles.length];
    let [isDone, mustRepeat] = [false, false];
    say(
      `Starting ${runnable.map(({ name }) => name).join(', ')}${left < mostSessions ? ' again' : ''}…`,
    );
    try {
      const run = async (): Promise<void> => {
        await session.start();
        const guesses = JSON.stringify(runnable.map(({ env }) => env));
        await awaitStartUp(session);
        // The failures that led to a guess would otherwise be reported.
        const hasGuessed = guesses !== JSON.stringify(runnable.map(({ env }) => env));
        // After a restart for a missing topic, a group waits for its former member.
        const wasDelayed =
          draft.topics.slice(knownTopics).some(({ createdByService }) => !createdByService) &&
          runnable.some(({ startUpMs, command }) => (startUpMs ?? command) !== undefined);
        mustRepeat = left > 1 && (supplyMissing(session, false) || wasDelayed || hasGuessed);
        if (layoutOf(session) !== before || mustRepeat) return;
        say('Learning their inputs, and following them…');
        const isComplete = await proposeInputs(session, samples);
        mustRepeat =
          left > 1 && (supplyMissing(session, true) || needsResponses(session) || !isComplete);
      };
      await (session.experiment.commands ? run() : guarded(run));
      isDone = true;
    } catch (error) {
      isDone = !explainFailure(session, error, left > 1);
    } finally {
      await session.dispose();
      for (const { stub, reads } of session.watcher.responses.values())
        stub.body = reads.input.body;
      redact = redactFor(session.experiment.scenario);
    }
    if (layoutOf(session) !== before || mustRepeat) {
      for (const service of runnable) {
        delete service.problem;
        delete service.startUpMs;
      }
      draft.obstacles.push(
        ...draft.obstacles.splice(knownObstacles).filter(({ service }) => service === null),
      );
      Object.assign(draft, { loads: [], failedLoads: [], flows: [], setUp: [], reasons: {} });
    } else if (isDone) {
      conclude(session);
      if (draft.flows.some(({ deadLetter }) => deadLetter)) {
        report(redacted(draft, redact));
        await tryDeadLetters(draft, watch);
      }
      break;
    }
    report(redacted(draft, redact));
  }
  return redacted(draft, redact);
}

async function tryDeadLetters(draft: Draft, watch: Watch): Promise<void> {
  say('Sending a malformed record, to find the dead-letter topic…');
  const session = new Session(structuredClone(draft), watch);
  learnAddresses(session);
  const run = (): Promise<void> => observeDeadLetters(draft, session);
  try {
    await (session.experiment.commands ? run() : guarded(run));
  } catch {
    // The guess stays, and the scenario marks it.
  } finally {
    await session.dispose();
  }
}

/** Problems quote what the services logged. */
const redacted = (draft: Draft, redact: Redact): Draft => ({
  ...draft,
  services: draft.services.map((one) =>
    one.problem ? { ...one, problem: redact(one.problem) } : one,
  ),
  obstacles: draft.obstacles.map((one) => ({ ...one, problem: redact(one.problem) })),
});

/** A field that is missing often means "no", so fields are added only if `{}` was not enough. */
function needsResponses({ draft, experiment }: Session): boolean {
  const hasErrors = experiment.observer.processes.all.some(
    (one) => one.hasFailed || one.loggedError,
  );
  const isNeeded =
    !draft.learnsResponses &&
    draft.stubs.some(({ guessed }) => guessed) &&
    (hasErrors || draft.flows.length === 0);
  draft.learnsResponses ||= isNeeded;
  return isNeeded;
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

/** Without its database a service shows nothing but the errors that follow from that. */
function lacksServer(draft: Draft): boolean {
  const missing = draft.servers.flatMap((one) => {
    const { server } = serverMachine(one).dependency!;
    return server && findProgram(server) === null ? [[one.name, whyMissing(server)] as const] : [];
  });
  for (const [name, why] of missing) addObstacle(draft, name, `${why}.`, 'Then run init again.');
  draft.isBlocked ||= missing.length > 0;
  return missing.length > 0;
}

/** Changes when a service turns out to need another server or database, or to be a set-up job. */
function layoutOf({ draft, experiment }: Session): string {
  for (const { database, databaseName } of experiment.history.observed.of('sql')) {
    const { kind, databases } = draft.servers.find(({ name }) => name === database)!;
    const usual = signsOf({ kind })!.sqlLogin!({}).database;
    if (databaseName && databaseName !== usual && !databases.includes(databaseName))
      databases.push(databaseName);
  }
  const setUps = draft.services.filter(({ isSetup }) => isSetup).length;
  return [setUps, ...draft.servers.map(({ databases }) => Math.max(1, databases.length))].join();
}

function dropMigrations(draft: Draft, name: string, { message }: Error): void {
  draft.servers.find((one) => one.name === name)!.migrations = [];
  addObstacle(draft, name, message, `Set init of ${name} to the SQL that creates the tables.`);
}

/** Returns whether another session can get further. */
function explainFailure(session: Session, error: unknown, mayRepeat: boolean): boolean {
  const { draft, services, experiment } = session;
  const { dependencies, findings } = services.context;
  const server = draft.servers.find(({ name }) => !dependencies.has(name));
  if (error instanceof InvalidInputError && server !== undefined && server.migrations.length > 0) {
    dropMigrations(draft, server.name, error);
    return true;
  }
  const last = draft.services.findLast((one) => session.processesOf(one).length > 0);
  if (error instanceof Inconclusive && last?.isSetup) {
    const words = wordsOf(session, session.processesOf(last).at(-1)!);
    if (!mayRepeat || !supplyVariables(session, last, words)) last.problem = error.message;
    return true;
  }
  const reason = experiment.world.failure?.message ?? findings.inconclusive[0] ?? String(error);
  draft.isBlocked = true;
  addObstacle(
    draft,
    null,
    `The simulation ended early: ${reason}`,
    'Complete the scenario by hand.',
  );
  return false;
}
