/** Collects the steps of records that reached their output. These steps cannot explain a loss. */
import { isSameCall } from '../../node-runtime/probe/call-chain.ts';
import type { Handling, WorkStep } from '../../node-runtime/probe/work.ts';
import { oncePer } from '../context/end.ts';
import { type Effect, effectsIn, type FlowCase, keyOfSite, workOf } from './effects.ts';
import { routesOf } from './routes.ts';

/** The line of a step, with the class of its error or the form of its reply. */
function keyOf(step: WorkStep | Effect): string {
  if ('did' in step) return `${keyOfSite(step.site)} ${step.did} ${step.text?.split(':')[0]}`;
  const reply = step.call?.reply?.split('\n')[0]?.slice(0, step.isFailed ? 5 : 30);
  const form = step.isFailed ? reply : reply?.replace(/\b(?![01]\b)\w*\d\w*/g, '#');
  return `${keyOfSite(step.origin.site)} ${form}`;
}

/** Returns a function that maps a handling to the id of its flow input. */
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
    // A failed call is not harmless if it had to be repeated.
    ...(byWork.get(works[0]!) ?? []).filter(
      (one, at, own) => !one.isFailed || !isSameCall(own[at + 1]?.origin.site, one.origin.site),
    ),
  ]);
  return new Set(steps.map(keyOf));
});

export const isHarmless = (given: FlowCase, step: WorkStep | Effect): boolean =>
  stepsOfArrived(given).has(keyOf(step));
