/**
 * Decides whether a destination that is a file, or that the scenario's `read` function reads, has
 * records from before the trial. An old record looks like an output, so it could hide a loss. Who
 * wrote it is not recorded, so Ordeal reruns the scenario with other inputs (control runs). A
 * record is old if it is present in a run that lacks its input.
 */

import { acceptLine } from '../../harness/run/accepted-gaps.ts';
import type { End } from '../context/end.ts';
import type { HasMachines } from '../context/machines.ts';

export const oldRecords = 'old-records';

/**
 * The ids of one run's inputs, and the ids found afterwards in one destination (a file, or the
 * result of a `read` function). For an aggregate or a join, they are keys instead of ids.
 */
export interface ReadIds {
  readonly inputs: ReadonlySet<string>;
  readonly outputs: ReadonlySet<string>;
}

/**
 * Whether extra runs are needed to rule out old records in this destination: true for files and
 * `read` functions. Write times would prove little, because a service may rewrite old files.
 */
export const needsControl = ({ read, kind }: End): boolean => read !== undefined || kind === 'file';

/**
 * A destination of a flow, aggregate or join that may hold records from before the trial: a file,
 * or whatever the scenario's `read` function returns.
 */
export interface CheckedRead {
  readonly end: End;
  /** Whether `violation` was reported by the check that reads this destination. */
  isAbout(violation: Readonly<Record<string, unknown>>): boolean;
  /** Returns this run's input and output ids. Throws CallbackError if a user's callback throws. */
  ids(): ReadIds;
}

/** The result of a control run (a rerun with other inputs): its ids, or its error message. */
export type ControlIds = ReadIds | string;

/**
 * Returns the first of `ids` that is proven to be left over from before the trial: a rerun with
 * other inputs (a control run) had an output with that id, but no such input.
 */
export const oldId = (
  ids: readonly string[],
  controls: readonly ControlIds[],
): string | undefined =>
  ids.find((id) =>
    controls.some((one) => typeof one !== 'string' && one.outputs.has(id) && !one.inputs.has(id)),
  );

/**
 * Whether a control run (a rerun with other inputs) found the output of one of its own inputs. A
 * run that did not may be unable to see old records too, so it proves nothing.
 */
const hasStored = (one: ControlIds): one is ReadIds =>
  typeof one !== 'string' && !one.inputs.isDisjointFrom(one.outputs);

/**
 * Returns the first of `ids` that may still be a record from before the trial, because no rerun
 * with other inputs (a control run) has shown the destination without it.
 */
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

/**
 * Builds the message that a destination may hold records from before the trial. `doubt` gives the
 * reason, and must end with an "If …" clause: advice to set `acceptGaps` is appended to it.
 */
export const whyMayBeOld = (doubt: string, subject: string, accepted: readonly string[]): string =>
  `may have records from before the trial, which could hide a loss. ${doubt}, give the scenario ${acceptLine([...accepted, `${oldRecords}:${subject}`])}`;
