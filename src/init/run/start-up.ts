/** Watches the services start, and creates each topic that they ask for. */

import { microsToMs, secondsToMicros } from '../../base/time.ts';
import { KafkaClient } from '../../kafka/client/client.ts';
import { mostTopics } from '../../kafka-suite/config/size.ts';
import type { KafkaProcess } from '../../kafka-suite/services/observe/process-state.ts';
import { codeOf, userFiles } from '../../node-runtime/runtimes/user-files.ts';
import { isUnconnected, unconnectedHint } from '../../services/commands/start-up.ts';
import type { DraftService } from '../draft.ts';
import type { Session } from './session.ts';

const startsWithinUs = secondsToMicros(130);
/** For a service that does something, but not yet all that its code suggests. */
const completesWithinUs = secondsToMicros(50);
/** The load of a trial waits this long without being told. */
const usualStartMs = 5_000;
const mostFailures = 3;
const mostStarts = 30;

export const sourceOf = ({ entry, command }: DraftService): string =>
  command ? '' : userFiles(entry).map(codeOf).join('\n');

export const consumes = (service: DraftService): boolean =>
  /eachMessage|eachBatch|@(Event|Message)Pattern|\.consume\(/.test(sourceOf(service));

const listens = (service: DraftService): boolean => /\.listen\(\s*[^)\s]/.test(sourceOf(service));

const isActive = (one: KafkaProcess): boolean =>
  one.ports.size > 0 || one.isConsumer || one.workedUs >= 0;

export async function awaitStartUp(session: Session): Promise<void> {
  const { observer, cluster } = session.experiment;
  const consumers = session.running.filter(consumes);
  const servers = session.running.filter(listens);
  /** How many topics each service had missed when it was last restarted, and when that was. */
  const restarts = new Map<DraftService, { topics: number; atUs: number }>();
  const isStarting = (service: DraftService): boolean => {
    const all = session.processesOf(service);
    const last = all.at(-1)!;
    const { topics: before = 0, atUs = 0 } = restarts.get(service) ?? {};
    const topics = observer.unknownTopics.get(service.name)?.size ?? 0;
    // It may have caught the error and given up.
    if (topics > before && all.length < mostStarts) {
      // A new session is quicker than a session timeout in real time.
      if (service.command) return false;
      restarts.set(service, { topics, atUs: session.now });
      session.restart(service);
      return true;
    }
    const failed = all.filter((one) => one.hasFailed && one.startedUs >= atUs);
    if (failed.length >= mostFailures)
      session.giveUp(service, `It fails at start-up: ${failed.at(-1)!.error}`);
    if (last.end !== null) return last.hasFailed;
    const ageUs = session.now - last.startedUs;
    const isConnected = cluster.roster.brokers.some((broker) => last.peers.has(broker));
    const isServing = last.ports.size > 0 || !servers.includes(service);
    const isWorking =
      consumers.includes(service) || last.isConsumer
        ? last.positions.size > 0 && !last.isJoining
        : isActive(last) && (last.ports.size > 0 || isConnected);
    const isUp = isServing && isWorking;
    if (isUp) service.startUpMs ??= microsToMs(ageUs);
    else delete service.startUpMs;
    if (isUp) return microsToMs(ageUs) < service.startUpMs! + (service.command ? 5_000 : 2_000);
    return (
      ageUs <
      ((isActive(last) || service.command) && !last.isJoining ? completesWithinUs : startsWithinUs)
    );
  };
  do {
    await session.wait(1);
    await createTopics(session);
  } while (session.running.filter(isStarting).length > 0);
  for (const service of session.running) {
    const all = session.processesOf(service);
    const { startUpMs = 0 } = service;
    if (startUpMs > usualStartMs && !service.command)
      service.startUpMs = Math.ceil(startUpMs / 1000) * 1000;
    else delete service.startUpMs;
    if (all.some(isActive)) continue;
    const { loggedError, output } = all.at(-1)!;
    const words = (loggedError ?? output.at(-1))?.text;
    session.giveUp(
      service,
      `It neither listens nor uses a topic${isUnconnected(all.at(-1)!) ? ` (${unconnectedHint})` : ''}.${words ? ` It logged: ${words}` : ''}`,
    );
  }
}

/** Adds the topics that services have named so far to the draft and to the cluster. */
export async function createTopics(session: Session): Promise<void> {
  const { draft, experiment } = session;
  const { observer, history, cluster } = experiment;
  const add = (name: string, partitions: number | null): void => {
    const isNew = !draft.topics.some((one) => one.name === name);
    if (isNew && /^(?!__)[\w.-]{1,249}$/.test(name) && draft.topics.length < mostTopics - 1)
      draft.topics.push({ name, partitions });
  };
  for (const { change } of history.observed.of('admin'))
    if (change.does === 'create')
      add(change.topic, change.partitions > 1 ? change.partitions : null);
  for (const names of observer.unknownTopics.values()) for (const name of names) add(name, null);
  for (const { name, partitions } of draft.topics) {
    if (observer.topics.partitionsOf(name).length > 0) continue;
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
export function errorAfterRecord(one: KafkaProcess): string | null {
  const { deliveredUs, loggedError } = one;
  if (deliveredUs < 0) return null;
  if (one.hasFailed) return one.error;
  const isError = loggedError && loggedError.atUs >= deliveredUs;
  return isError && !whileCreating.test(loggedError.text) ? loggedError.text : null;
}
