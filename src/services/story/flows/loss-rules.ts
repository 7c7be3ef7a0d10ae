/**
 * The causes of a loss inside a service. A rule names its cause only if the record's own facts
 * prove it. The first that applies wins, and gives the step to mark.
 */

import { stateOf } from '../../../node-runtime/probe/values.ts';
import type { ServiceProcess } from '../../machines/processes.ts';
import { tellFault } from '../interruption.ts';
import { effectsIn, type FlowCase, keyOfSite, workOf } from '../journey/effects.ts';
import type { Fact, Fate } from '../journey/fate.ts';
import type { Copy, Visit } from '../journey/journey.ts';
import type { Teller } from '../journey/tell.ts';
import type { StoryStep } from '../steps.ts';
import type { ProvenLoss, Release } from './causes.ts';

export interface Attempt {
  readonly visit: Visit;
  readonly fate: Fate;
}

/** The last attempt of the service that should have passed the record on. */
export interface Loss extends Attempt {
  readonly given: FlowCase;
  readonly teller: Teller;
  readonly holder: ServiceProcess;
  readonly earlier: readonly Attempt[];
  /** `isOwn`: this record's handling did it. Undefined if the service never gave the record up. */
  readonly release:
    | { readonly kind: Release; readonly step: StoryStep; readonly isOwn: boolean }
    | undefined;
  /** Its last write on the way to the destination that was not kept. */
  readonly failed: Copy | undefined;
  /** The code of the process handles that topic, and was never given this record. */
  readonly isUnhandled: boolean;
}

export type Mark = Fact | Copy | StoryStep;

export interface Proof {
  readonly cause: ProvenLoss;
  readonly mark?: Mark | undefined;
  /** The attempt that the mark belongs to, if it is not the last. */
  readonly visit?: Visit;
}

type Rule = (loss: Loss) => Proof | undefined | false;

export const tooEarly: Readonly<Record<Release, ProvenLoss>> = {
  commit: 'commit-before-output',
  response: 'accepted-without-output',
  read: 'taken-without-output',
  row: 'row-without-output',
};

const ownRelease = ({ release }: Loss): StoryStep | undefined =>
  release?.isOwn && release.step.site ? release.step : undefined;

/** A promise that was dropped before `fact`, and that was unfinished or failed. */
const detached = ({ facts, error }: Fate): Fact | undefined =>
  facts.findLast(
    (one) =>
      one.isDropped &&
      (stateOf(one) !== 'fulfilled' ||
        (error !== undefined && one.order < error.order && one.batch === error.batch)),
  );

/** The `await` of this call, or the promise that was returned for it, if it had no error. */
const succeeded = ({ facts }: Fate, isIt: (call: string) => boolean): Fact | undefined =>
  facts.findLast(
    (one) =>
      one.call &&
      isIt(keyOfSite(one.call)) &&
      (one.did === 'await' ? one.isOk : !one.isDropped && stateOf(one) === 'fulfilled'),
  );

/** Whether the same line got another reply in this visit than for `claim`. */
const isAnsweredOtherwise = ({ effect: { origin, call } }: Copy, { effects }: Visit): boolean =>
  effects.some(
    ({ effect }) => effect.origin.site === origin.site && effect.call?.reply !== call?.reply,
  );

/** A failed call that was not a lookup of something absent, nor refused as a duplicate. */
const isRefusal = ({ effect: { call } }: Copy): boolean =>
  call !== undefined && !/^(404|409|23505|23000)\b/.test(call.reply ?? '');

const rules = {
  /** A write of the record asked for no acknowledgement, and no broker has it. */
  unconfirmedWrite({ given, teller, failed, visit, fate, holder }) {
    if (failed?.effect.message?.isConfirmable === false)
      return { cause: 'acks-zero', mark: failed };
    const { all, byWork } = effectsIn(given);
    const asking = new Map(
      all.flatMap(({ origin, message }) =>
        message && origin.machine === holder.machine
          ? [[keyOfSite(origin.site), message.isConfirmable] as const]
          : [],
      ),
    );
    const send = succeeded(fate, (call) => asking.get(call) === false);
    const hasArrived = [...visit.works.keys()].some((work) =>
      byWork.get(work)?.some(({ origin }) => keyOfSite(origin.site) === keyOfSite(send?.call)),
    );
    if (send === undefined || hasArrived) return false;
    const from = { ...visit.origin, atUs: send.atUs, site: send.call! };
    const mark = teller.story.add(from, { did: 'unsent', record: teller.journey.id });
    const untilUs = send.did === 'await' ? send.endUs : send.atUs;
    tellFault(given.context, teller.story, from, untilUs, () => false);
    return { cause: 'acks-zero', mark };
  },

  /** A broker stored the write, and then its transaction did not commit, or the log lost it. */
  undoneWrite({ failed }) {
    const { fate, hasFailed, isInStore } = failed?.effect.failure ?? {};
    if (isInStore) return { cause: 'write-lost', mark: failed };
    if (fate === 'open' || fate === 'aborted') return { cause: `output-${fate}`, mark: failed };
    return fate === 'lost' && !hasFailed && { cause: 'output-lost', mark: failed };
  },

  /** A broker rejected or lost the write, and the call that made it returned without an error. */
  droppedByLibrary({ given, failed, fate, holder }) {
    const { origin, message } = failed?.effect ?? {};
    if (!message || !origin?.site || fate.error) return false;
    const send = succeeded(fate, (call) => call === keyOfSite(origin.site));
    if (send === undefined || (send.did === 'await' && send.endUs < origin.atUs)) return false;
    const batch = effectsIn(given).byWork.get(workOf(given, origin)!) ?? [];
    const isSplit = batch.some(
      (one) => one.origin.site === origin.site && one.server !== message.server,
    );
    const isKnown = isSplit && holder.code.handles?.handlings?.libraries.has('kafkajs');
    return { cause: isKnown ? 'kafkajs-drops-batch' : 'lost-in-client', mark: failed };
  },

  /** The code never got a record that the process had fetched and committed. */
  neverHandled: ({ isUnhandled, release }) =>
    isUnhandled && release !== undefined && { cause: 'committed-unhandled' },

  /**
   * An earlier attempt stored something, and did not finish. The last one made no other request,
   * and either got another reply for that write or stopped sooner.
   */
  skippedOnRedelivery({ earlier, visit: last, fate, release, holder, given }) {
    if (release === undefined || fate.last === undefined || fate.open.length > 0) return false;
    const reached = new Set(fate.facts.map(({ site }) => site));
    for (const { visit, fate: before } of earlier) {
      const isUnfinished = before.open.length > 0 || before.error !== undefined;
      const failsAlike = fate.error !== undefined && fate.error.text === before.error?.text;
      const known = new Set(visit.effects.map(({ effect }) => effect.origin.site));
      const doesMore = last.effects.some(({ effect }) => !known.has(effect.origin.site));
      if (!isUnfinished || failsAlike || doesMore) continue;
      const writes = visit.effects.filter(
        ({ effect, isMatch }) =>
          !isMatch && effect.isWrite && (!effect.isFailed || effect.call?.reply === null),
      );
      const changed = writes.findLast((one) => isAnsweredOtherwise(one, last));
      const isHere = given.context.processes.of(visit.origin) === holder;
      const kept = before.facts.find(
        ({ isInMemory, batch }) => isHere && isInMemory && batch === 1,
      );
      const wentFurther = before.facts.some(
        ({ did, site }) => (did === 'await' || did === 'throw') && !reached.has(site),
      );
      const mark =
        changed ??
        (wentFurther ? (writes.at(-1) ?? (kept && { ...kept, isClaim: true })) : undefined);
      if (mark !== undefined) return { cause: 'skipped-on-redelivery', mark, visit };
    }
    return false;
  },

  /** A line removed the record from a buffer, and nothing had used it there. */
  discarded: ({ fate: { discard } }) => discard && { cause: 'discarded', mark: discard },

  /** The record was given up, and the process ended while work for it was open. */
  endedWithOpenWork(loss) {
    const { release, fate } = loss;
    if (release === undefined || fate.open.length === 0) return false;
    const held = fate.open.find(({ did }) => did === 'store' || did === 'timer');
    if (held)
      return { cause: held.did === 'store' ? 'left-in-buffer' : 'left-in-timer', mark: held };
    const { sendingSites } = effectsIn(loss.given);
    const send = fate.open.find(({ call }) => sendingSites.has(keyOfSite(call)));
    const dropped = fate.open.find(({ isDropped }) => isDropped);
    const isSent = send !== undefined && !(release.isOwn && release.step.atUs <= send.atUs);
    const cause =
      release.kind === 'commit' && isSent ? 'commit-before-ack' : tooEarly[release.kind];
    return { cause, mark: dropped ?? ownRelease(loss) ?? fate.deferred.at(-1) ?? fate.open[0] };
  },

  /** The record was given up, and its work failed after that. */
  failedAfterRelease(loss) {
    const { release, fate, failed } = loss;
    const failedUs = fate.error?.atUs ?? failed?.effect.doneUs;
    if (release === undefined || failedUs === undefined || failedUs <= release.step.atUs)
      return false;
    const isSent = failed !== undefined && failed.effect.origin.atUs <= release.step.atUs;
    const cause =
      release.kind === 'commit' && (isSent || !release.isOwn)
        ? 'commit-before-ack'
        : tooEarly[release.kind];
    return {
      cause,
      mark: detached(fate) ?? fate.deferred.at(-1) ?? ownRelease(loss) ?? fate.error,
    };
  },

  /** A send or the last call of the handling failed, or it threw, and the record was given up. */
  failedBeforeRelease({ given, release, fate, failed, visit }) {
    if (release === undefined) return false;
    const { error, facts } = fate;
    const mark = (error && (detached(fate) ?? fate.deferred.at(-1))) ?? error;
    const isSend = ({ isOk, call }: Fact): boolean =>
      isOk === false && effectsIn(given).sendingSites.has(keyOfSite(call));
    if (failed?.effect.failure || (error && facts.some(isSend)))
      return { cause: 'send-failed', mark: mark ?? failed };
    const last = visit.effects.findLast(({ effect }) => effect.origin.atUs <= release.step.atUs);
    if (last?.effect.isFailed && (error || failed === last || isRefusal(last)))
      return { cause: 'call-failed', mark: mark ?? last };
    return error && { cause: 'error-ignored', mark };
  },
} satisfies Record<string, Rule>;

export function proofOf(loss: Loss): Proof | undefined {
  for (const rule of Object.values<Rule>(rules)) {
    const proof = rule(loss);
    if (proof) return proof;
  }
  return undefined;
}
