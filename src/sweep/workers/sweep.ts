/**
 * Hands jobs to workers. Whatever becomes of a trial, its seed has a result: one that threw, whose
 * process was lost or that made no progress is told as inconclusive, and the sweep goes on. Results
 * come in the order in which they are ready.
 */

import { rmSync } from 'node:fs';
import { atSecond } from '../../report/format.ts';
import { UsageError } from '../exit.ts';
import type { Job, JobResult } from './job.ts';
import { TaskFailed, WorkerLost, WorkerStalled } from './worker-process.ts';
import type { Crew, Workers } from './workers.ts';

export interface Sweep {
  readonly jobs: Iterable<Job>;
  readonly workers: Crew;
  /** Processes of their own for the second runs of `--verify`; null where nothing is repeated. */
  readonly repeaters: Workers | null;
  /** Ends the sweep at once, without the jobs under way. */
  readonly interrupted: AbortSignal;
  onResult(result: JobResult, job: Job): void;
  /** Asked before each job: true ends the sweep with the jobs already under way. */
  stopped(): boolean;
  /** Asked for each busy worker after a result: true if it has ended that worker's job. */
  cancel?(worker: number): boolean;
  /** Awaited before each job, with the number of jobs under way. */
  admit?(running: () => number): Promise<void>;
}

/** Throws a UsageError of a job, after the jobs already under way. */
export async function runSweep(sweep: Sweep): Promise<void> {
  const queue = sweep.jobs[Symbol.iterator]();
  let refused: UsageError | null = null;
  const busy = new Set<number>();
  const isOver = (): boolean => refused !== null || sweep.interrupted.aborted || sweep.stopped();
  const drive = async (index: number): Promise<void> => {
    for (;;) {
      if (isOver()) return;
      const { value: job, done } = queue.next();
      if (done === true) return;
      if (sweep.admit) await sweep.admit(() => (isOver() ? 0 : busy.size));
      if (isOver()) return;
      try {
        busy.add(index);
        const result = await runOne(sweep, index, job);
        if (!busy.delete(index) || sweep.interrupted.aborted) return;
        sweep.onResult(result, job);
        for (const other of busy) if (sweep.cancel?.(other)) busy.delete(other);
      } catch (error) {
        if (!(error instanceof UsageError)) throw error;
        refused = error;
      }
    }
  };
  await Promise.all(Array.from({ length: sweep.workers.count }, (_, index) => drive(index)));
  if (refused !== null) throw refused;
}

async function runOne({ workers, repeaters }: Sweep, index: number, job: Job): Promise<JobResult> {
  const begun = performance.now();
  const { digestsFile, scenario } = job;
  try {
    const result = await workers.ask(index, 'run', job);
    if (digestsFile === null || repeaters === null) return result;
    const first = result.record;
    const repetition = { scenario, first, digestsFile, plan: null, bug: null };
    return { ...result, difference: await repeaters.ask(index, 'repeat', repetition) };
  } catch (error) {
    return unfinished(job, error, performance.now() - begun);
  } finally {
    if (digestsFile !== null) rmSync(digestsFile, { force: true });
  }
}

/** What is told of a trial that did not come to its end. Throws what is no such thing. */
export function unfinished(
  { name, seed }: { readonly name: string; readonly seed: string },
  error: unknown,
  wallMs: number,
): JobResult {
  const { reason, internal, virtualUs } = tale(error);
  return {
    record: {
      scenario: name,
      seed,
      verdict: 'inconclusive',
      reason,
      digest: '',
      virtualMs: Math.max(0, Math.floor(virtualUs / 1000)),
      events: 0,
      points: {},
      operations: { produced: 0, acknowledged: 0, consumed: 0 },
      faults: [],
      violations: [],
      expected: null,
      wallMs: Math.round(wallMs),
      strikes: {},
    },
    difference: null,
    reached: null,
    failure: null,
    isKept: false,
    unsaved: null,
    internal,
    thrown: null,
  };
}

interface Tale {
  readonly reason: string;
  /** What is wrong with us, if it is; null where the trial may be to blame. */
  readonly internal: string | null;
  readonly virtualUs: number;
}

function tale(error: unknown): Tale {
  if (error instanceof WorkerStalled) {
    const { message, virtualUs } = error;
    const where = virtualUs < 0 ? 'before the trial began' : `at ${atSecond(virtualUs / 1000)}`;
    return { reason: `${message}, ${where}: the trial was stopped`, internal: null, virtualUs };
  }
  if (error instanceof WorkerLost && /\((SIGABRT|SIGTRAP|code 13[34])\)/.test(error.message)) {
    const reason = `${error.message}. The runtime aborts when its memory is used up: look for a service that allocates without end`;
    return { reason, internal: null, virtualUs: -1 };
  }
  if (error instanceof WorkerLost) {
    return { reason: error.message, internal: error.message, virtualUs: -1 };
  }
  if (error instanceof TaskFailed) {
    const internal = error.stack ?? error.message;
    return { reason: `internal error: ${error.message}`, internal, virtualUs: -1 };
  }
  throw error;
}
