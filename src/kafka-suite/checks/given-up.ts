/**
 * Decides which guarantees a trial has given up by what happened in it. A setting alone gives up
 * nothing: unclean election needs such an election, and acks=1 needs the loss of a leader.
 */
import type { Micros } from '../../base/ids.ts';
import { offsetsTopic, transactionsTopic } from '../../kafka/metadata/internal-topics.ts';
import type { Applicability, Guarantees, Promisee } from '../config/guarantees.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import { topicOf } from '../model/incarnations.ts';
import * as transactions from './transactions/properties.ts';

export type Place = Promisee & { readonly partition?: string | null };
export type Conditional = { readonly name: string; readonly appliesWhen: Applicability };
export type Course = Pick<ClusterModel, 'elections' | 'settings' | 'deposed' | 'logs'>;

const unclean = 'unclean.leader.election.enable=true';
const allCopiesFailed = 'the failure of every in-sync replica';

const needOffsets: ReadonlySet<Applicability> = new Set([
  'groups-stay',
  'results-once',
  'processes-once',
]);
const ofTransactions: ReadonlySet<unknown> = new Set(
  Object.values<{ readonly name: string }>(transactions).map(({ name }) => name),
);

/** The partitions whose committed records the property rests on at that place. */
function partitionsBehind(
  { name, appliesWhen }: Conditional,
  place: Place,
  { elections }: Course,
): string[] {
  const { partition = null, group, producer } = place;
  const partitions = partition === null ? [] : [partition];
  if (partition?.startsWith('__')) return partitions;
  if (needOffsets.has(appliesWhen)) partitions.push(...elections.partitionsOf(offsetsTopic, group));
  const id = producer === undefined ? undefined : `p${producer}`;
  if (id === undefined ? ofTransactions.has(name) : elections.isTransactional(id))
    partitions.push(...elections.partitionsOf(transactionsTopic, id));
  return partitions;
}

/** Why a partition may have lost committed records by then; null if it must have them all. */
export function whyCommittedMayBeLost(
  partition: string,
  atUs: Micros,
  { topics }: Guarantees,
  { elections }: Pick<Course, 'elections'>,
): string | null {
  if (elections.wasUnclean(partition, atUs)) return unclean;
  if (!elections.fellBack(partition, atUs)) return null;
  // The fault budget does not spare the copies of a topic that ever allows unclean elections.
  return topics.get(topicOf(partition))?.cleanElections === false ? allCopiesFailed : null;
}

/** The same for all partitions that the property rests on. */
export function whyGivenUp(
  property: Conditional,
  place: Place,
  atUs: Micros,
  guarantees: Guarantees,
  course: Course,
): string | null {
  for (const partition of partitionsBehind(property, place, course)) {
    const reason = whyCommittedMayBeLost(partition, atUs, guarantees, course);
    if (reason !== null) return reason;
  }
  return null;
}

/** Whether one of those partitions allows an unclean election now, or has had one. */
export const risksUncleanElection = (
  property: Conditional,
  place: Place,
  course: Course,
): boolean =>
  partitionsBehind(property, place, course).some(
    (partition) =>
      course.elections.wasUnclean(partition, Number.MAX_SAFE_INTEGER) ||
      course.settings.allowsUncleanElection(topicOf(partition)),
  );

/** Whether a record that only the leader had at `sinceUs` may be gone. Null is any partition. */
export function lostLeaderSince(
  partition: string | null,
  sinceUs: Micros,
  { logs, elections, deposed }: Course,
): boolean {
  const partitions = partition === null ? [...logs.all].map((one) => one.partition) : [partition];
  return partitions.some(
    (one) => elections.changedSince(one, sinceUs) || deposed.lostLeaderSince(one, sinceUs),
  );
}
