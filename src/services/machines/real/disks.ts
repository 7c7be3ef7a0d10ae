/**
 * Warns if a simulated power loss of a real process tested less than it seems to: its unsynced
 * writes could not be dropped, or no check would notice that they were.
 */

import type { Services } from '../services.ts';
import type { ServiceTrial } from '../trial.ts';

export function noteDiskLimits({ commands, world }: ServiceTrial, services: Services): void {
  const { findings, declared, queries } = services.context;
  const { machines, can, sparedFiles } = commands!;
  for (const name of Object.keys(machines)) {
    const { powerLosses, writesLost, writesTorn, entriesLost } = world.machine(name).disk.effects;
    const why = !can.simulatesDevices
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
