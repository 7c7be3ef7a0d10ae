/** Connects the fault points to the parts of a trial. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import { realPath } from '../../node-runtime/loader/package-files.ts';
import { entryPath } from '../../node-runtime/loader/resolve.ts';
import type { ServiceProcess, ServiceProcesses } from '../machines/processes.ts';
import { instancesOf } from '../machines/schema.ts';
import type { ServiceTrial } from '../machines/trial.ts';
import type { Services } from '../services.ts';
import type { Survey } from './experiments.ts';
import { ProcessPoints } from './process-points.ts';

export const hasPointFaults = ({ faults }: BasePlan): boolean =>
  faults.some(({ kind }) => kind === 'at-point');

export function pointsOf(
  trial: ServiceTrial,
  services: Services,
  watched: ServiceProcess,
): ProcessPoints {
  const { arena, world, scenario } = trial;
  const { entry } = scenario.machines[watched.service]!;
  return new ProcessPoints({
    points: arena.faultPoints,
    supervisor: arena.supervisor,
    machine: world.machine(watched.machine),
    watched,
    entry: entry === undefined ? '' : realPath(entryPath(entry)),
    sourceRoot: services.context.sourceRoot,
    instances: () =>
      instancesOf(scenario)
        .get(watched.service)!
        .map((name) => world.machine(name)),
    isFinalStop: () => services.finalStop !== null,
  });
}

/** A plan of only `at-point` faults does not wait for the rest of their durations. */
export function chaosEndOf({ plan, arena }: ServiceTrial): (() => boolean) | undefined {
  if (!hasPointFaults(plan)) return undefined;
  return () => arena.faultPoints.armed.filter(({ isOver }) => isOver).length === plan.faults.length;
}

export function surveyOf({ arena }: ServiceTrial, { all }: ServiceProcesses): Survey {
  const sessions = all.flatMap(({ service, sessionMs }) =>
    sessionMs ? [[service, sessionMs]] : [],
  );
  return { points: arena.faultPoints.reached, sessionMs: Object.fromEntries(sessions) };
}
