/**
 * Who must read which partitions: each group that a service joined, and each consumer without a
 * group. A reader has caught up when its group has committed up to the target, or when a running
 * process has asked for the offset there and its commits are no further behind than usual. A share
 * group has caught up when each record up to the target is accepted or archived.
 *
 * A group needs no reader any more if a later process replaced it with a new group (a random group
 * id), or if its machines ran to completion.
 */

import type { Micros, Offset } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { KafkaContext } from '../context.ts';
import type { KafkaProcess } from '../observe/process-state.ts';

export interface Reader {
  readonly service: string;
  /** Null for a consumer without a group. */
  readonly group: string | null;
  /** Every process that has been part of it, oldest first. */
  readonly processes: readonly KafkaProcess[];
  readonly partitions: readonly string[];
  /** A later process of its machine reads the same topics in a new group. */
  readonly isReplaced?: boolean;
  /** Its group is a share group. */
  readonly isShared?: boolean;
}

export const nameOfReader = ({ group, processes }: Reader): string =>
  group === null ? processes[0]!.machine : `group ${group}`;

/** `completed`: machines that exited with 0 and are not started again. */
export function readersOf(context: KafkaContext, completed: ReadonlySet<string>): Reader[] {
  const { processes, topics } = context.observer;
  const members = new Map<string, KafkaProcess[]>();
  const alone = new Map<string, { processes: KafkaProcess[]; partitions: Set<string> }>();
  for (const one of processes.all) {
    if (completed.has(one.machine)) continue; // no case
    for (const group of one.groups.keys()) members.set(group, [...(members.get(group) ?? []), one]);
    const own = partitionsWithoutGroup(one);
    if (own.length === 0) continue; // no case
    // The newest process that reads decides which partitions the machine reads.
    const before = alone.get(one.machine)?.processes ?? [];
    alone.set(one.machine, { processes: [...before, one], partitions: new Set(own) });
  }
  const groups = [...members].map(([group, all]): Reader => {
    const running = all.filter(({ end }) => end === null);
    const current = running.length > 0 ? running : all.slice(-1);
    const names = new Set(current.flatMap((one) => [...one.groups.get(group)!.topics]));
    const partitions = [...names].flatMap((topic) => topics.partitionsOf(topic));
    const reader = { service: all.at(-1)!.service, group, processes: all, partitions };
    const { isShared = false } = all.at(-1)!.groups.get(group)!;
    return { ...reader, isShared, isReplaced: isReplaced(group, all, members) };
  });
  const others = [...alone.values()].map(({ processes: all, partitions }): Reader => {
    return { service: all[0]!.service, group: null, processes: all, partitions: [...partitions] };
  });
  return [...groups, ...others];
}

/** A client sends no request that ApiVersions lacks, so an unserved group shows only this way. */
export function noteUnjoined({ observer, machines, findings }: KafkaContext): void {
  for (const [service, own] of Map.groupBy(observer.processes.all, (one) => one.service)) {
    const { mayIdle, setUp } = machines[service]!;
    const waits = own.some((one) => one.seeksGroup && (one.end === null || one.sigtermUs !== null));
    const works = own.some((one) => one.isConsumer || one.hasEffect);
    if (mayIdle || setUp || works || !waits) continue; // no case
    findings.lacks.set(
      service,
      `${service} asked for a group's coordinator, but never joined or fetched. It may use a ` +
        "streams group, which Ordeal's brokers do not serve: use a consumer group",
    );
  }
}

/** The members of a group share its records, so neither service gets all of them. */
export function noteSharedGroups({ observer, findings }: KafkaContext): void {
  const members = observer.processes.all.flatMap(({ service, groups }) =>
    [...groups].flatMap(([group, { wasAdmitted }]) => (wasAdmitted ? { group, service } : [])),
  );
  for (const [group, own] of Map.groupBy(members, (one) => one.group)) {
    const names = [...new Set(own.map(({ service }) => service))].sort();
    const message = `${names.join(' and ')} are members of one group, ${group}: unless they do the same work, give each a group id of its own`;
    if (names.length > 1) findings.warnings.add('shared-group', names[0]!, message, 1, group);
  }
}

function partitionsWithoutGroup({ groups, positions }: KafkaProcess): string[] {
  const subscribed = new Set([...groups.values()].flatMap(({ everTopics }) => [...everTopics]));
  return [...positions.keys()].filter((partition) => !subscribed.has(topicOf(partition)));
}

function isReplaced(
  group: string,
  all: readonly KafkaProcess[],
  members: ReadonlyMap<string, readonly KafkaProcess[]>,
): boolean {
  if (all.some(({ end }) => end === null)) return false;
  const last = all.at(-1)!;
  const { topics } = last.groups.get(group)!;
  return [...members].some(([other, [first]]) => {
    const isLater = first!.machine === last.machine && first!.incarnation > last.incarnation;
    return isLater && [...topics].every((topic) => first!.groups.get(other)!.topics.has(topic));
  });
}

/** The running process that has the partition, if any. */
export function ownerOf(reader: Reader, partition: string): KafkaProcess | undefined {
  const { group, processes } = reader;
  return processes.findLast((one) => {
    if (one.end !== null) return false;
    if (group === null) return one.positions.has(partition);
    const { assigned, leftUs } = one.groups.get(group)!;
    return leftUs === null && assigned.includes(partition);
  });
}

/** The offset below which the reader needs no record any more. */
export function positionOf(context: KafkaContext, reader: Reader, partition: string): Offset {
  const committed = reader.group === null ? -1 : context.committedOffset(reader.group, partition);
  const owner = ownerOf(reader, partition);
  if (owner === undefined) return committed;
  // A Fetch request names no group. If a process reads a partition in several groups, the slowest
  // of its most recent connections counts.
  const readers = [...owner.groups.values()].filter(
    ({ assigned, leftUs, isShared }) =>
      !isShared && leftUs === null && assigned.includes(partition),
  );
  const recent = [...(owner.positions.get(partition)?.values() ?? [])]
    .filter(({ offset }) => offset >= 0)
    .sort((a, b) => b.atUs - a.atUs)
    .slice(0, Math.max(1, readers.length));
  if (recent.length < Math.max(1, readers.length)) return committed;
  const fetched = Math.min(...recent.map(({ offset }) => offset));
  const isBuffered =
    committed >= 0 && isUnusualGap(context, reader, partition, fetched - committed);
  return isBuffered ? committed : Math.max(committed, fetched);
}

/** Offsets by which a commit may trail in any case, as with a commit of the last handled offset. */
const usualGap = 5;

/**
 * A client that fetches ahead asks for the end while its handler is stuck. A group that commits
 * rarely looks the same, but its gap is then like the steps between its earlier commits.
 */
function isUnusualGap(
  context: KafkaContext,
  reader: Reader,
  partition: string,
  gap: number,
): boolean {
  if (gap <= usualGap) return false;
  const commits = context.history.observed
    .of('commit')
    .filter(
      ({ group, error, partition: of }) => group === reader.group && of === partition && !error,
    );
  const steps = commits
    .map((one, at) => ({
      size: one.offset - (commits[at - 1]?.offset ?? 0),
      isAtShutdown: one.atUs >= (context.processes.of(one)?.sigtermUs ?? Infinity),
    }))
    .filter(({ size }) => size > 0)
    .sort((a, b) => a.size - b.size);
  // A commit after SIGTERM covers a partial batch, so it may raise the median but not lower it.
  const regular = steps.filter(({ isAtShutdown }) => !isAtShutdown);
  const medianOf = (some: typeof steps): number => some[some.length >> 1]?.size ?? Infinity;
  return gap > 3 * Math.max(medianOf(steps), medianOf(regular)) + usualGap;
}

/** When a process last showed interest in a reader's partitions. */
export function lastReadUs({ partitions }: Reader, one: KafkaProcess): Micros {
  return Math.max(-1, ...partitions.map((partition) => one.positionOf(partition)?.atUs ?? -1));
}

/** The default of the Java client, librdkafka and kafkajs. */
const metadataMaxAgeUs = secondsToMicros(300);

/** A group learns of an added partition only when its members refresh their metadata. */
export function mayBeUnknown(
  { history, now }: KafkaContext,
  reader: Reader,
  partition: string,
): boolean {
  if (reader.processes.some(({ positions }) => positions.has(partition))) return false;
  const activities = history.operations.all.map((one) => ({
    change: one.change,
    atUs: one.invokedUs,
  }));
  return [...activities, ...history.observed.of('admin')].some(
    ({ change, atUs }) =>
      change?.does === 'grow' &&
      change.topic === topicOf(partition) &&
      now() - atUs < metadataMaxAgeUs,
  );
}
