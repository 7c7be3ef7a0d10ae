/** What a plan needs of the fault points, and what its trial reports to an exploration. */

import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { EachEffectFault } from '../faults/engine/each-effect.ts';
import type { ServiceTrial } from '../machines/trial.ts';
import type { ServiceProcesses } from '../observed/processes.ts';
import type { Survey } from './experiments.ts';

export const hasPointFaults = ({ faults }: BasePlan): boolean =>
  faults.some(({ kind }) => kind === 'at-point');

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
