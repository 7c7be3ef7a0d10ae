/**
 * Decides whether a `read` or `file` end has records from before the trial. An old record looks
 * like an output, so it could hide a loss. Its origin is not recorded, so Ordeal makes control runs
 * with other inputs. A record is old if it is present in a run that lacks its input.
 */

import { acceptLine } from '../../harness/run/accepted-gaps.ts';
import type { End } from '../context/end.ts';
import type { HasMachines } from '../context/machines.ts';

export const oldRecords = 'old-records';

/** The ids that one run has left in a `read` or `file` end. For an aggregate or join, its keys. */
export interface ReadIds {
  readonly inputs: ReadonlySet<string>;
  readonly outputs: ReadonlySet<string>;
}

/** Whether an end needs control runs. Write times prove little: a service may rewrite old files. */
export const needsControl = ({ read, kind }: End): boolean => read !== undefined || kind === 'file';

/** A `read` or `file` end of a flow, an aggregate or a join. */
export interface CheckedRead {
  readonly end: End;
  /** Whether the check of this end has reported the violation. */
  isAbout(violation: Readonly<Record<string, unknown>>): boolean;
  /** Throws CallbackError. */
  ids(): ReadIds;
}

/** The ids that a control run found, or its error message if it failed. */
export type ControlIds = ReadIds | string;

/** The first id that was among a control run's outputs but not among its inputs. */
export const oldId = (
  ids: readonly string[],
  controls: readonly ControlIds[],
): string | undefined =>
  ids.find((id) =>
    controls.some((one) => typeof one !== 'string' && one.outputs.has(id) && !one.inputs.has(id)),
  );

/** Whether a control run found an output of its own input. If not, it may miss old records too. */
const hasStored = (one: ControlIds): one is ReadIds =>
  typeof one !== 'string' && !one.inputs.isDisjointFrom(one.outputs);

/** The first id that no control run has shown to be absent. */
export const undecidedId = (
  ids: readonly string[],
  controls: readonly ControlIds[],
): string | undefined =>
  ids.find((id) => controls.filter(hasStored).every(({ outputs }) => outputs.has(id)));

/** Why the outputs with these `ids` may be old records; null if all are proven to be new. */
export function doubtAbout(ids: readonly string[], controls: readonly ControlIds[]): string | null {
  const old = oldId(ids, controls);
  if (old !== undefined)
    return `It had ${old} in a control run without that input. Delete the records of earlier runs from the project's files and the servers' data, unless the service itself writes that record. If it can hide nothing`;
  const undecided = undecidedId(ids, controls);
  if (undecided === undefined) return null;
  const failure = controls.find((one) => typeof one === 'string');
  const why =
    failure === undefined
      ? `each control run with one input either had ${undecided} or stored nothing there`
      : `a control run with one input failed: ${failure}. Let it return [] while nothing is stored, and keep no state in read or ready`;
  return `That could not be tested, because ${why}. If the files and servers start without outputs`;
}

export const keepsOutputs =
  'With hostFiles, each trial finds the outputs of the one before it. If your service deletes them as it starts, or keeps none in files';

export const hasHostFiles = ({ machines }: HasMachines): boolean =>
  Object.values(machines).some(({ hostFiles }) => hostFiles);

export const acceptsOldRecords = (subject: string, accepted: readonly string[]): boolean =>
  accepted.includes(oldRecords) || accepted.includes(`${oldRecords}:${subject}`);

/** Builds the message. `doubt` must end with an "If …" clause that says when to accept the gap. */
export const whyMayBeOld = (doubt: string, subject: string, accepted: readonly string[]): string =>
  `may have records from before the trial, which could hide a loss. ${doubt}, give the scenario ${acceptLine([...accepted, `${oldRecords}:${subject}`])}`;
