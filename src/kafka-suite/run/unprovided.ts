/** A service that lacked something which the trial did not provide has not failed. */

import { lacksOf } from '../../services/checks/works.ts';
import type { ServiceContext } from '../../services/context.ts';
import type { TrialResult, ViolationReport } from './result.ts';

/**
 * Removes the violations that involve such a service: as their subject, in their steps, or as a
 * server of one of those. If none is left, the trial is inconclusive and names the lack.
 */
export function withoutUnprovided(result: TrialResult, context: ServiceContext): TrialResult {
  if (result.verdict !== 'fail' || result.violations.length === 0) return result;
  const { all } = context.processes;
  const lackOf = ({ property, about, evidence }: ViolationReport): string | undefined => {
    const steps = evidence.flatMap((one) => (one.is === 'service' ? one.machine : []));
    if (steps.length === 0) return undefined;
    const own = all.filter((one) => one.service === about.service || steps.includes(one.machine));
    const involved = all.filter((one) =>
      own.some((other) => other === one || other.peers.has(one.machine)),
    );
    const services = [...new Set(involved.map(({ service }) => service))];
    return services.flatMap((one) => lacksOf(context, one, property === 'service-runs'))[0];
  };
  const violations = result.violations.filter((one) => lackOf(one) === undefined);
  if (violations.length > 0) return { ...result, violations };
  const [first] = result.violations as [ViolationReport];
  const reason = `${lackOf(first)}. Until then, a violation of ${first.property} does not count`;
  return { ...result, verdict: 'inconclusive', reason, violations };
}
