/** `ordeal audit`: which guarantees a Kafka configuration keeps under which faults. */
import { join } from 'node:path';
import { runAudit } from '../../audit/audit.ts';
import { parseSets, readInput } from '../../audit/files/read.ts';
import { auditFolder, saveFiles } from '../../audit/replay-files.ts';
import { auditPage } from '../../audit/report/page.ts';
import { auditText, stepLine } from '../../audit/report/terminal.ts';
import { Runner } from '../../audit/runner.ts';
import { exitCodeOf, type SelectionFlags, selectionOf } from '../../audit/selection.ts';
import { rejectUnread } from '../../audit/settings/unread.ts';
import { counted } from '../../report/format.ts';
import { UsageError } from '../../sweep/exit.ts';
import { parseCount } from '../../sweep/seeds.ts';
import { withWorkers, workersOf } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';

export interface AuditFlags extends SelectionFlags {
  readonly set?: readonly string[];
  readonly topic?: string;
  readonly rounds: string;
  readonly shrink: boolean;
  readonly json?: boolean;
  readonly workers?: string;
  readonly outputDir?: string;
}

const mostRounds = 100;

export async function audit(files: readonly string[], flags: AuditFlags): Promise<number> {
  if (files.length === 0 && flags.set === undefined)
    throw new UsageError(
      'audit: give configuration files or --set, as in: ordeal audit server.properties',
    );
  const rounds = parseCount(flags.rounds, '--rounds');
  if (rounds > mostRounds) throw new UsageError(`--rounds: use at most ${mostRounds}`);
  const outputDirectory = flags.outputDir ?? null;
  const inputs = [...files.map(readInput), parseSets(flags.set ?? [])];
  const { topic, shrink: shrinks } = flags;
  const options = { ...selectionOf(flags), inputs, topic, rounds, shrinks, outputDirectory };
  rejectUnread(inputs);
  const folder = auditFolder(outputDirectory);
  saveFiles(folder, {});
  const workers = new Workers(workersOf(flags.workers), { atOnce: 0 });
  return withWorkers([workers], async () => {
    const runner = new Runner(workers, (count) => showProgress(counted(count, 'trial')));
    const steps = flags.json === true ? process.stderr : process.stdout;
    const result = await runAudit(runner, {
      ...options,
      onStep(step) {
        showProgress('');
        steps.write(stepLine(step));
      },
    });
    showProgress('');
    const json = `${JSON.stringify(result, null, 2)}\n`;
    saveFiles(folder, { 'audit.json': json, 'audit.html': auditPage(result) });
    const text = `\n${auditText(result)}report: ${join(folder, 'audit.html')}\n`;
    process.stdout.write(flags.json === true ? json : text);
    return exitCodeOf(result);
  }).finally(() => workers.kill());
}

function showProgress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
}
