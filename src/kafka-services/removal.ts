/** Finds what removed a record from its log before a service had finished it. */

import type { Change } from '../kafka-suite/history/operations.ts';
import type { Position, Removal } from '../services/context/messaging.ts';
import type { KafkaContext } from './context.ts';
import { RecordTrail } from './record-trail.ts';

/** Undefined if the service could still read the record when it moved on, or had committed it. */
export function removalOf(
  context: KafkaContext,
  { sequence, offset }: Position,
  service: string,
): Removal | undefined {
  const { observer, history, now } = context;
  const isGoneAt = (atUs: number): boolean => offset < observer.topics.startAt(sequence, atUs);
  const own = observer.spans.all.get(sequence)?.filter((one) => one.client.service === service);
  const hole = own?.find(({ holes }) =>
    holes.some(({ from, to }) => from <= offset && offset < to),
  );
  if (hole === undefined && !isGoneAt(now())) return undefined;
  // A share group has no position. Its broker passes over deleted records.
  const isShared = own?.some(({ client, groups }) => client.groups.get(groups[0]!)?.isShared);
  const resumed = own?.find(({ from, atUs }) => from > offset && isGoneAt(atUs));
  const passedUs = isShared ? now() : (resumed ?? hole)?.atUs;
  if (passedUs === undefined) return undefined;
  const { commit } = new RecordTrail(context, service, sequence, offset);
  if (commit !== undefined && commit.atUs < passedUs) return undefined;
  if (hole !== undefined && resumed === undefined) return 'compaction';
  const deletes = (change: Change | null, atUs: number): boolean =>
    change?.does === 'delete-records' &&
    `${change.topic}-${change.partition}` === sequence.split('#')[0] &&
    offset < (change.below ?? Infinity) &&
    atUs <= passedUs;
  if (history.operations.all.some((one) => deletes(one.change, one.invokedUs)))
    return 'deleted-by-trial';
  const isOfService = history.observed.of('admin').some((one) => deletes(one.change, one.atUs));
  return isOfService ? 'deleted-by-service' : 'retention';
}

/** Whether an activity of the scenario has asked to delete any record. */
export const deletesRecords = ({ history }: KafkaContext): boolean =>
  history.operations.all.some(({ change }) => change?.does === 'delete-records');
