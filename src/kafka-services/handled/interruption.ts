/** Whether something cut the handling of an input short. A difference alone proves no loss. */

import type { Micros } from '../../base/ids.ts';
import type { WorkStep } from '../../node-runtime/probe/work.ts';
import type { ServiceContext } from '../../services/context.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import type { ServiceProcess } from '../../services/machines/processes.ts';
import type { Input } from './inputs.ts';

/** The process whose end interrupted it, or `error`. */
export type Interruption = ServiceProcess | 'error';

/** What a write may take beyond twice its usual time. */
const slackUs = 100_000;

export const stepsOf = ({ handlings }: Input): WorkStep[] =>
  handlings.flatMap(({ works }) => works.flatMap(({ steps }) => steps));

export const isError = ({ did }: WorkStep): boolean => did === 'throw' || did === 'catch';

export const hasError = (input: Input): boolean =>
  input.attempts.some(({ isDone }) => !isDone) || stepsOf(input).some(isError);

/** The longest time by which a write to `to` followed its input's release; negative if none did. */
export function delayOf(inputs: readonly Input[], to: string): Micros {
  let longestUs = -1;
  for (const { attempts, release } of inputs) {
    const first = attempts.find((one) => one.to === to && one.isDone);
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
  const releaseUs = input.release!.origin.atUs;
  const done = attempts.filter(({ isDone }) => isDone).map(({ origin }) => origin);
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
