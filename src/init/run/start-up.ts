/** Watches the services start, and creates each topic that they ask for. */

import { getOrCreate } from '../../base/collections.ts';
import { microsToMs, secondsToMicros } from '../../base/time.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import type { KafkaProcess } from '../../kafka-services/observe/process-state.ts';
import { mostTopics } from '../../kafka-suite/config/size.ts';
import { userFiles } from '../../node-runtime/runtimes/user-files.ts';
import { startsWithinUs } from '../../services/machines/real/start-up.ts';
import type { DraftService } from '../draft.ts';
import type { Session } from './session.ts';
import { supplyVariables } from './variables.ts';

/** For a service that does something, but not yet all that its code suggests. */
const completesWithinUs = secondsToMicros(50);
/** The load of a trial waits this long without being told. */
const usualStartMs = 5_000;
const createsWithinUs = secondsToMicros(2);
const mostFailures = 3;
const mostStarts = 30;

export const consumes = (session: Session, service: DraftService): boolean =>
  !service.command &&
  /eachMessage|eachBatch|@(Event|Message)Pattern|\.consume\(/.test(session.sourceOf(service));

const isActive = (one: KafkaProcess): boolean => one.isReady || one.isConsumer || one.workedUs >= 0;

export async function awaitStartUp(session: Session): Promise<void> {
  const { observer, cluster, history } = session.experiment;
  const consumers = session.running.filter((one) => consumes(session, one));
  const servers = session.running.filter(
    (one) => !one.command && /\.listen\(\s*[^)\s]/.test(session.sourceOf(one)),
  );
  /** How many topics each service had missed when it was last restarted, and when that was. */
  const restarts = new Map<DraftService, { topics: number; atUs: number }>();
  const knownTopics = session.draft.topics.length;
  const isStarting = (service: DraftService): boolean => {
    const all = session.processesOf(service);
    const last = all.at(-1)!;
    const { topics: before = 0, atUs = 0 } = restarts.get(service) ?? {};
    const missed = [...(observer.unknownTopics.get(service.name) ?? [])];
    const isNew = (name: string): boolean =>
      session.draft.topics
        .slice(knownTopics)
        .some((one) => one.name === name && !one.createdByService);
    const topics = (service.command ? missed.filter(isNew) : missed).length;
    // It may have caught the error and given up.
    if (topics > before && all.length < mostStarts) {
      // A new session is quicker than a session timeout in real time.
      if (service.command) return false;
      restarts.set(service, { topics, atUs: session.now });
      session.restart(service);
      return true;
    }
    const failed = all.filter((one) => one.hasFailed && one.startedUs >= atUs);
    if (
      failed.length > 0 &&
      all.length < mostStarts &&
      supplyVariables(session, service, wordsOf(session, failed.at(-1)!))
    ) {
      // The variables of a real process change only with the session.
      if (service.command) return false;
      restarts.set(service, { topics, atUs: session.now });
      session.restart(service);
      return true;
    }
    if (failed.length >= mostFailures)
      session.giveUp(service, `It fails at start-up: ${failed.at(-1)!.error}`);
    if (last.end !== null) return last.hasFailed;
    const ageUs = session.now - last.startedUs;
    const isConnected = cluster.topology.brokers.some((broker) => last.peers.has(broker));
    const isServing = last.ports.size > 0 || !servers.includes(service);
    const isWorking =
      consumers.includes(service) || last.isConsumer
        ? last.positions.size > 0 && !last.isJoining
        : isActive(last) && (last.ports.size > 0 || isConnected);
    const isUp = isServing && isWorking;
    if (isUp) service.startUpMs ??= microsToMs(ageUs);
    else delete service.startUpMs;
    const silentUs = session.now - (last.log?.at(-1)?.atUs ?? 0);
    // A real process that still prints may be about to start more of its parts.
    const settlesMs = service.command ? (silentUs < 4_000_000 ? 20_000 : 4_000) : 2_000;
    if (isUp) return microsToMs(ageUs) < service.startUpMs! + settlesMs;
    return ageUs < (isActive(last) && !last.isJoining ? completesWithinUs : startsWithinUs);
  };
  do {
    await session.wait(1);
    await createTopics(session);
    for (const service of session.running.filter(({ command }) => command))
      for (const port of session.processesOf(service).at(-1)!.ports)
        session.watcher.httpServers.set(`${service.name}:${port}`, {});
  } while (session.running.filter(isStarting).length > 0);
  for (const service of session.running) {
    const all = session.processesOf(service);
    if (service.livenessProbe) service.ports = [...(all.at(-1)?.ports ?? [])];
    const { startUpMs = 0 } = service;
    if (startUpMs > usualStartMs && !service.command)
      service.startUpMs = Math.ceil(startUpMs / 1000) * 1000;
    else delete service.startUpMs;
    const last = all.at(-1)!;
    const isDone = last.end?.code === 0 && last.loggedError === null;
    const others = session.running.filter((one) => one !== service && !one.command);
    const isLibrary =
      (isDone && last.peers.size === 0) ||
      others.some((one) => userFiles(one.entry).includes(service.entry));
    if (isLibrary && others.length > 0 && !all.some(isActive)) {
      session.giveUp(service, 'It is a library.');
      session.draft.services.splice(session.draft.services.indexOf(service), 1);
      continue;
    }
    const handlesRecords =
      last.isConsumer ||
      history.observed.of('produce').some(({ machine }) => machine === service.name);
    // It has only created topics or tables.
    if (
      isDone &&
      last.peers.size > 0 &&
      last.ports.size === 0 &&
      !handlesRecords &&
      others.length > 0
    )
      service.isSetup = true;
    if (service.isSetup || all.some(isActive)) continue;
    const { loggedError, output } = all.at(-1)!;
    const words = (loggedError ?? output.at(-1))?.text;
    session.giveUp(
      service,
      `It neither listens nor uses a topic${last.end ? '' : ` after ${startsWithinUs / 1e6} s`}.${words ? ` It logged: ${words}` : ''}`,
    );
  }
}

/** Why a process crashed, or else the last of what its machine printed. */
export function wordsOf({ watcher }: Session, one: KafkaProcess): string {
  if (one.crash !== null) return whileCreating.test(one.error) ? '' : one.error;
  const printed = watcher.output
    .filter(
      ({ machine, text }) =>
        machine === one.machine && !/warn/i.test(text) && !whileCreating.test(text),
    )
    .map(({ text }) => text.replace(/^\s+at .*/gm, ''));
  return printed.slice(-5).join('\n');
}

/** Adds the topics that services have named so far to the draft and to the cluster. */
export async function createTopics(session: Session): Promise<void> {
  const { draft, experiment } = session;
  const { observer, history, cluster } = experiment;
  const isReal = draft.services.some(({ command, problem }) => command && problem === undefined);
  const add = (name: string, partitions: number | null): void => {
    const isNew = !draft.topics.some((one) => one.name === name);
    const missedUs = getOrCreate(session.missedUs, name, () => session.now);
    // A real process often looks for a topic just before it creates it.
    if (isReal && !observer.requestedTopics.has(name) && session.now - missedUs < createsWithinUs)
      return;
    if (isNew && /^(?!__)[\w.-]{1,249}$/.test(name) && draft.topics.length < mostTopics - 1)
      draft.topics.push({ name, partitions });
  };
  for (const { change } of history.observed.of('admin'))
    if (change.does === 'create')
      add(change.topic, observer.requestedTopics.has(change.topic) ? change.partitions : null);
  for (const names of observer.unknownTopics.values()) for (const name of names) add(name, null);
  for (const topic of isReal ? draft.topics : []) {
    const requested = observer.requestedTopics.get(topic.name);
    if (requested && requested.replicationFactor <= cluster.topology.brokers.length)
      Object.assign(topic, requested, { createdByService: true });
  }
  for (const { name, partitions, createdByService } of draft.topics) {
    if (createdByService || observer.topics.partitionsOf(name).length > 0) continue;
    await session.run((host) => {
      const client = new KafkaClient({ host, clientId: 'init', bootstrap: cluster.bootstrap });
      const topic = { name, partitions: partitions ?? 1, replicationFactor: 3 };
      return client
        .admin()
        .createTopics([topic])
        .finally(() => client.close());
    });
  }
}

/** A client logs these while a topic is created, and then retries. */
const whileCreating = /does not host this topic|no leader|leadership election/i;

/** What a process logged or threw after its last record; null if nothing. */
export function errorAfterRecord(one: KafkaProcess, sinceUs: number): string | null {
  const { deliveredUs, loggedError } = one;
  if (deliveredUs < 0 || (one.end?.atUs ?? sinceUs) < sinceUs) return null;
  if (one.hasFailed) return one.error;
  const isError = loggedError && loggedError.atUs >= Math.max(deliveredUs, sinceUs);
  return isError && !whileCreating.test(loggedError.text) ? loggedError.text : null;
}
