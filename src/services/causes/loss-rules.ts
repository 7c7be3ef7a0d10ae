/**
 * The rules that explain how a service lost a record that it held in memory. A rule applies only if
 * the code that ran for this record proves its cause, and records that reached their output did not
 * run the same way. The first rule that applies gives the cause, and the step to highlight.
 */

import { isSameCall } from '../../node-runtime/probe/call-chain.ts';
import { stateOf } from '../../node-runtime/probe/values.ts';
import { isHarmless } from '../journey/arrived.ts';
import type { StoryBuilder } from '../journey/builder.ts';
import { type Effect, effectsIn, type FlowCase, keyOfSite, workOf } from '../journey/effects.ts';
import { tellFault } from '../journey/interruption.ts';
import type { Attempt, Hop } from '../journey/journey.ts';
import type { Fact, Outcome } from '../journey/outcome.ts';
import { writersOf } from '../journey/sources.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import type { StoryStep } from '../story/steps.ts';
import type { ProvenLoss, Release } from './causes.ts';
import { endOfProcess, type StateEnd } from './state.ts';

export interface Handled {
  readonly attempt: Attempt;
  readonly outcome: Outcome;
}

/**
 * What is known about a lost record: its last delivery to the service that should have passed it
 * on, and what that service did with it.
 */
export interface Loss extends Handled {
  readonly given: FlowCase;
  readonly builder: StoryBuilder;
  readonly holder: ServiceProcess;
  readonly earlier: readonly Handled[];
  /**
   * How the service acknowledged the record, such as by an offset commit. Undefined if it did not.
   * `isOwn` is true if the code that handled this record sent the acknowledgement.
   */
  readonly release:
    | { readonly kind: Release; readonly step: StoryStep; readonly isOwn: boolean }
    | undefined;
  /** The last failed or lost write that would have moved the record towards its destination. */
  readonly failed: Hop | undefined;
  /**
   * A request that may be a retry of the record's last, failed request: it came later and
   * succeeded, but contains no record id.
   */
  readonly possibleRetry: Effect | undefined;
  /** The process has a handler for the record's topic, but the handler never got this record. */
  readonly isUnhandled: boolean;
}

export type Mark = Fact | Hop | StoryStep;

export interface Proof {
  readonly cause: ProvenLoss;
  readonly endedBy: StateEnd | undefined;
  /** True if the cause is only a suspicion, which a rerun without the faults has to confirm. */
  readonly isUntested?: true;
  readonly mark?: Mark | undefined;
  /** The delivery of the record in which the step `mark` happened, if it was not the last one. */
  readonly attempt?: Attempt;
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

/**
 * Finds the last promise that the code never awaited and that may explain the loss: it was never
 * fulfilled, or it was created before the handler's error.
 */
const detached = ({ facts, error }: Outcome): Fact | undefined =>
  facts.findLast(
    (one) =>
      one.isDropped &&
      (stateOf(one) !== 'fulfilled' ||
        (error !== undefined && one.order < error.order && one.batch === error.batch)),
  );

/**
 * Finds the last async call that succeeded, among those whose source location satisfies `isIt`. The
 * code must have awaited or returned its promise.
 */
const succeeded = ({ facts }: Outcome, isIt: (call: string) => boolean): Fact | undefined =>
  facts.findLast(
    (one) =>
      one.call &&
      isIt(keyOfSite(one.call)) &&
      (one.did === 'await' ? one.isOk : !one.isDropped && stateOf(one) === 'fulfilled'),
  );

/** Whether a failed call is a real rejection: neither "not found" nor a duplicate key. */
const isRefusal = ({ effect: { call } }: Hop): boolean =>
  call !== undefined && !/^(404|409|23505|23000)\b/.test(call.reply ?? '');

const rules = {
  /** Matches if the record was sent with acks=0, and no broker has it. */
  unconfirmedWrite({ given, builder, failed, attempt, outcome, holder }) {
    if (failed?.effect.message?.isConfirmable === false)
      return { cause: 'acks-zero', endedBy: 'send-failed', mark: failed };
    const { all, byWork } = effectsIn(given);
    const asking = new Map(
      all.flatMap(({ origin, message }) =>
        message && origin.machine === holder.machine
          ? [[keyOfSite(origin.site), message.isConfirmable] as const]
          : [],
      ),
    );
    const send = succeeded(outcome, (call) => asking.get(call) === false);
    const hasArrived = [...attempt.works.keys()].some((work) =>
      byWork.get(work)?.some(({ origin }) => keyOfSite(origin.site) === keyOfSite(send?.call)),
    );
    if (send === undefined || hasArrived) return false;
    const from = { ...attempt.origin, atUs: send.atUs, site: send.call! };
    const mark = builder.story.add(from, { did: 'unsent', record: builder.journey.id });
    const untilUs = send.did === 'await' ? send.endUs : send.atUs;
    tellFault(given.context, builder.story, from, untilUs, () => false);
    return { cause: 'acks-zero', endedBy: 'send-failed', mark };
  },

  /** A broker rejected or lost the write, and the call that made it returned without an error. */
  droppedByLibrary({ given, failed, outcome, holder }) {
    const { origin, message } = failed?.effect ?? {};
    if (!message || !origin?.site || outcome.error) return false;
    const send = succeeded(outcome, (call) => call === keyOfSite(origin.site));
    if (send === undefined || (send.did === 'await' && send.endUs < origin.atUs)) return false;
    const batch = effectsIn(given).byWork.get(workOf(given, origin)!) ?? [];
    const isSplit = batch.some(
      (one) => isSameCall(one.origin.site, origin.site) && one.server !== message.server,
    );
    const isKnown = isSplit && holder.code.handles?.handlings?.libraries.has('kafkajs');
    const cause = isKnown ? 'kafkajs-drops-batch' : 'lost-in-client';
    return { cause, endedBy: 'send-failed', mark: failed };
  },

  /** The code never got a record that the process had fetched and committed. */
  neverHandled: ({ isUnhandled, release }) =>
    isUnhandled && release !== undefined && { cause: 'committed-unhandled', endedBy: 'commit' },

  /**
   * Matches if the service skipped a redelivered record as already done: it stopped after reading
   * data that an earlier, unfinished attempt at the record had stored, such as a "seen" flag.
   */
  skippedOnRedelivery({ earlier, attempt: last, outcome, release, given, builder }) {
    if (!release || !outcome.last || outcome.open.length > 0) return false;
    const skip = { cause: 'skipped-on-redelivery', endedBy: 'skip' } as const;
    const unfinished = earlier.filter(({ outcome: { error, open } }) => error ?? open[0]);
    const effects = last.effects.map(({ effect }) => effect);
    const unusual = [...outcome.facts, ...effects].filter((one) => !isHarmless(given, one));
    for (const read of unusual.reverse()) {
      const seen = 'did' in read ? undefined : writersOf(given, last, read)?.seen;
      const work = 'did' in read ? read.written?.work : seen && workOf(given, seen.origin);
      const { attempt } = unfinished.find((one) => one.attempt.works.has(work!)) ?? {};
      if (attempt === undefined) continue;
      // The service did not skip the record if, after this read, it went on as it does for other
      // records, or ran into a new error.
      const { atUs } = 'did' in read ? read : read.origin;
      const later = effects.filter((one) => one !== read && one.origin.atUs >= atUs);
      if (later.some((one) => one.isFailed || isHarmless(given, one))) return false;
      if (outcome.error && !('isFailed' in read && read.isFailed)) return false;
      const write = attempt.effects.find(({ effect }) => effect === seen);
      return { ...skip, mark: write ?? builder.writerOf(last, read), attempt };
    }
    // The service may have read its "already done" flag from a file, and file reads are not
    // recorded. So if an earlier attempt died after exactly one write, blame that write.
    const { attempt } = unfinished.find((one) => one.outcome.open.length > 0) ?? {};
    const [mark, another] = attempt?.effects.filter(({ effect }) => effect.isWrite) ?? [];
    return (
      !!mark && !another && !effects[0] && !outcome.error && { ...skip, mark, attempt: attempt! }
    );
  },

  /** Matches if the code put the record in a buffer, and later removed it without using it. */
  discarded: ({ outcome: { discard } }) =>
    discard && { cause: 'discarded', endedBy: 'discard', mark: discard },

  /** The record was acknowledged, and the process ended before it had finished the work. */
  endedWithOpenWork(loss) {
    const { release, outcome } = loss;
    if (release === undefined || outcome.open.length === 0) return false;
    const held = outcome.open.find(({ did }) => did === 'store' || did === 'timer');
    const endedBy = endOfProcess(loss.given.context, loss.holder);
    if (held)
      return {
        cause: held.did === 'store' ? 'left-in-buffer' : 'left-in-timer',
        endedBy,
        mark: held,
      };
    const { sendingSites } = effectsIn(loss.given);
    const send = outcome.open.find(({ call }) => sendingSites.has(keyOfSite(call)));
    const dropped = outcome.open.find(({ isDropped }) => isDropped);
    const isSent = send !== undefined && !(release.isOwn && release.step.atUs <= send.atUs);
    const cause =
      release.kind === 'commit' && isSent ? 'commit-before-ack' : tooEarly[release.kind];
    return {
      cause,
      endedBy,
      mark: dropped ?? ownRelease(loss) ?? outcome.deferred.at(-1) ?? outcome.open[0],
    };
  },

  /** The record was acknowledged, and its work failed after that. */
  failedAfterRelease(loss) {
    const { release, outcome, failed } = loss;
    const failedUs = outcome.error?.atUs ?? failed?.effect.doneUs;
    if (release === undefined || failedUs === undefined || failedUs <= release.step.atUs)
      return false;
    const isSent = failed !== undefined && failed.effect.origin.atUs <= release.step.atUs;
    const cause =
      release.kind === 'commit' && (isSent || !release.isOwn)
        ? 'commit-before-ack'
        : tooEarly[release.kind];
    return {
      cause,
      endedBy: 'error',
      mark: detached(outcome) ?? outcome.deferred.at(-1) ?? ownRelease(loss) ?? outcome.error,
    };
  },

  /** The handler threw, or its send or last call failed, and then the record was acknowledged. */
  failedBeforeRelease({ given, release, outcome, failed, attempt, possibleRetry }) {
    if (release === undefined) return false;
    const { error, facts } = outcome;
    const mark = (error && (detached(outcome) ?? outcome.deferred.at(-1))) ?? error;
    const isSend = ({ isOk, call }: Fact): boolean =>
      isOk === false && effectsIn(given).sendingSites.has(keyOfSite(call));
    if (failed?.effect.failure || (error && facts.some(isSend)))
      return { cause: 'send-failed', endedBy: 'send-failed', mark: mark ?? failed };
    const last = attempt.effects.findLast(({ effect }) => effect.origin.atUs <= release.step.atUs);
    if (
      last?.effect.isFailed &&
      possibleRetry === undefined &&
      !isHarmless(given, last.effect) &&
      (error || failed === last || isRefusal(last))
    )
      return { cause: 'call-failed', endedBy: 'call-failed', mark: mark ?? last };
    return error && { cause: 'error-ignored', endedBy: 'error', mark };
  },
} satisfies Record<string, Rule>;

export function proofOf(loss: Loss): Proof | undefined {
  for (const rule of Object.values<Rule>(rules)) {
    const proof = rule(loss);
    if (proof) return proof;
  }
  return undefined;
}
