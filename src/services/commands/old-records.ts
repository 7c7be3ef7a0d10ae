/** Decides whether a flow's `read` may have returned records from before the trial. */

import { acceptLine } from '../../harness/run/accepted-gaps.ts';

export interface Reading {
  /** The name of the flow's end. */
  readonly end: string;
  readonly oldFiles: readonly string[];
  /** It has read a file through `node:fs`, used a field of a machine, or found no file and no record. */
  readonly hasSeenTrial: boolean;
  readonly usesHostFiles: boolean;
}

export interface Doubt {
  /** What an entry of `acceptGaps` names. */
  readonly subject: string;
  /** The cause and the remedy. It ends with the condition under which the user may accept it. */
  readonly text: string;
}

export function doubtsAboutAge({ end, oldFiles, hasSeenTrial, usesHostFiles }: Reading): Doubt[] {
  if (hasSeenTrial && oldFiles.length === 0) return [];
  if (usesHostFiles) {
    const text =
      'With hostFiles, each trial finds the outputs of the one before it. If your service deletes them as it starts';
    return [{ subject: 'hostFiles', text }];
  }
  const old = oldFiles.map((subject) => ({
    subject,
    text: `${subject === '.' ? "The service's folder" : subject} was not empty before the trial: delete the old outputs in it. If it has none`,
  }));
  const text =
    "It read nothing through node:fs or its parameter, and a library sees only the host's files: open a file as in read: ({ api }) => open(api.pathOf('orders.db')). If it needs no file";
  return hasSeenTrial ? old : [{ subject: end, text }, ...old];
}

/** Null if the scenario accepts each doubt. */
export function whyNotAccepted(
  doubts: readonly Doubt[],
  accepted: readonly string[],
): string | null {
  const entryOf = ({ subject }: Doubt): string => `old-records:${subject}`;
  const open = doubts.filter((one) => !accepted.includes(entryOf(one)));
  if (open[0] === undefined || accepted.includes('old-records')) return null;
  const line = acceptLine([...accepted, ...open.map(entryOf)]);
  return `its records may be older than the trial, which could hide a loss. ${open[0].text}, give the scenario ${line}`;
}
