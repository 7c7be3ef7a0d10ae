/** Whether something cut the handling of an input short. A difference alone proves no loss. */

import type { Micros } from '../../base/ids.ts';
import { chainOf } from '../../node-runtime/probe/call-chain.ts';
import type { WorkStep } from '../../node-runtime/probe/work.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { type EffectRow, isKept } from '../../services/effects/table/row.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import { keyOfSite } from '../../services/journey/effects.ts';
import type { ServiceProcess } from '../../services/observed/processes.ts';
import type { Input } from './inputs.ts';

/** The process whose end interrupted it, or `error`. */
export type Interruption = ServiceProcess | 'error';

/** What a write may take beyond twice its usual time. */
const slackUs = 100_000;

export const stepsOf = ({ handlings }: Input): WorkStep[] =>
  handlings.flatMap(({ works }) => works.flatMap(({ steps }) => steps));

export const isError = ({ did }: WorkStep): boolean => did === 'throw' || did === 'catch';

export const hasError = (input: Input): boolean =>
  input.attempts.some((one) => !isKept(one) || one.call?.isFailed) || stepsOf(input).some(isError);

/** A share group gave it up without an acceptance. */
export const isArchived = ({ release }: Input): boolean =>
  release?.ending === 'rejected' || release?.ending === 'delivery-limit';

/** It was delivered again, but had no error, and left no await unfinished. */
export const wasOnlyRepeated = (input: Input): boolean =>
  input.receipts.length > 1 &&
  !hasError(input) &&
  !isArchived(input) &&
  !stepsOf(input).some(({ did, endUs }) => did === 'await' && endUs === Infinity);

/** The longest time by which a write to `to` followed its input's release; negative if none did. */
export function delayOf(inputs: readonly Input[], to: string): Micros {
  let longestUs = -1;
  for (const { attempts, release } of inputs) {
    const first = attempts.find((one) => one.to === to && isKept(one));
    if (first && release) longestUs = Math.max(longestUs, first.origin.atUs - release.origin.atUs);
  }
  return longestUs;
}

/** `delayUs` is the `delayOf` the missing write. An end after `cutoffUs` is that of the trial. */
export function interruptionOf(
  context: ServiceContext,
  input: Input,
  delayUs: Micros,
  cutoffUs: Micros,
): Interruption | null {
  const { receipts, attempts, handlings } = input;
  if (isArchived(input)) return 'error';
  const releaseUs = input.release!.origin.atUs;
  const done = attempts.filter(isKept).map(({ origin }) => origin);
  const holders = [...new Set([...receipts, ...done].map((one) => context.processes.of(one)!))];
  const lastUs = done.reduce((most, { atUs }) => Math.max(most, atUs), releaseUs);
  const untilUs = lastUs + 2 * Math.max(0, delayUs) + slackUs;
  const isOpen = (step: WorkStep): boolean =>
    step.atUs >= receipts.at(-1)!.atUs &&
    step.endUs === Infinity &&
    !step.isLast &&
    (step.did === 'await' || step.did === 'timer');
  const ended = holders.findLast((holder) => {
    const endUs = holder.end?.atUs ?? Infinity;
    if (endUs > cutoffUs) return false;
    // If it left nothing behind, the next process had the whole input, and chose not to write.
    if (receipts.at(-1)!.atUs > endUs)
      return done.some((one) => context.processes.of(one) === holder);
    return (delayUs >= 0 && endUs <= untilUs) || stepsOf(input).some(isOpen);
  });
  if (ended !== undefined) return ended;
  const machines = holders.map(({ machine }) => machine);
  // A connection can stay broken after its fault. A real process shows no errors of its own.
  if (hasError(input))
    return faultsReaching(context, machines, 0, cutoffUs).length > 0 ? 'error' : null;
  const isUnseen = handlings.length === 0 || delayUs >= 0;
  const isFailing = ({ kind }: { kind: string }): boolean =>
    /error|cut|lost-response|retries/.test(kind);
  return isUnseen &&
    faultsReaching(context, machines, receipts.at(-1)!.atUs, untilUs).some(isFailing)
    ? 'error'
    : null;
}

/** The process that ended while the input's handling waited only for the calls that make `write`. */
export function endDuring(
  { processes }: ServiceContext,
  input: Input,
  write: EffectRow,
  cutoffUs: Micros,
): ServiceProcess | null {
  const receipt = input.receipts.at(-1)!;
  const holder = processes.of(receipt)!;
  const calls = write.origin.site ? chainOf(write.origin.site).map(keyOfSite) : [];
  const open = stepsOf(input).filter(
    ({ did, atUs, endUs }) => did === 'await' && atUs >= receipt.atUs && endUs === Infinity,
  );
  const isWriting = open.length > 0 && open.every(({ call }) => calls.includes(keyOfSite(call)));
  return isWriting && (holder.end?.atUs ?? Infinity) <= cutoffUs ? holder : null;
}

/** The process that received the input after SIGTERM, and wrote nothing for it or a later input. */
export function shutdownOf(
  { processes }: ServiceContext,
  input: Input,
  inputs: readonly Input[],
  cutoffUs: Micros,
): ServiceProcess | null {
  const receipt = input.receipts.at(-1)!;
  const holder = processes.of(receipt)!;
  const isStopping = (holder.sigtermUs ?? Infinity) <= Math.min(receipt.atUs, cutoffUs);
  if (!isStopping || holder.end === null) return null;
  const hasWritten = ({ attempts }: Input): boolean =>
    attempts.some((one) => isKept(one) && processes.of(one.origin) === holder);
  return inputs.slice(inputs.indexOf(input)).some(hasWritten) ? null : holder;
}

/** A record that is delivered later than this was part of a backlog. */
const onTimeUs = 1_000_000;
/** One skipped input can follow from a write that a retry has shifted, as under a rate limit. */
const leastSkipped = 2;

/**
 * The inputs that a process skipped, in an unbroken run after an error, although neither order nor
 * backlog differed: each came once, on time, after all earlier work and well before the next.
 */
export function skippedAfterError(
  context: ServiceContext,
  inputs: readonly Input[],
  to: string,
): Input[] {
  const startOf = (input: Input | undefined): Micros => input?.receipts[0]?.atUs ?? Infinity;
  const tookUs = inputs
    .flatMap((one) =>
      one.attempts.flatMap((row) => (row.to === to ? row.origin.atUs - startOf(one) : [])),
    )
    .sort((a, b) => a - b);
  const aloneUs = 2 * (tookUs[tookUs.length >> 1] ?? Infinity) + slackUs;
  const runs: Input[][] = [];
  for (const own of Map.groupBy(inputs, (one) => context.processes.of(one.receipts[0]!)).values()) {
    let run: Input[] | null = null;
    let busyUs = 0;
    for (const [at, input] of own.entries()) {
      const { attempts, receipts, writtenUs = startOf(input) } = input;
      const gapUs = Math.min(startOf(input) - busyUs, startOf(own[at + 1]) - startOf(input));
      if (attempts.some((one) => one.to === to || !isKept(one))) {
        run = hasError(input) ? [] : null;
        if (run) runs.push(run);
      } else if (receipts.length === 1 && startOf(input) - writtenUs < onTimeUs && gapUs > aloneUs)
        run?.push(input);
      busyUs = attempts.reduce(
        (most, { origin }) => Math.max(most, origin.atUs),
        Math.max(busyUs, startOf(input)),
      );
    }
  }
  return runs.filter(({ length }) => length >= leastSkipped).flat();
}
