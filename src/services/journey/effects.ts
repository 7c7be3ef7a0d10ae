/**
 * Converts the recorded sends, calls and file writes of services, and a flow's inputs and outputs,
 * to one type, `Effect`, so that a record can be traced through all of them.
 */

import { appendTo } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Handling, Work } from '../../node-runtime/probe/work.ts';
import type { ServiceContext } from '../context/context.ts';
import { type FailedWrite, type Item, type Matching, oncePer } from '../context/end.ts';
import type { SentMessage } from '../context/messaging.ts';
import { nameOfEnds } from '../declared/ends.ts';
import { type InputKeys, inputsOf } from '../effects/table/inputs.ts';
import type { EffectRow, ServiceCall } from '../effects/table/row.ts';
import { hasAllCalls, tableOf } from '../effects/table/table.ts';
import { idFinder } from '../effects/table/words.ts';
import { idsIfReadable } from '../flow/items.ts';
import { doneFor, type EventOrigin } from '../observed/effects.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';

export interface FlowCase extends Matching {
  readonly context: ServiceContext;
  /**
   * Whether to use the handler runs that code instrumentation recorded. Only explanations may: it
   * must be false while deciding whether a trial passes.
   */
  readonly usesCode: boolean;
}

export interface Effect {
  readonly origin: EventOrigin;
  /** What the service sent. */
  readonly text: string;
  /** The topic, store or HTTP service that gets a copy of the record if the effect succeeds. */
  readonly place: string | null;
  readonly isWrite: boolean;
  readonly isFailed: boolean;
  readonly doneUs: Micros;
  /** The ids of the flow's inputs that this recorded send, call or file write contains. */
  readonly carries?: readonly string[];
  readonly server?: string;
  readonly message?: SentMessage;
  readonly call?: ServiceCall;
  /** Set for an input or output of the flow. */
  readonly item?: Item;
  /** The handler run that got this input. Set only for a request or row outside a flow. */
  readonly handling?: Handling;
  readonly failure?: Pick<FailedWrite, 'fate' | 'hasFailed' | 'isInStore'>;
  tell(story: Story, id: string): StoryStep | undefined;
}

export const destination = 'destination';
export const topicPlace = (topic: string): string => `topic ${topic}`;
export const storePlace = ({ server, addsTo }: Pick<ServiceCall, 'server' | 'addsTo'>): string =>
  `store ${server} ${addsTo}`;
export const servicePlace = (method: string, service: string): string => `${method} ${service}`;

export const serviceOf = ({ processes }: ServiceContext, origin: EventOrigin): string =>
  processes.of(origin)?.service ?? origin.machine;

export const workOf = ({ usesCode }: FlowCase, origin: EventOrigin): Work | undefined =>
  usesCode ? origin[doneFor] : undefined;

/** Returns a map key for a source location: its line, column and file, but not its caller. */
export const keyOfSite = (site: SourceSite | null | undefined): string =>
  site ? `${site.line}:${site.column}:${site.file}` : '';

export const tellItem = (story: Story, item: Item, id: string): StoryStep =>
  item.end.source.tell?.(story, item, id) ??
  story.add(item.origin, { did: 'emit', record: id, to: nameOfEnds([item.end]) });

export const failedWrites = (ends: Matching['destination'], id: string): FailedWrite[] =>
  ends
    .flatMap(({ source }) => source.failedWrites?.(id) ?? [])
    .sort((a, b) => a.origin.atUs - b.origin.atUs);

/**
 * Makes up the INSERT call for an input row that the load generator wrote, because only the calls
 * of services are recorded. Returns undefined for any other item.
 */
function insertOf(item: Item): ServiceCall | undefined {
  const { origin, end, record } = item;
  const place = end.isInput ? end.source.insertedAt?.(item) : undefined;
  if (place === undefined) return undefined;
  return {
    origin,
    service: origin.machine,
    server: place.server,
    operation: `INSERT ${place.table}`,
    addsTo: place.table,
    request: record.value ?? '',
    reply: '',
    doneUs: origin.atUs,
    isFailed: false,
    isWrite: true,
    tell: (story, id) => tellItem(story, item, id),
  };
}

export function effectOfItem(context: ServiceContext, item: Item): Effect {
  const { origin, end, record, sentUs } = item;
  const { method = '' } = origin as { method?: string };
  const request = sentUs === undefined ? 'input' : servicePlace(method, serviceOf(context, origin));
  const call = insertOf(item);
  const input = end.kind === 'topic' ? topicPlace(end.name) : call ? storePlace(call) : request;
  return {
    origin: sentUs === undefined ? origin : { ...origin, atUs: sentUs },
    text: record.value ?? '',
    place: end.isInput ? input : destination,
    isWrite: true,
    isFailed: false,
    doneUs: origin.atUs,
    item,
    ...(call && { call }),
    tell: (story, id) => tellItem(story, item, id),
  };
}

export const effectOfFailure = (failure: FailedWrite): Effect => ({
  origin: failure.origin,
  text: '',
  place: destination,
  isWrite: true,
  isFailed: true,
  doneUs: failure.untilUs,
  failure,
  tell: (story) => failure.tell(story),
});

export function effectOfRow(
  { processes }: ServiceContext,
  row: EffectRow,
  carries: readonly string[],
): Effect {
  const { origin, text, message, call } = row;
  if (call !== undefined) {
    const { server, addsTo, operation, isWrite, isFailed, doneUs } = call;
    const tell: Effect['tell'] = (story, id) => call.tell(story, id);
    const callee = processes.on(server)[0]?.service;
    const served = callee === undefined ? null : servicePlace(operation.split(' ')[0]!, callee);
    const place = addsTo === undefined ? served : storePlace(call);
    return { origin, text, carries, place, isWrite, isFailed, doneUs, server, call, tell };
  }
  const tell: Effect['tell'] = (story, id) =>
    row.tell(story, carries.includes(id) ? id : undefined);
  const write = { origin, text, carries, isWrite: true, isFailed: false, tell };
  if (message === undefined) return { ...write, place: null, doneUs: origin.atUs };
  const { server, fate, untilUs, isConfirmable, isAcknowledged } = message;
  const hasFailed = isConfirmable && !isAcknowledged;
  const failed = fate !== 'committed' && { isFailed: true, failure: { fate, hasFailed } };
  return { ...write, ...failed, place: row.to, doneUs: untilUs, server, message };
}

/**
 * The sends, calls and file writes of the services, indexed by record id and by handler run. The
 * result is cached, so call this only after the trial has ended.
 */
export const effectsIn = oncePer((given: FlowCase) => {
  const { context, inputs, ends } = given;
  const idsIn = idFinder([...inputs.keys()]);
  const declared = [...ends.from, ...ends.to.flat(), ...ends.deadLetter];
  const keys: InputKeys<string> = {
    byId({ message }) {
      if (message === undefined || declared.length === 0) return undefined;
      const end = declared.find(
        ({ kind, name }) => kind === 'topic' && name === message.record.topic,
      );
      const read = idsIfReadable((end ?? ends.from[0]!).id, message.record);
      const known = read.filter((id) => inputs.has(id));
      return end !== undefined || known.length > 0 ? known : undefined;
    },
    byText: (text, _, withHeaders) => (withHeaders ? [] : idsIn(text)),
  };
  // Keep what a process itself did: calls, sent messages and file writes. Leave out what a server
  // stored as the result of a call.
  const isFollowed = ({ message, call, stored }: EffectRow): boolean =>
    call ? hasAllCalls(context) : message !== undefined || stored?.store.kind === 'files';
  const all = tableOf(context)
    .filter(isFollowed)
    .map((row) => effectOfRow(context, row, inputsOf(row, keys)));
  const idsOf = ({ carries, text }: Effect): readonly string[] => carries ?? idsIn(text);
  const [byWork, byId] = [new Map<Work, Effect[]>(), new Map<string, Effect[]>()];
  for (const effect of all) {
    const work = workOf(given, effect.origin);
    if (work !== undefined) appendTo(byWork, work, effect);
    for (const id of idsOf(effect)) appendTo(byId, id, effect);
  }
  const outputs = [...new Set([...given.outputs.values()].flat())];
  const sitesOf = (some: readonly Pick<Effect, 'origin'>[]): Set<string> =>
    new Set(some.flatMap(({ origin }) => (origin.site ? keyOfSite(origin.site) : [])));
  return {
    all,
    outputs,
    byWork,
    byId,
    idsOf,
    idsIn,
    outputWorks: new Set(outputs.map(({ origin }) => workOf(given, origin))),
    writingSites: sitesOf([...all.filter(({ isWrite }) => isWrite), ...outputs]),
    sendingSites: sitesOf(all.filter(({ message }) => message)),
  };
});
