/** The step that compares the trial with control runs: runs of the same scenario without faults. */

import { withLifetimeControl } from '../controls/lifetime.ts';
import { withOldRecordsControl } from '../controls/old-records.ts';
import { withSameInputs } from '../controls/same-inputs.ts';
import type { FinishedTrial } from '../run/experiment.ts';

/**
 * Compares the trial with up to three fault-free runs, and returns it with what they showed. Each
 * of them runs only if the verdict depends on it.
 */
export async function control(first: FinishedTrial): Promise<FinishedTrial> {
  let done = await withSameInputs(first);
  done = await withLifetimeControl(done);
  return withOldRecordsControl(done);
}
