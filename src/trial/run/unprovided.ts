/** A service that lacked something which the trial did not provide has not failed. */

import { keyOfFlow } from '../../services/checks/findings.ts';
import { lacksOf } from '../../services/checks/works.ts';
import type { ServiceContext } from '../../services/context.ts';
import type { Scenario } from '../scenario/scenario.ts';
import type { TrialResult, ViolationReport } from './result.ts';

/**
 * Removes the violations that involve such a service: as their subject, in their steps, or as a
 * server of one of those. The reason names them and the lack. Unless another violation fails the
 * trial, it is inconclusive.
 */
export function withoutUnprovided(
  result: TrialResult,
  context: ServiceContext,
  { breaks, mayBreak }: Scenario,
): TrialResult {
  if (result.verdict !== 'fail' || result.violations.length === 0) return result;
  const { all } = context.processes;
  const lackOf = ({ property, about, evidence }: ViolationReport): string | undefined => {
    const told = evidence.flatMap((one) => (one.is === 'service' ? one.machine : []));
    if (told.length === 0) return undefined;
    const { service = about.service, machines = told } =
      context.findings.flows.get(keyOfFlow(property, about)) ?? {};
    const own = all.filter((one) => one.service === service || machines.includes(one.machine));
    const involved = all.filter((one) =>
      own.some((other) => other === one || other.peers.has(one.machine)),
    );
    const services = [...new Set(involved.map(({ service }) => service))];
    return services.flatMap((one) => lacksOf(context, one, property === 'service-runs'))[0];
  };
  const removed = result.violations.filter((one) => lackOf(one) !== undefined);
  if (removed.length === 0) return result;
  const violations = result.violations.filter((one) => !removed.includes(one));
  const names = [...new Set(removed.map(({ property }) => property))].join(', ');
  const reason = `${lackOf(removed[0]!)}. Until then, a violation of ${names} does not count`;
  const fails = violations.some(
    ({ property }) => property !== breaks && !mayBreak.includes(property),
  );
  return { ...result, verdict: fails ? 'fail' : 'inconclusive', reason, violations };
}
