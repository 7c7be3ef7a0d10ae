/** Connects the fault points to the parts of a trial. */

import type { Micros } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import { realPath } from '../../node-runtime/loader/package-files.ts';
import { entryPath } from '../../node-runtime/loader/resolve.ts';
import { rowOfRejection } from '../effects/table/rows.ts';
import { addRow } from '../effects/table/table.ts';
import type { EachEffectFault } from '../faults/each-effect.ts';
import type { ServiceProcess, ServiceProcesses } from '../machines/processes.ts';
import { instancesOf } from '../machines/schema.ts';
import type { ServiceTrial } from '../machines/trial.ts';
import type { Services } from '../services.ts';
import type { Survey } from './experiments.ts';
import { hasPromised } from './held-write.ts';
import { ProcessPoints } from './process-points.ts';

export const hasPointFaults = ({ faults }: BasePlan): boolean =>
  faults.some(({ kind }) => kind === 'at-point');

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

/** Chaos does not last for the rest of the time for which a fault could have waited. */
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

export function surveyOf({ faultContext }: ServiceTrial, { all }: ServiceProcesses): Survey {
  const sessions = all.flatMap(({ service, sessionMs }) =>
    sessionMs ? [[service, sessionMs]] : [],
  );
  return { points: faultContext.faultPoints.reached, sessionMs: Object.fromEntries(sessions) };
}

/** Whether a fault tells effects apart by their lines, or must see an error reach a handling. */
export const namesLines = ({ faults }: BasePlan): boolean =>
  faults.some(
    (one) =>
      (one as Partial<EachEffectFault>).actions?.includes?.('final-error') ||
      (one.kind === 'at-each-effect' &&
        (one as Partial<EachEffectFault>).effects?.some(({ place }) => place !== undefined)),
  );
