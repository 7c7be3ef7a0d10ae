/**
 * The step that runs the plan with all its faults, if chaos ended for a record that seemed lost and
 * the trial has not failed for a loss. So only a failure is ever reported with faults left out.
 */

import { decide } from '../../harness/run/execute.ts';
import { flowAtLeastOnce } from '../../services/checks/properties.ts';
import { runOnce } from '../once/once.ts';
import { changed } from '../once/rerun.ts';
import type { FinishedTrial } from '../run/experiment.ts';
import { HeldTrace } from '../run/held-trace.ts';
import { withAllFaults } from '../scenario/plan.ts';
import { control } from './control.ts';

export async function inFull(first: FinishedTrial): Promise<FinishedTrial> {
  if (first.measured.chaosEndedAt === undefined) return first;
  const { start, experiment } = first;
  const { trace } = start.options;
  const held = trace instanceof HeldTrace ? trace : undefined;
  const { verdict, violations } = decide(first).result;
  if (verdict === 'fail' && violations.some(({ property }) => property === flowAtLeastOnce.name)) {
    held?.release();
    return first;
  }
  const options = { plan: withAllFaults(experiment.plan), endsAtLoss: undefined };
  return control(
    await runOnce(changed(start, { options: { ...options, trace: held?.resumed() } })),
  );
}
