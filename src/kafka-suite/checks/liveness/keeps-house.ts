/**
 * Verifies that background tasks such as retention and preferred leader election complete. It does
 * not verify that they do no harm.
 */
import type { NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros, secondsToMicros } from '../../../base/time.ts';
import { holds } from '../../../harness/check/exit.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { type Chore, choresLeft, stillLeft } from './chores.ts';
import { backgroundTasksComplete } from './properties.ts';

const stepUs = secondsToMicros(1);
/** For a disk that is slow, and an election. */
const spareMs = 10_000;

export async function keepsHouse(experiment: ClusterSetting): Promise<void> {
  const { model, report, nodes, view, world } = experiment;
  const { copies, logs } = model;
  const settings = new Map(nodes.live(world).map(({ config }) => [config.nodeId, config.settings]));
  const settingsOf = (node: NodeId) => settings.get(node);
  const restedUs = world.now;
  const left = (): Chore[] => {
    const nowMs = world.network.kernel.wallStartMs + microsToMs(world.now);
    return choresLeft({ copies, logs, settingsOf, view, nowMs });
  };
  let chores = left();
  if (chores.length === 0) return holds;
  atRisk(backgroundTasksComplete);
  const overdue = ({ withinMs }: Chore): boolean =>
    world.now - restedUs > msToMicros(withinMs + spareMs);
  while (chores.length > 0 && !chores.some(overdue)) {
    await experiment.runUntil(world.now + stepUs);
    chores = stillLeft(chores, left());
  }
  for (const { node, partition, what } of chores.filter(overdue)) {
    const about = { node, partition, what, ms: microsToMs(world.now - restedUs) };
    const evidence = model.standing.proof(partition);
    report(backgroundTasksComplete, { about, atUs: world.now, partition, evidence });
  }
}
