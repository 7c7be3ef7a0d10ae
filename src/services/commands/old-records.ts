/**
 * Decides whether a flow's `read` returns records from before the trial. Such a record looks like an
 * output, and so could hide a loss. Nothing shows where `read` got it, so controls with other inputs
 * tell: an old record is there without its input.
 */

import { acceptLine } from '../../harness/run/accepted-gaps.ts';
import type { End } from '../flow/end.ts';
import type { HasMachines } from '../machines/schema.ts';

export const oldRecords = 'old-records';

/** What one run has left in one `read` end. For an `aggregate` or a `join`, the ids are keys. */
export interface ReadIds {
  readonly inputs: ReadonlySet<string>;
  readonly outputs: ReadonlySet<string>;
  /** Whether an input lacks its output. */
  readonly isBehind: boolean;
}

/** A `read` end of a flow, an aggregate or a join. */
export interface CheckedRead {
  readonly end: End;
  /** Whether the check of this end has reported the violation. */
  isAbout(violation: Readonly<Record<string, unknown>>): boolean;
  /** Throws CallbackError. */
  ids(): ReadIds;
}

/** A string is the error of a control that failed. */
export type ControlIds = ReadIds | string;

/** An id that `read` returned in a control that had no such input. */
export const oldId = (
  ids: readonly string[],
  controls: readonly ControlIds[],
): string | undefined =>
  ids.find((id) =>
    controls.some((one) => typeof one !== 'string' && one.outputs.has(id) && !one.inputs.has(id)),
  );

/** Whether the service stored nothing for its input, so that it may not show old records either. */
function isBlind(controls: readonly ControlIds[]): boolean {
  const ran = controls.filter((one) => typeof one !== 'string');
  const hasStored = ({ inputs, outputs }: ReadIds): boolean => !inputs.isDisjointFrom(outputs);
  return ran.some(({ isBehind }) => isBehind) && !ran.some(hasStored);
}

/** An id that no control has shown to be absent. */
export const undecidedId = (
  ids: readonly string[],
  controls: readonly ControlIds[],
): string | undefined =>
  isBlind(controls)
    ? ids[0]
    : ids.find((id) => controls.every((one) => typeof one === 'string' || one.outputs.has(id)));

/** Why the `ids` of a trial's outputs prove nothing; null if each is new. */
export function doubtAbout(ids: readonly string[], controls: readonly ControlIds[]): string | null {
  const old = oldId(ids, controls);
  if (old !== undefined)
    return `It returned ${old} in a control run without that input. Delete the records of earlier runs from the files or the server that it reads, unless the service itself writes that record. If it can hide nothing`;
  const undecided = undecidedId(ids, controls);
  if (undecided === undefined) return null;
  const failure = controls.find((one) => typeof one === 'string');
  if (isBlind(controls))
    return 'The service gave no output for a single input, so control runs could not tell. If the files and servers start without outputs';
  return failure === undefined
    ? `No control run could leave out the input ${undecided}, because it does not come from the load. If the files and servers start without outputs`
    : `Control runs with at most one input could not tell, because of this: ${failure}. Let it return [] while nothing is stored. If the files and servers start without outputs`;
}

export const hasHostFiles = ({ machines }: HasMachines): boolean =>
  Object.values(machines).some(({ hostFiles }) => hostFiles);

export const acceptsOldRecords = (subject: string, accepted: readonly string[]): boolean =>
  accepted.includes(oldRecords) || accepted.includes(`${oldRecords}:${subject}`);

/** `doubt` ends with the condition under which the user may accept `subject`. */
export const whyMayBeOld = (doubt: string, subject: string, accepted: readonly string[]): string =>
  `may return records from before the trial, which could hide a loss. ${doubt}, give the scenario ${acceptLine([...accepted, `${oldRecords}:${subject}`])}`;
