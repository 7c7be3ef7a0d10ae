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

/** Only `node:fs` and `pathOf` show a flow's `read` the trial's files. It may have used neither. */
export function noteUnseenFiles({ commands }: ServiceTrial, { readEnds, context }: Services): void {
  const hasServer = [...context.declared.values()].some(({ isCommand }) => isCommand);
  if (commands!.filesRead || hasServer || !readEnds.some(({ isEmpty }) => isEmpty)) return;
  for (const [name, { unseenByHost }] of commands!.files) {
    const service = context.processes.on(name)[0]?.service;
    if (unseenByHost === undefined || service === undefined) continue;
    const message = `read found no record, and did not look at the files that ${name} wrote, such as ${unseenByHost}: open such a file at machines['${name}'].pathOf(path), where machines is the parameter of read`;
    context.findings.lacks.set(service, message);
  }
}
