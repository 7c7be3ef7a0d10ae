/** What a pass of services says about loss: whether delivery and outputs were checked. */

import * as services from '../kafka-services/checks/properties.ts';
import type { TrialResult } from '../trial/run/result.ts';

const ofOutputs = [...services.flowProperties, services.aggregateResult, services.joinResult];

export const lacksExpect = ({ warnings = [] }: TrialResult): boolean =>
  warnings.some(({ rule }) => rule === 'loss-not-checked');

/** It names only what every run checked. Null if that is nothing, and no run lacks `expect`. */
export function checkedNote(runs: readonly TrialResult[]): string | null {
  const isChecked = (properties: readonly { readonly name: string }[]): boolean =>
    runs.every(({ exercised = {} }) => properties.some(({ name }) => name in exercised));
  const delivery = isChecked([services.serviceReceivesRecords]);
  if (isChecked(ofOutputs)) return delivery ? 'checked delivery and outputs' : 'checked outputs';
  if (delivery) return 'checked delivery, not outputs';
  return runs.some(lacksExpect) ? 'loss was not checked' : null;
}
