/** Decides whether the JVMs of a trial start from snapshots. The plan holds the decision. */

import { hashOfText } from '../../base/digest.ts';
import type { Abilities } from '../../services/commands/abilities.ts';
import { canUseSnapshots, hasOwnFiles } from '../../services/commands/snapshots.ts';
import type { Environment } from './environment.ts';
import type { Scenario } from './scenario.ts';
import { hasTimedClients } from './service-fields.ts';

/**
 * Returns why no service can start from a JVM snapshot, even if the scenario or plan asks for it.
 * Null if at least one can.
 */
export function whyRealStarts(scenario: Scenario, can: Abilities): string | null {
  if (hasTimedClients(scenario)) return 'activities and workload.script need real starts';
  if (!can.takesSnapshots) return 'the trial ran in real time';
  const jvms = Object.values(scenario.machines).filter(canUseSnapshots);
  if (jvms.length === 0)
    return 'no service has a command that begins with java, or an image with a JVM';
  if (!jvms.some((one) => hasOwnFiles(one, scenario)))
    return "a service that shares files, or uses the host's, needs real starts";
  return null;
}

/**
 * Decides whether this seed starts its JVMs from snapshots. By default one seed in ten does not,
 * because processes restored from one snapshot share the random values of its start-up.
 */
export function snapshotsOf(
  scenario: Scenario,
  seed: string,
  can: Abilities,
): Pick<Environment, 'snapshots'> {
  if (!Object.values(scenario.machines).some(canUseSnapshots)) return {};
  if (whyRealStarts(scenario, can) !== null) return { snapshots: false };
  const digit = /^\d+$/.test(seed) ? Number(seed.at(-1)) : (hashOfText(seed) >>> 0) % 10;
  return { snapshots: scenario.snapshots ?? digit !== 0 };
}

export const withRealStarts = <P>(plan: P): P => ({ ...plan, snapshots: false });
