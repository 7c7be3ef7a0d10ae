/** Finds the processes that received a copy of a record, as a message, a request or a row. */

import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import { textsIn } from '../../node-runtime/probe/values.ts';
import type { Handling } from '../../node-runtime/probe/work.ts';
import type { Position } from '../context/messaging.ts';
import type { ServiceCall } from '../effects/table/row.ts';
import { mentions, wordsOf } from '../effects/table/words.ts';
import { type EventOrigin, isSameProcess } from '../observed/effects.ts';
import { handlingOfRequest, handlingsOf, isOfMessage } from '../observed/handlings.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';
import { callsIn, isReadOf } from './calls.ts';
import { type Effect, effectsIn, type FlowCase, workOf } from './effects.ts';

/** One delivery of the record to one process. */
export interface Arrival {
  readonly origin: EventOrigin;
  /**
   * How the process got the record: as a message, in a request, or by reading a table or queue.
   * `row` means that the process wrote the flow's input itself, as a database row or a report.
   */
  readonly by: 'message' | 'request' | 'read' | 'row';
  /** The run of the handler. Undefined unless instrumented code has recorded it. */
  readonly handling?: Handling | undefined;
  readonly groups?: readonly string[];
  readonly read?: ServiceCall;
  tell?(story: Story, site?: SourceSite | null): StoryStep | undefined;
}

const mostReads = 200;
const mostParts = 200;

export function positionOf({
  message,
  item,
}: Pick<Effect, 'message' | 'item'>): Position | undefined {
  if (item?.end.kind !== 'topic') return message;
  return { sequence: item.sequence, offset: item.record.offset };
}

export function arrivalsOf(given: FlowCase, hop: Effect, id: string): Arrival[] {
  const { origin, item, call } = hop;
  const position = positionOf(hop);
  if (position !== undefined) return deliveries(given, position);
  if (call !== undefined) return call.addsTo ? reads(given, call, id) : requests(given, call);
  if (item === undefined)
    return hop.handling ? [{ origin, by: 'request', handling: hop.handling }] : [];
  const { processes, now } = given.context;
  const [handling, other] = workOf(given, origin)?.handlings ?? [];
  const by = item.sentUs === undefined ? 'row' : 'request';
  const own: Arrival[] = processes.of(origin)
    ? [{ origin, by, handling: other ? undefined : handling }]
    : [];
  const delivered = processes.all.flatMap(({ service, machine, incarnation, end }): Arrival[] => {
    const until = { machine, incarnation, atUs: end?.atUs ?? now() };
    const found = item.end.source.deliveryBefore?.(item, service, until);
    return found ? [{ origin: found.origin, by: 'read', tell: (story) => found.tell(story) }] : [];
  });
  return [...own, ...new Map(delivered.map((one) => [one.origin.atUs, one])).values()];
}

function recorded(given: FlowCase, origin: EventOrigin): readonly Handling[] {
  const receiver = given.context.processes.of(origin);
  return given.usesCode && receiver ? handlingsOf(receiver) : [];
}

/**
 * Whether instrumentation reliably records the handler runs of the process at `origin` for this
 * partition. False if it recorded none, or if the process passed on a message without one.
 */
export function seesMessages(
  given: FlowCase,
  origin: EventOrigin,
  { sequence }: Position,
): boolean {
  const handled = recorded(given, origin).filter(
    ({ input }) => input.kind === 'message' && sequence.startsWith(`${input.topic}-`),
  );
  const isOwn = (one: { origin: EventOrigin }): boolean => isSameProcess(one.origin, origin);
  const isMissed = (id: string): boolean => {
    const effects = effectsIn(given).byId.get(id) ?? [];
    if (![...effects, ...given.outputs.get(id)!].some(isOwn)) return false;
    const copies = [...(given.inputs.get(id) ?? []).map((item) => ({ item })), ...effects]
      .flatMap((one) => positionOf(one) ?? [])
      .filter((one) => one.sequence === sequence);
    return (
      !copies.some(({ offset }) => handled.some((one) => isOfMessage(one, sequence, offset))) &&
      copies.some((one) => given.context.messaging.receipts(one).some(isOwn))
    );
  };
  return handled.length > 0 && ![...given.outputs.keys()].some(isMissed);
}

function deliveries(given: FlowCase, { sequence, offset }: Position): Arrival[] {
  const { processes, messaging } = given.context;
  const receipts = messaging.receipts({ sequence, offset });
  return receipts.flatMap((receipt, at): Arrival[] => {
    const { origin } = receipt;
    const next = receipts
      .slice(at + 1)
      .find((one) => processes.of(one.origin) === processes.of(origin));
    const handlings = recorded(given, origin).filter(
      (one) =>
        isOfMessage(one, sequence, offset) &&
        one.atUs >= origin.atUs &&
        one.atUs < (next?.origin.atUs ?? Infinity),
    );
    const arrival = { ...receipt, by: 'message' } as const;
    return handlings.length === 0
      ? [arrival]
      : handlings.map((handling) => ({ ...arrival, handling }));
  });
}

function requests(given: FlowCase, { server, origin, peer = '', reply }: ServiceCall): Arrival[] {
  const { atUs } = origin;
  const callee = given.context.processes.on(server).findLast((one) => one.startedUs <= atUs);
  if (callee === undefined || (callee.end?.atUs ?? Infinity) < atUs) return [];
  const { machine, incarnation } = callee;
  const handling = given.usesCode ? handlingOfRequest(callee, peer, atUs) : undefined;
  const isUnseen = handling === undefined && recorded(given, { ...callee, atUs }).length > 0;
  if (isUnseen && reply === null) return [];
  return [{ origin: { machine, incarnation, atUs }, by: 'request', handling }];
}

/** The text that identifies an inserted row: the record's id, or else a value unique to the row. */
function keyOf({ context }: FlowCase, insert: ServiceCall, id: string): string | undefined {
  if (mentions(insert.request, id)) return id;
  const inserts = (word: string): number =>
    callsIn(context)
      .mentioning(word)
      .filter(({ addsTo }) => addsTo === insert.addsTo).length;
  const values = (insert.request.match(/[\w-]{4,}/g) ?? []).filter((one) => /\d/.test(one));
  const counted = values.slice(0, mostParts).map((value) => ({ value, count: inserts(value) }));
  // Pick the value that the fewest inserts mention. Skip numbers of under seven digits, because
  // they may also be the generated key of another row.
  const [best] = counted
    .filter(({ value, count }) => count > 0 && wordsOf(value).some((word) => /\D|\d{7}/.test(word)))
    .sort((a, b) => a.count - b.count || b.value.length - a.value.length);
  if (best === undefined) return undefined;
  const sharing = callsIn(context).mentioning(best.value);
  const isOwn = (one: ServiceCall): boolean =>
    one.addsTo !== insert.addsTo || one.request === insert.request;
  return sharing.every(isOwn) ? best.value : undefined;
}

function reads(given: FlowCase, insert: ServiceCall, id: string): Arrival[] {
  const key = keyOf(given, insert, id);
  if (key === undefined) return [];
  const calls = callsIn(given.context).mentioning(key);
  const again = calls.find(
    (one) => one.addsTo === insert.addsTo && one.origin.atUs > insert.origin.atUs,
  );
  // Find the reads that returned the row. Skip lookups by the row's key: they are no delivery,
  // because that reader already had the record.
  const found = calls
    .filter((one) => isReadOf(insert, one) && !mentions(one.request, key))
    .filter(({ doneUs }) => doneUs >= insert.origin.atUs)
    .filter(({ doneUs }, at) => at === 0 || doneUs < (again?.origin.atUs ?? Infinity))
    .slice(0, mostReads);
  return found.map((read, at): Arrival => {
    const untilUs = found[at + 1]?.doneUs ?? Infinity;
    const handling = recorded(given, read.origin).find(
      ({ input, atUs }) =>
        input.kind === 'row' &&
        atUs >= read.doneUs &&
        atUs < untilUs &&
        textsIn(input.value).some((text) => text === key || mentions(text, key)),
    );
    const origin = { ...read.origin, atUs: read.doneUs };
    return { origin, by: 'read', handling, read, tell: (story) => read.tell(story, id) };
  });
}
