/** `--watch`: runs a command again after each edit, on the workers of its last run where it can. */

import { dirname, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { exitCode, UsageError } from '../exit.ts';
import { interruption } from '../interruption.ts';
import { isOwnCode } from '../self.ts';
import { addSpare, removeSpare, startSpares, stopSpares } from '../workers/spare-workers.ts';
import type { WorkerProcess } from '../workers/worker-process.ts';
import { watchEdits } from './edits.ts';

export interface Round {
  /** When it began, by `performance.now()`. */
  readonly startedMs: number;
  /** Aborted by an edit. */
  readonly outdated?: AbortSignal;
  /** Takes each worker that the round no longer needs. */
  readonly keep?: (worker: WorkerProcess) => void;
}

/** An editor writes several files at once. */
const quietMs = 50;
/**
 * A trial with `hostFiles` writes into the project, and must not cancel itself for ever. So any
 * other file does not cancel a round that such a file in its folder has started.
 */
const sourceName = /\.([cm]?[jt]sx?|py|go|java|jar|sql|ya?ml|toml|properties|proto|avsc)$|\/\.env/;
/** A worker whose task does not stop in this time is replaced. */
const stopsWithinS = 2;

/**
 * Returns the exit code of the last round, after Ctrl-C. `outputs` are the paths that a round writes.
 * An invalid flag or scenario ends only the first round, because an edit may fix a later one.
 */
export async function watching(
  { outputs, workers }: { readonly outputs: readonly string[]; readonly workers: number },
  run: (round: Round) => Promise<number>,
): Promise<number> {
  const [edited, kept] = [new Set<string>(), new Set<WorkerProcess>()];
  let onEdit = (_: string): void => {};
  const stop = await watchEdits(
    process.cwd(),
    outputs.map((one) => resolve(one)),
    (path) => {
      edited.add(path);
      onEdit(path);
    },
  );
  const { signal, release } = interruption();
  const interrupted = new Promise((done) => signal.addEventListener('abort', done));
  try {
    let before: string[] = [];
    for (let startedMs = 0; ; startedMs = performance.now()) {
      const outdated = new AbortController();
      const busy = before.filter((path) => !sourceName.test(path)).map(dirname);
      onEdit = (path) => {
        if (sourceName.test(path) || !busy.includes(dirname(path))) outdated.abort();
      };
      const reused = await reuse(kept, before);
      if (signal.aborted) return exitCode.interrupted;
      const round = run({ startedMs, outdated: outdated.signal, keep: (one) => kept.add(one) });
      const code = await (startedMs === 0 ? round : round.catch(printUsageError));
      // One that this round has not taken would miss the next edit.
      for (const worker of reused) if (removeSpare(worker)) kept.add(worker);
      if (!outdated.signal.aborted && !signal.aborted) {
        // They load Ordeal meanwhile, for an edit after which the kept workers are of no use.
        startSpares(workers);
        process.stderr.write('waiting for changes; press Ctrl-C to stop\n');
        await Promise.race([
          interrupted,
          new Promise((done) => {
            onEdit = done;
          }),
        ]);
      }
      await sleep(quietMs);
      if (signal.aborted) return code;
      before = [...edited];
      edited.clear();
    }
  } finally {
    stop();
    release();
    for (const worker of kept) worker.kill();
  }
}

/** Makes spares of the workers that can run the edited code, the oldest first. Returns all. */
async function reuse(
  kept: Set<WorkerProcess>,
  edited: readonly string[],
): Promise<WorkerProcess[]> {
  if (edited.some(isOwnCode)) stopSpares();
  const all = [...kept].reverse();
  kept.clear();
  const areCurrent = await Promise.all(
    all.map((one) => one.request('refresh', edited, stopsWithinS).catch(() => false)),
  );
  for (const [at, worker] of all.entries())
    if (areCurrent[at]) addSpare(worker);
    else worker.kill();
  return all;
}

function printUsageError(error: unknown): number {
  if (!(error instanceof UsageError)) throw error;
  process.stderr.write(`ordeal: ${error.message}\n`);
  return exitCode.usage;
}
