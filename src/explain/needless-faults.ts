/** Leaves a fault out of a story if the same record fails without it. */

import type { ServiceStep } from '../kafka-services/steps.ts';
import { type FlowFailure, keyOfFlow } from '../services/checks/findings.ts';
import { flowAtLeastOnce } from '../services/checks/properties.ts';
import { isProvenLoss } from '../services/story/flows/causes.ts';
import type { TrialResult } from '../trial/run/result.ts';
import type { Plan } from '../trial/scenario/plan.ts';
import { namedFaults } from '../trial/search/shrink/cause.ts';
import type { Explanation } from './stories.ts';

type Run = (plan: Plan) => Promise<{ flowFailures?: ReadonlyMap<string, FlowFailure> }>;

/** Each takes a trial. */
const mostTried = 2;

/**
 * Only a loss without a proven cause is tried: a proven one has its fault among its premises. A
 * trial that passes without the fault proves nothing, so the step then stays.
 */
export async function withoutNeedlessFaults(
  result: TrialResult,
  plan: Plan,
  run: Run,
): Promise<Explanation> {
  const loss = result.violations.find(
    ({ property, about }) =>
      property === flowAtLeastOnce.name && !isProvenLoss(String(about.cause)),
  );
  if (loss === undefined) return {};
  let steps = loss.evidence as readonly ServiceStep[];
  for (const fault of namedFaults(result, steps).slice(0, mostTried)) {
    const faults = plan.faults.filter((_, at) => at !== fault.id);
    const other = await run({ ...plan, faults }).catch(() => undefined);
    const { ids } = other?.flowFailures?.get(keyOfFlow(loss.property, loss.about)) ?? {};
    if (!ids?.includes(String(loss.about.id))) continue;
    const hit = steps.filter(
      (step) => namedFaults({ ...result, faults: [fault] }, [step]).length > 0,
    );
    const follows = ({ did }: ServiceStep): boolean =>
      did === 'resume' && hit.some((one) => one.did !== 'fault');
    steps = steps.filter((step) => !hit.includes(step) && !follows(step));
  }
  return {
    accounts: result.violations.map((one) => (one === loss ? { ...one, evidence: steps } : one)),
  };
}
