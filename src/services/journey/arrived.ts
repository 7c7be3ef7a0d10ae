/**
 * Collects what the code did for records that did reach their output. If it did the same for a lost
 * record, that step is harmless: it cannot explain the loss.
 */
import { isSameCall } from '../../node-runtime/probe/call-chain.ts';
import type { Handling, WorkStep } from '../../node-runtime/probe/work.ts';
import { oncePer } from '../context/end.ts';
import { type Effect, effectsIn, type FlowCase, keyOfSite, workOf } from './effects.ts';
import { routesOf } from './routes.ts';

/**
 * Returns a key for comparing the steps of different records: the source location, plus the error's
 * class or the start of the server's reply (with ids masked, if the call succeeded).
 */
function keyOf(step: WorkStep | Effect): string {
  if ('did' in step) return `${keyOfSite(step.site)} ${step.did} ${step.text?.split(':')[0]}`;
  const reply = step.call?.reply?.split('\n')[0]?.slice(0, step.isFailed ? 5 : 30);
  const form = step.isFailed ? reply : reply?.replace(/\b(?![01]\b)\w*\d\w*/g, '#');
  return `${keyOfSite(step.origin.site)} ${form}`;
}

/** Returns a function that gives the id of the flow input that a handler run was processing. */
export const idsOfHandlings = oncePer((given: FlowCase) => {
  const ids = new Map<unknown, string>();
  for (const [id, items] of given.inputs)
    for (const { sequence, record, origin, sentUs } of items)
      ids.set(sentUs === undefined ? `${sequence} ${record.offset}` : workOf(given, origin), id);
  return ({ input, works }: Handling): string | undefined =>
    ids.get(
      input.kind === 'message' ? `${input.topic}-${input.partition} ${input.offset}` : works[0],
    );
});

const stepsOfArrived = oncePer((given: FlowCase): Set<string> => {
  const { all, outputs, byWork } = effectsIn(given);
  const onward = all.filter(({ place, isFailed }) => !isFailed && routesOf(given).has(place ?? ''));
  const passedUs = new Map<Handling, number>();
  for (const { origin } of [...onward, ...outputs]) {
    const { handlings = [] } = workOf(given, origin) ?? {};
    for (const one of handlings)
      if (handlings.length === 1 || given.outputs.has(idsOfHandlings(given)(one) ?? ''))
        passedUs.set(one, origin.atUs);
  }
  const steps = [...passedUs].flatMap(([{ works }, untilUs]) => [
    ...works[0]!.steps.filter(({ atUs }) => atUs <= untilUs),
    // Count the record's calls as harmless too, except a failed one that was then retried.
    ...(byWork.get(works[0]!) ?? []).filter(
      (one, at, own) => !one.isFailed || !isSameCall(own[at + 1]?.origin.site, one.origin.site),
    ),
  ]);
  return new Set(steps.map(keyOf));
});

export const isHarmless = (given: FlowCase, step: WorkStep | Effect): boolean =>
  stepsOfArrived(given).has(keyOf(step));
