/** Explains the loss of a record that its service had already written to a topic, store or file. */

import type { EffectRow, ServiceCall } from '../effects/table/row.ts';
import { tableOf } from '../effects/table/table.ts';
import { mentions } from '../effects/table/words.ts';
import { type Effect, effectsIn, type FlowCase, storePlace } from '../journey/effects.ts';
import { routesOf } from '../journey/routes.ts';
import { beginsAt, roundingUs } from '../observed/disturbance.ts';
import { isSameProcess } from '../observed/effects.ts';
import type { Loss, Proof } from './loss-rules.ts';
import type { RecordState } from './state.ts';

/** The cause and state if a server or disk accepted the record's write, but did not keep it. */
export function writtenState({ failed: mark }: Loss): (Proof & { state: RecordState }) | undefined {
  const { failure, message } = mark?.effect ?? {};
  const { fate, hasFailed, isInStore } = failure ?? {};
  if (isInStore) return { state: 'unsynced', endedBy: 'store-failed', cause: 'write-lost', mark };
  if (fate === 'open')
    return { state: 'uncommitted', endedBy: undefined, cause: 'output-open', mark };
  if (fate === 'aborted')
    return { state: 'uncommitted', endedBy: 'abort', cause: 'output-aborted', mark };
  // Blame the cluster only if it acknowledged the write. A service that got an error, or sent with
  // acks=0, had no reason to believe that the record was stored.
  if (fate !== 'lost' || hasFailed || message?.isConfirmable === false) return undefined;
  return { state: 'not-durable', endedBy: 'truncation', cause: 'output-lost', mark };
}

/**
 * The record's last write in a database transaction, if none of its writes was committed. Only
 * tables and collections on the way to the destination count. That excludes the table from which
 * the service read the record and, for example, a table of processed ids.
 */
export function uncommittedWriteOf({ given, builder, attempt }: Loss): ServiceCall | undefined {
  const { idsOf } = effectsIn(given);
  const isOnward = ({ change, server }: ServiceCall): boolean => {
    const addsTo = change?.to.split(' ')[1];
    if (addsTo === undefined) return false;
    const place = storePlace({ server, addsTo });
    const isNamed = given.destination.some(
      ({ kind, name }) => kind !== 'topic' && kind !== 'http' && mentions(name, addsTo),
    );
    return place !== attempt.hop.effect.place && (isNamed || routesOf(given).has(place));
  };
  const writes = attempt.effects.flatMap(({ effect }) =>
    effect.call && isOnward(effect.call) && idsOf(effect).includes(builder.journey.id)
      ? effect.call
      : [],
  );
  // `isWrite` is true after a commit, even one that the database lost later.
  if (writes.some(({ isWrite }) => isWrite)) return undefined;
  const last = writes.at(-1);
  return last?.change?.outcome === 'undone' && !last.isFailed ? last : undefined;
}

/** The writes of `id` by the process of `writer` that a crash or a power loss has destroyed. */
const lostWritesOf = ({ context }: FlowCase, writer: Effect['origin'], id: string): EffectRow[] =>
  tableOf(context).filter(
    (row) =>
      row.stored?.write.isLost && isSameProcess(row.origin, writer) && mentions(row.text, id),
  );

/** Adds the power loss that dropped the record from a file. Returns whether there was one. */
export function tellLostFileWrite({ given, builder, attempt, holder }: Loss): boolean {
  const [{ story, journey }, { context }] = [builder, given];
  const row = lostWritesOf(given, attempt.origin, journey.id).findLast(
    ({ stored }) => stored!.store.kind === 'files',
  );
  if (row === undefined) return false;
  const fault = context
    .disturbances(row.origin.atUs, context.now())
    .filter(({ kind, machines }) => kind === 'power-loss' && machines.includes(holder.machine))
    .find(({ fromUs }) => fromUs + roundingUs >= row.origin.atUs);
  if (fault === undefined) return false;
  row.tell(story, journey.id);
  const hasKilled = holder.end !== null && beginsAt(fault, holder.end.atUs);
  const { machine, atUs } = hasKilled ? story.end(holder)! : story.fault(fault, holder.machine);
  story.add(
    { machine, atUs },
    { did: 'write-lost', record: journey.id, to: row.stored!.write.name },
  );
  return true;
}

/** Adds the last write of the record to a file that kept it. Returns whether there is one. */
export function tellKeptFileWrite({ given, builder: { story, journey }, attempt }: Loss): boolean {
  const row = tableOf(given.context).findLast(
    ({ stored, origin, text }) =>
      stored?.store.kind === 'files' &&
      !stored.write.isLost &&
      isSameProcess(origin, attempt.origin) &&
      mentions(text, journey.id),
  );
  row?.tell(story, journey.id);
  return row !== undefined;
}

/** Whether the table or queue in which a record waited has lost it. */
export const isLostInStore = (given: FlowCase, { call, origin }: Effect, id: string): boolean =>
  call?.change?.outcome === 'undone' ||
  lostWritesOf(given, origin, id).some(({ stored }) => stored!.store.name === call?.server);
