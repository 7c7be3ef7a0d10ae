/**
 * Shrinks the failure of a service from its story, which names the faults that mattered and the
 * request that they interrupted. Each guess is only a candidate: a trial must confirm it.
 */

import { microsToMs } from '../../../base/time.ts';
import type { Failing, Pass } from '../../../harness/search/shrink/attempts.ts';
import type { ServiceStep } from '../../../kafka-services/steps.ts';
import { infoOf } from '../../../services/faults/actions.ts';
import { type Fault, faultSchema } from '../../faults/registry.ts';
import type { FaultReport, TrialResult } from '../../run/result.ts';
import { type Plan, withAllFaults } from '../../scenario/plan.ts';
import { type Signature, violationWith } from './signature.ts';

/** Chaos goes on for this long after the last event that matters. */
const spareMs = 2_000;

/** `mayCrash`: the scenario crashes its services, so a crash may take the place of other faults. */
export const fromCause =
  (signature: Signature, mayCrash: boolean): Pass<Plan> =>
  async (failing, attempts) => {
    const { plan, chaosAtMs, brokeAtMs } = failing;
    const result = failing.result as TrialResult;
    const steps = (violationWith(result, signature, true) ?? violationWith(result, signature))!
      .evidence as readonly ServiceStep[];
    const reports = namedFaults(result, steps);
    const named = [...new Set(reports.map((report) => asItActed(plan.faults[report.id]!, report)))];
    const firstMs = Math.min(...named.map(({ atMs }) => atMs));
    const earlier = named.map((fault) => ({ ...fault, atMs: fault.atMs - firstMs }));
    const lastMs = Math.max(...reports.map(({ at }) => at - chaosAtMs));
    const crash = crashInStory(result, steps, mayCrash);
    const candidates = [
      // If the story names a fault, the plan without faults is left to a later pass.
      ...(named.length === 0 || result.needsFault === false ? [only(plan, [], 0)] : []),
      ...narrowed(plan, reports),
      ...(crash === null ? [] : [only(plan, [crash], 0)]),
      ...(named.length === 0 ? [] : [only(plan, earlier, lastMs - firstMs)]),
      only(plan, named, brokeAtMs),
    ];
    return (await attempts.first(candidates.filter((one) => isSmaller(one, failing)))) ?? failing;
  };

/** The faults that began at the time and on the machine of a step that reports one. */
export function namedFaults(
  { faults }: TrialResult,
  steps: readonly ServiceStep[],
): TrialResult['faults'] {
  const hits = steps.filter(({ did }) => did === 'fault' || did === 'killed' || did === 'sigterm');
  return faults.filter(({ at, beganAt = at, affected }) =>
    hits.some(
      ({ atUs, machine }) =>
        [at, beganAt].some((ms) => Math.abs(microsToMs(atUs) - ms) <= 1) &&
        affected.some((one) => one.machine === machine),
    ),
  );
}

/** Names the effect and the action that an `at-effect` fault chose in its trial. */
function asItActed(fault: Fault, { operation, affected }: FaultReport): Fault {
  if (fault.kind !== 'at-effect' || operation === undefined) return fault;
  const actions = fault.actions.filter((action) => action in affected[0]!.effect);
  return { ...fault, operation, actions };
}

/** The last turn of an `at-each-effect` fault that the story names, as a plan of its own. */
function narrowed(plan: Plan, reports: readonly FaultReport[]): Plan[] {
  const turn = reports.findLast(({ kind, operation }) => kind === 'at-each-effect' && operation);
  const fault = turn && plan.faults[turn.id];
  if (turn === undefined || fault?.kind !== 'at-each-effect') return [];
  const { once: _, effects: __, ...common } = fault;
  const { operation, affected } = turn;
  const actions = [...new Set(fault.actions)].filter((action) => action in affected[0]!.effect);
  const forMs = actions[0] && infoOf(actions[0]).turnMs;
  const single = {
    ...common,
    kind: 'at-effect',
    ...(turn.mixPart && { mixPart: turn.mixPart }),
    operation,
    actions,
    hit: 3,
    forMs,
    durationMs: 120_000,
  };
  return [faultSchema.parse(single), { ...fault, operation, actions }].map((one) =>
    only(plan, [one], 0),
  );
}

const triggers: Partial<Record<ServiceStep['did'], string>> = {
  receive: 'fetch-response',
  commit: 'offset-commit-response',
  produce: 'produce-response',
  respond: 'http-response',
};

/** A crash right after the last request that the interrupted process completed. */
function crashInStory(
  { processes = [] }: TrialResult,
  steps: readonly ServiceStep[],
  mayCrash: boolean,
): Fault | null {
  const end = steps.find(({ did }) => did === 'killed' || did === 'exit');
  const wasInterrupted = end !== undefined || steps.some(({ did }) => did === 'fault');
  const wasCrashed = end?.did === 'killed' && end.fault === 'crash';
  if (!wasCrashed && !(mayCrash && wasInterrupted)) return null;
  const last = steps.findLast(
    (step) =>
      step.did in triggers &&
      (step.did !== 'produce' || step.isAcknowledged) &&
      (end === undefined
        ? processes.some(({ machine }) => machine === step.machine)
        : step.machine === end.machine && step.atUs <= end.atUs),
  );
  if (last === undefined) return null;
  const when = { event: triggers[last.did], of: last.machine };
  return faultSchema.parse({ kind: 'crash', target: last.machine, when, durationMs: 0 });
}

function only(plan: Plan, faults: Fault[], lastMs: number): Plan {
  const chaosMs = Math.min(plan.phases!.chaosMs, Math.ceil(Math.max(0, lastMs)) + spareMs);
  // Only a fault that takes turns goes on long after the loss.
  const takesTurns = faults.some(({ kind }) => kind === 'at-each-effect');
  return {
    ...(takesTurns ? plan : withAllFaults(plan)),
    faults,
    phases: { ...plan.phases!, chaosMs },
  };
}

/** A fault that takes turns counts as many. */
const sizeOf = ({ faults }: Plan): number =>
  faults.reduce(
    (sum, one) => sum + (one.kind !== 'at-each-effect' ? 1 : one.operation ? 2 : 100),
    0,
  );

const isSmaller = (smaller: Plan, { plan }: Failing<Plan>): boolean =>
  (sizeOf(smaller) - sizeOf(plan) || smaller.phases!.chaosMs - plan.phases!.chaosMs) < 0;
