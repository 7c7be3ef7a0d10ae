/**
 * The rules that explain how a real process lost a record from its memory. Its code is not
 * instrumented, so they use only the table of effects. A control run decides whether the end of the
 * process caused the loss: see explain/fault-control.ts.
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

/** The first send of the record by this attempt's process that a fault has rejected. */
export const rejectionOf = ({ given, id }: Journey, attempt: Attempt): EffectRow | undefined =>
  tableOf(given.context).find(
    ({ rejection, origin, text }) =>
      rejection && isSameProcess(origin, attempt.origin) && mentions(text, id),
  );

/**
 * Finds a request without a record id that succeeded after the record's last request failed with
 * the same operation. It may be a retry that lost its body, so the service may not have ignored the
 * failure. If requests without an id outnumber the failures, they are routine, like heartbeats.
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

/** An earlier attempt wrote to a store. The last attempt's only call got an unusual reply there. */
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

/** The process ended before it passed on a later record, and no earlier fault had reached it. */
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

/** Whether a real process acknowledged the record. A read counts only if it removed the record. */
export const isReleasedByProcess = ({ holder, release }: Loss): boolean =>
  holder.log !== null && release !== undefined && (release.kind !== 'read' || release.isOwn);

export const proofForProcess = (loss: Loss): Proof | undefined =>
  isReleasedByProcess(loss)
    ? (rejectedSends(loss) ?? skippedOnRedelivery(loss) ?? endedBeforeOutput(loss))
    : undefined;

/** Adds the calls without a record id that may be for this record, and the last related fault. */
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
