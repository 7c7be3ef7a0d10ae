/**
 * Connects a trial's processes and phases to the faults that wait for a service to do something,
 * such as a crash right after a commit.
 */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import { realPath } from '../../node-runtime/loader/package-files.ts';
import { entryPath } from '../../node-runtime/loader/resolve.ts';
import { instancesOf } from '../context/machines.ts';
import { rowOfRejection } from '../effects/table/rows.ts';
import { addRow } from '../effects/table/table.ts';
import { hasPromised } from '../faults/engine/held-write.ts';
import { ProcessPoints } from '../faults/engine/process-points.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import type { Services } from './services.ts';
import type { ServiceTrial } from './trial.ts';

export const waitsForEffect = ({ kind }: { readonly kind: string }): boolean =>
  kind === 'at-point' || kind === 'at-effect' || kind === 'at-each-effect';

export function pointsOf(
  trial: ServiceTrial,
  services: Services,
  watched: ServiceProcess,
): ProcessPoints {
  const { faultContext, world, scenario } = trial;
  const { entry } = scenario.machines[watched.service]!;
  return new ProcessPoints({
    points: faultContext.faultPoints,
    supervisor: faultContext.supervisor,
    machine: world.machine(watched.machine),
    watched,
    entry: entry === undefined ? '' : realPath(entryPath(entry)),
    sourceRoot: services.context.sourceRoot,
    instances: () =>
      instancesOf(scenario)
        .get(watched.service)!
        .map((name) => world.machine(name)),
    isFinalStop: () => services.finalStop !== null,
    findsPoints: trial.findsPoints,
    warnings: services.context.findings.warnings,
    hasPromised: (sinceUs) => hasPromised(services.context, watched, sinceUs),
    onRejected(send) {
      watched.rejections?.push(send);
      addRow(services.context, rowOfRejection(watched, send));
    },
    now: () => world.now,
  });
}

/**
 * Returns a function that says whether all planned faults are over, so that the fault phase can end
 * early. Returns undefined unless some fault waits for a service's action, such as a commit.
 */
export function chaosEndOf(trial: ServiceTrial): ((plannedUs?: Micros) => boolean) | undefined {
  const { plan, faultContext, times } = trial;
  const { length } = plan.faults.filter(waitsForEffect);
  if (length === 0) return undefined;
  const ends = plan.faults.map((one) => (waitsForEffect(one) ? 0 : one.atMs + one.durationMs));
  const { armed, effects } = faultContext.faultPoints;
  return (plannedUs = trial.world.now) =>
    plannedUs >= times.chaosUs + msToMicros(Math.max(...ends)) &&
    [...armed, ...effects.armed, ...effects.each].filter(({ isOver }) => isOver).length === length;
}
