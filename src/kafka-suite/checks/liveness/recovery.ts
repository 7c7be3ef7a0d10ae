/**
 * Verifies that every partition has a running leader soon after healing, and reports audits that
 * the cluster does not answer. It does not verify health, which the harness does.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { converges } from '../../../harness/check/properties.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { property } from '../property.ts';
import { failOverBoundMs, headlessPartition, obstacleToConvergence } from './convergence.ts';
import { failsOverInTime } from './properties.ts';

export const whyUnhealthy = ({
  cluster,
  view,
  faultContext,
  history,
}: ClusterSetting): string | null =>
  cluster.nodes.length === 0
    ? null
    : (obstacleToConvergence(cluster, view, faultContext.health) ?? pendingVoterChange(history));

function pendingVoterChange({ operations }: ClusterSetting['history']): string | null {
  const pending = operations.all.find(
    ({ kind, outcome }) => kind === 'change-voters' && outcome === 'pending',
  );
  return pending === undefined ? null : `the request to ${pending.about.change} a voter is pending`;
}

/** Call it when `isStuck` has lasted for `withinUs`. Returns whether it then ended. */
export async function reportNotConverged(
  { report, model, world, recovers }: ClusterSetting,
  obstacle: string,
  withinUs: Micros,
  isStuck: () => boolean,
): Promise<boolean> {
  const finding = { atUs: world.now, partition: null, evidence: model.standing.proof(null) };
  const isLate = await recovers(converges, withinUs, isStuck);
  report(property(converges), { ...finding, about: { obstacle }, isLate });
  return isLate;
}

/** Call it when the faults end, and the returned function at each step of healing. */
export function watchFailOver(trial: ClusterSetting): () => void {
  const { cluster, view, world, scenario, model, incarnations, report } = trial;
  const boundMs = failOverBoundMs(cluster);
  const dueUs = world.now + msToMicros(boundMs);
  let isDue = boundMs < scenario.phases.healWithinMs;
  if (headlessPartition(cluster, view, world) !== null) atRisk(failsOverInTime);
  return () => {
    if (!isDue || world.now < dueUs) return noCase;
    isDue = false;
    const headless = headlessPartition(cluster, view, world);
    if (headless === null) return holds;
    const partition = incarnations.nameOfPartition(headless.partition, headless.topicId);
    const about = { partition, leader: headless.leader, boundMs };
    const evidence = model.standing.proof(partition);
    report(failsOverInTime, { about, atUs: world.now, partition, evidence });
  };
}
