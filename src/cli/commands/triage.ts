/** `ordeal triage`: the failures that the store knows, and which of them nobody wants to hear of. */

import { join } from 'node:path';
import { atCommit, counted, inShort, table } from '../../report/format.ts';
import { about } from '../../sweep/about.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { reproduceCommand, strictIf } from '../../sweep/results/reproduce.ts';
import { addNote, type Known, readStore, storeFolder } from '../../sweep/triage/store.ts';
import { needsStrict } from '../../trial/checks/registry.ts';

export interface TriageFlags {
  readonly mute?: string;
  readonly unmute?: boolean;
  readonly outputDir?: string;
}

export function triage(ids: readonly string[], flags: TriageFlags): number {
  const { mute, unmute, outputDir = 'reports' } = flags;
  const folder = storeFolder(outputDir);
  const read = (): Known[] =>
    readStore(folder, (problem) => process.stderr.write(`ordeal: ${problem}\n`));
  const known = read();
  const chosen = ids.length === 0 ? known : ids.map((id) => failureNamed(id, known, folder));
  if (mute !== undefined || unmute === true) {
    if (ids.length === 0) throw new UsageError('--mute: specify the failure ids');
    if (mute === '') throw new UsageError('--mute: give a reason');
    for (const { id } of chosen) keep(folder, id, mute);
  }
  const wanted = new Set(chosen.map(({ id }) => id));
  process.stdout.write(
    listing(
      read().filter(({ id }) => wanted.has(id)),
      folder,
    ),
  );
  return exitCode.ok;
}

function failureNamed(id: string, known: readonly Known[], folder: string): Known {
  const found = known.find((one) => one.id === id);
  if (found !== undefined) return found;
  const names = known.map((one) => one.id).join(', ') || 'it contains no failures';
  throw new UsageError(`"${id}" is not in ${folder}: ${names}`);
}

/** Without a reason it counts again. */
function keep(folder: string, id: string, reason: string | undefined): void {
  const now = { at: new Date().toISOString(), commit: about().commit };
  const note =
    reason === undefined
      ? ({ is: 'unmuted', ...now } as const)
      : ({ is: 'muted', ...now, reason } as const);
  const problem = addNote(folder, id, note);
  if (problem !== null) throw new UsageError(`--output-dir: ${problem}`);
}

function listing(known: readonly Known[], folder: string): string {
  if (known.length === 0) return `no known failures in ${folder}\n`;
  const rows = known.map(({ id, first, last, smallest, outcome, muted }) => [
    id,
    muted === null ? (outcome ?? 'fails') : `muted: ${muted}`,
    `${first.at.slice(0, 10)}${atCommit(first.commit)}`,
    `${last.at.slice(0, 10)}${atCommit(last.commit)}`,
    `${counted(smallest.faults, 'fault')}: ${smallest.story === null ? 'not shrunk' : inShort(smallest.story)}`,
  ]);
  const header = ['failure', 'now', 'first seen', 'last seen', 'smallest plan'];
  const [heading, rule, ...lines] = table(header, rows).split('\n');
  const told = lines.flatMap((line, index) => {
    const { id, smallest } = known[index]!;
    const { file, seed, plan } = smallest;
    return [
      line,
      `  ${strictIf(needsStrict(smallest.property), reproduceCommand(file, seed, join(folder, id, plan), null))}`,
    ];
  });
  return `${[heading, rule, ...told].join('\n')}\n`;
}
