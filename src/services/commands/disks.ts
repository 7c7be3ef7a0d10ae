/** Says where the files of a real process make a trial test less than it seems to. */

import type { ServiceTrial } from '../machines/trial.ts';
import type { Services } from '../services.ts';

export function noteDiskLimits({ commands, world }: ServiceTrial, services: Services): void {
  const { findings, declared, queries } = services.context;
  const { machines, isRealTime, sparedFiles } = commands!;
  for (const name of Object.keys(machines)) {
    const { powerLosses, writesLost, writesTorn, entriesLost } = world.machine(name).disk.effects;
    const why = isRealTime
      ? 'all that it had written, because the trial ran in real time'
      : sparedFiles?.has(name) &&
        `${sparedFiles.get(name)}, which it shares with the host or with other machines: keep its data in {{scratch}}`;
    if (powerLosses > 0 && why)
      findings.warnings.add('writes-not-lost', name, `${name} lost power, but kept ${why}`);
    const server = declared.get(name);
    const isRead =
      services.readEnds.length > 0 ||
      server?.reportsWrites ||
      queries.some(
        ({ kind, database = name }) => kind === server?.watches && database.split('/')[0] === name,
      );
    if (
      !server ||
      server.survivesPowerLoss ||
      isRead ||
      writesLost + writesTorn + entriesLost === 0
    )
      continue;
    const message = `${name} lost unsynced writes, and all that it had acknowledged still counts as stored: end a flow in { read } or { sql }`;
    findings.warnings.add('loss-not-read', name, message);
  }
}

/** A flow's `read` runs on the host, so it may have looked for a file that only the process has. */
export function noteUnseenFiles({ commands }: ServiceTrial, { readEnds, context }: Services): void {
  if (!readEnds.some(({ isEmpty }) => isEmpty)) return;
  for (const [name, { unseenByHost }] of commands!.files) {
    if (unseenByHost === undefined) continue;
    const message = `read found no record, and cannot see what ${name} wrote to its own copy of the host's files, such as ${unseenByHost}: if read needs that, set hostFiles: true on the machine, or write to {{scratch}}`;
    context.findings.warnings.add('host-file-hidden', name, message);
  }
}
