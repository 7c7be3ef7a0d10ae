/**
 * The rules that explain how a real OS process (not a simulated service) lost a record from its
 * memory. Its code is not instrumented, so they use only its recorded sends, calls and writes. A
 * rerun without the faults decides whether its exit caused the loss: see explain/fault-control.ts.
 */

import type { Micros } from '../../base/ids.ts';
import type { EffectRow } from '../effects/table/row.ts';
import { tableOf } from '../effects/table/table.ts';
import { mentions } from '../effects/table/words.ts';
import { faultsReaching } from '../faults/reach.ts';
import { type Effect, effectsIn, type FlowCase } from '../journey/effects.ts';
import { tellFault } from '../journey/interruption.ts';
import type { Attempt, Hop, Journey } from '../journey/journey.ts';
import { isSameProcess } from '../observed/effects.ts';
import type { Loss, Proof } from './loss-rules.ts';
import { endOfProcess } from './state.ts';

/** Whether the process passed on a later record of the same partition. */
export function hasGoneOn({ given, builder, attempt }: Loss): boolean {
  const { inputs } = given;
  const { all, outputs, idsOf } = effectsIn(given);
  const input = inputs.get(builder.journey.id)![0]!;
  const isLater = (id: string): boolean =>
    inputs.get(id)?.[0]?.sequence === input.sequence &&
    inputs.get(id)![0]!.record.offset > input.record.offset;
  return [...outputs, ...all.filter(({ place, isFailed }) => place && !isFailed)].some(
    (one) =>
      isSameProcess(one.origin, attempt.origin) &&
      ('ids' in one ? one.ids : idsOf(one)).some(isLater),
  );
}

/** Finds the first send of the record, by this attempt's process, that a fault rejected. */
export const rejectionOf = ({ given, id }: Journey, attempt: Attempt): EffectRow | undefined =>
  tableOf(given.context).find(
    ({ rejection, origin, text }) =>
      rejection && isSameProcess(origin, attempt.origin) && mentions(text, id),
  );

/**
 * Finds a request that may be a retry of the record's last request, which failed: a later,
 * successful request with the same operation but no record id. A retry can lose its body, so the
 * service may not have ignored the failure. Returns undefined if such requests outnumber the failed
 * ones, because they are then routine traffic, like heartbeats.
 */
export function possibleRetryOf(
  given: FlowCase,
  { handling, effects }: Attempt,
  untilUs: Micros,
): Effect | undefined {
  const last = effects.findLast(({ effect }) => effect.origin.atUs <= untilUs)?.effect;
  if (handling !== undefined || !last?.call || !last.isFailed) return undefined;
  const { server, operation } = last.call;
  const { all, idsOf } = effectsIn(given);
  const alike = all.filter(
    ({ call, origin }) =>
      call?.server === server &&
      call.operation === operation &&
      origin.machine === last.origin.machine,
  );
  const unnamed = alike.filter((one) => !one.isFailed && idsOf(one).length === 0);
  if (unnamed.length > alike.filter(({ isFailed }) => isFailed).length) return undefined;
  return unnamed.find(
    ({ origin }) =>
      isSameProcess(origin, last.origin) &&
      origin.atUs >= last.origin.atUs &&
      origin.atUs <= untilUs,
  );
}

/** A fault rejected a send, no retry succeeded, and the service acknowledged the record. */
function rejectedSends({ given, builder, attempt, release }: Loss): Proof | undefined {
  const first = rejectionOf(builder.journey, attempt);
  const isRetry = ({ effect: { message, isFailed, origin } }: Hop): boolean =>
    message !== undefined && !isFailed && origin.atUs >= first!.origin.atUs;
  if (first === undefined || attempt.effects.some(isRetry)) return undefined;
  const sends = effectsIn(given).all.flatMap(({ origin, message }) =>
    message && origin.machine === attempt.origin.machine ? message : [],
  );
  if (sends.length > 0 && sends.every(({ isConfirmable }) => !isConfirmable))
    return { cause: 'acks-zero', endedBy: 'send-failed' };
  const cause = first.origin.atUs <= release!.step.atUs ? 'send-failed' : 'released-before-output';
  return { cause, endedBy: 'send-failed', mark: release!.step };
}

/**
 * Matches if the service skipped a redelivered record as already done. An earlier attempt wrote to
 * a store, and the last attempt made only one call, to that store, which gave an unusual reply.
 */
function skippedOnRedelivery({ given, attempt: last, earlier }: Loss): Proof | undefined {
  const asked = last.effects[0]?.effect.call;
  if (asked === undefined || asked.reply === null || last.effects.length > 1) return undefined;
  const usual = effectsIn(given).all.find(
    ({ call, isFailed }) =>
      !isFailed && call?.server === asked.server && call.operation === asked.operation,
  )?.call;
  // Mask ids and numbers, or a reply with the record's own data would differ for every record.
  const formOf = (reply: string | null): string | undefined =>
    reply?.split('\n')[0]?.replace(/\b(?![01]\b)\w*\d\w*/g, '#');
  if (usual === undefined || formOf(usual.reply) === formOf(asked.reply)) return undefined;
  for (const { attempt } of earlier) {
    const mark = attempt.effects.find(
      ({ effect: { call, isWrite, isFailed } }) =>
        isWrite && call?.server === asked.server && (!isFailed || call.reply === null),
    );
    if (mark) return { cause: 'skipped-on-redelivery', endedBy: 'skip', mark, attempt };
  }
  return undefined;
}

/**
 * Matches if the process seems to have died while it still held the acknowledged record: it ended
 * without passing on any later record, and no earlier fault had reached it.
 */
function endedBeforeOutput(loss: Loss): Proof | undefined {
  const { given, holder, attempt, earlier, failed } = loss;
  const [{ context }, { step }, { end, sigtermUs, machine }] = [given, loss.release!, holder];
  const isFinal = sigtermUs !== null && context.processes.on(machine).at(-1) === holder;
  if (end === null || isFinal || failed || earlier.length > 0 || hasGoneOn(loss)) return undefined;
  const untilUs = Math.min(step.atUs, sigtermUs ?? end.atUs) - 1;
  if (faultsReaching(context, [machine], attempt.origin.atUs, untilUs).length > 0) return undefined;
  const endedBy = endOfProcess(context, holder);
  return { cause: 'ended-before-output', endedBy, isUntested: true, mark: step };
}

/**
 * Whether the lost record was held by a real OS process (not a simulated service) that acknowledged
 * it. Reading it from a table or queue counts only if the process also removed it.
 */
export const isReleasedByProcess = ({ holder, release }: Loss): boolean =>
  holder.log !== null && release !== undefined && (release.kind !== 'read' || release.isOwn);

export const proofForProcess = (loss: Loss): Proof | undefined =>
  isReleasedByProcess(loss)
    ? (rejectedSends(loss) ?? skippedOnRedelivery(loss) ?? endedBeforeOutput(loss))
    : undefined;

/**
 * Adds hints to the story of a real process's unexplained loss: requests that contain no record id
 * but may have been for this record, and the last fault that hit the process or its peers.
 */
export function tellUnmatched({
  given,
  builder: { story },
  attempt: { origin },
  holder,
  release,
  possibleRetry,
}: Loss): void {
  if (holder.log === null || release === undefined) return;
  const { all, idsOf } = effectsIn(given);
  const untilUs = release.step.atUs;
  const failed = all.find(
    (one) =>
      one.isFailed &&
      isSameProcess(one.origin, origin) &&
      one.origin.atUs >= origin.atUs &&
      one.origin.atUs <= untilUs &&
      idsOf(one).length === 0,
  );
  story.details(() => {
    failed?.tell(story, '');
    possibleRetry?.tell(story, '');
    tellFault(given.context, story, origin, failed?.origin.atUs ?? untilUs, (one) =>
      holder.peers.has(one),
    );
  });
}
