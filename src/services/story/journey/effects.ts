/** All that services sent or stored in a trial, in one shape, and who it was done for. */

import { appendTo } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import type { SourceSite } from '../../../node-runtime/probe/probe.ts';
import type { Handling, Work } from '../../../node-runtime/probe/work.ts';
import type { ServiceContext } from '../../context.ts';
import { doneFor, type EventOrigin } from '../../effects/effects.ts';
import { type FailedWrite, type Item, type Matching, oncePer } from '../../flow/end.ts';
import { nameOfEnds } from '../../flow/ends.ts';
import { idsIfReadable } from '../../flow/items.ts';
import type { SentMessage } from '../../messaging.ts';
import { idFinder, mentions } from '../calls/mentions.ts';
import { callsIn, type ServiceCall } from '../calls/record-calls.ts';
import type { StoryStep } from '../steps.ts';
import { labelOf, type Story } from '../story.ts';

export interface FlowCase extends Matching {
  readonly context: ServiceContext;
  /** False to ignore what instrumented code has recorded, as a verdict must. */
  readonly usesCode: boolean;
}

export interface Effect {
  readonly origin: EventOrigin;
  /** What the service sent. */
  readonly text: string;
  /** The topic, store or HTTP service in which it leaves a copy of the record, if it succeeds. */
  readonly place: string | null;
  readonly isWrite: boolean;
  readonly isFailed: boolean;
  readonly doneUs: Micros;
  readonly server?: string;
  readonly message?: SentMessage;
  readonly call?: ServiceCall;
  /** Set for an input or output of the flow. */
  readonly item?: Item;
  /** Set for an input that is known only by its handling. */
  readonly handling?: Handling;
  readonly failure?: Pick<FailedWrite, 'fate' | 'hasFailed' | 'isInStore'>;
  tell(story: Story, id: string): StoryStep | undefined;
}

export const destination = 'destination';
export const topicPlace = (topic: string): string => `topic ${topic}`;
export const storePlace = ({ server, addsTo }: ServiceCall): string => `store ${server} ${addsTo}`;
export const servicePlace = (method: string, service: string): string => `${method} ${service}`;

export const serviceOf = ({ processes }: ServiceContext, origin: EventOrigin): string =>
  processes.of(origin)?.service ?? origin.machine;

export const workOf = ({ usesCode }: FlowCase, origin: EventOrigin): Work | undefined =>
  usesCode ? origin[doneFor] : undefined;

/** Without the caller. */
export const keyOfSite = (site: SourceSite | null | undefined): string =>
  site ? `${site.line}:${site.column}:${site.file}` : '';

export const tellItem = (story: Story, item: Item, id: string): StoryStep =>
  item.end.source.tell?.(story, item, id) ??
  story.add(item.origin, { did: 'emit', record: id, to: nameOfEnds([item.end]) });

export const failedWrites = (ends: Matching['destination'], id: string): FailedWrite[] =>
  ends
    .flatMap(({ source }) => source.failedWrites?.(id) ?? [])
    .sort((a, b) => a.origin.atUs - b.origin.atUs);

export function effectOfItem(context: ServiceContext, item: Item): Effect {
  const { origin, end, record, sentUs } = item;
  const { method = '' } = origin as { method?: string };
  const request = sentUs === undefined ? 'input' : servicePlace(method, serviceOf(context, origin));
  const input = end.kind === 'topic' ? topicPlace(end.name) : request;
  return {
    origin: sentUs === undefined ? origin : { ...origin, atUs: sentUs },
    text: record.value ?? '',
    place: end.isInput ? input : destination,
    isWrite: true,
    isFailed: false,
    doneUs: origin.atUs,
    item,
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

export function effectOfMessage(message: SentMessage, idsOf: (one: Effect) => string[]): Effect {
  const { origin, record, server, fate, untilUs, isConfirmable, isAcknowledged } = message;
  const effect: Effect = {
    origin,
    text: `${record.value ?? ''}\n${record.key ?? ''}`,
    place: topicPlace(record.topic),
    isWrite: true,
    isFailed: fate !== 'committed',
    doneUs: untilUs,
    server,
    message,
    ...(fate !== 'committed' && { failure: { fate, hasFailed: isConfirmable && !isAcknowledged } }),
    tell: (story, id) => message.tell(story, idsOf(effect).includes(id) ? id : labelOf(record)),
  };
  return effect;
}

function effectOfCall({ processes }: ServiceContext, call: ServiceCall): Effect {
  const { origin, request, server, addsTo, operation, isWrite, isFailed, doneUs, tell } = call;
  const callee = processes.on(server)[0]?.service;
  const served = callee === undefined ? null : servicePlace(operation.split(' ')[0]!, callee);
  const place = addsTo === undefined ? served : storePlace(call);
  return { origin, text: request, place, isWrite, isFailed, doneUs, server, call, tell };
}

function effectsOfFiles({ effects }: ServiceContext): Effect[] {
  return effects.writes.of('files').writes.map(({ origin, name, record }) => ({
    origin,
    text: record.value,
    place: null,
    isWrite: true,
    isFailed: false,
    doneUs: origin.atUs,
    tell: (story, id) => {
      const label = id && mentions(record.value, id) ? id : labelOf(record);
      return story.add(origin, { did: 'emit', record: label, to: name });
    },
  }));
}

/** It keeps its result, so call it only when the trial has ended. */
export const effectsIn = oncePer((given: FlowCase) => {
  const { context, inputs, ends } = given;
  const idsIn = idFinder([...inputs.keys()]);
  const declared = [...ends.from, ...ends.to.flat(), ...ends.deadLetter];
  /** The inputs that an effect names. The flow's own callback decides, where it can. */
  const idsOf = oncePer(({ text, message }: Effect): string[] => {
    if (message === undefined || declared.length === 0) return idsIn(text);
    const end = declared.find(
      ({ kind, name }) => kind === 'topic' && name === message.record.topic,
    );
    const read = idsIfReadable((end ?? ends.from[0]!).id, message.record);
    const known = read.filter((id) => inputs.has(id));
    return end !== undefined || known.length > 0 ? known : idsIn(text);
  });
  const all = [
    ...context.messaging.sent().map((one) => effectOfMessage(one, idsOf)),
    ...callsIn(context).all.map((one) => effectOfCall(context, one)),
    ...effectsOfFiles(context),
  ];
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
