/** The side of the queue that has the sweep: hands out chunks, and is told what came of them. */
import { randomUUID } from 'node:crypto';
import { writeAside } from '../files/write-aside.ts';
import { filesOf, runFolder } from '../results/output.ts';
import { ordealDigest } from '../run/identity.ts';
import { nameToGive } from '../scenarios.ts';
import type { Job, JobResult } from '../workers/job.ts';
import { type Sweep, unfinished } from '../workers/sweep.ts';
import { TaskFailed } from '../workers/worker-process.ts';
import type { Engine } from './engine.ts';
import { Exchange } from './exchange.ts';
import { checkReply, chunkVersion } from './messages.ts';
import { Rejections } from './rejections.ts';

const perChunk = 4;
/** So many are handed out before any comes back: enough for many machines, and soon taken back. */
const mostHandedOut = 128;

/** Workers may be starting, too. */
const lonelyAfterMs = 5_000;

/** A chunk that a worker has rejected is handed out again after this time. */
const retryMs = 500;

/**
 * As `runSweep`, with whoever takes from the queue in place of workers here. `codeOf` returns the
 * digest of a scenario by its name. Throws a UsageError if no worker has that code.
 */
export async function handOut(
  engine: Engine,
  sweep: Pick<Sweep, 'jobs' | 'interrupted' | 'stopped' | 'onResult'>,
  codeOf: (scenario: string) => string,
): Promise<void> {
  const { interrupted, stopped, onResult } = sweep;
  const exchange = new Exchange(engine);
  const rejections = new Rejections();
  const jobs = sweep.jobs[Symbol.iterator]();
  let isOver = interrupted.aborted;
  const run = async (own: readonly Job[]): Promise<readonly JobResult[]> => {
    const sent = own.map((job) => ({ ...elsewhere(job), code: codeOf(job.name) }));
    while (!isOver) {
      const chunk = { version: chunkVersion, id: randomUUID(), ordeal: ordealDigest(), jobs: sent };
      const fate = await exchange.send(chunk);
      if (fate.is === 'lost') continue;
      if (fate.is === 'failed')
        return own.map((job) => unfinished(job, new TaskFailed(fate.reason), 0));
      const checked = checkReply(chunk, fate.reply);
      if (!('rejected' in checked)) {
        rejections.accepted();
        return checked;
      }
      rejections.add(checked, await exchange.workerCount(), performance.now());
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
    return [];
  };
  const drive = async (): Promise<void> => {
    while (!isOver && !stopped()) {
      const own = nextOf(jobs);
      if (own.length === 0) return;
      const results = await run(own);
      if (isOver) return;
      for (const [index, result] of results.entries())
        onResult(broughtHome(own[index]!, result), own[index]!);
    }
  };
  const alone = setTimeout(async () => {
    if ((await exchange.workerCount()) !== 0) return;
    process.stderr.write(
      `ordeal: no worker is reading the queue ${engine.name}: start ordeal worker --queue with ` +
        'the same version and commit\n',
    );
  }, lonelyAfterMs);
  try {
    const interruption = new Promise((resolve) => interrupted.addEventListener('abort', resolve));
    await Promise.race([Promise.all(Array.from({ length: mostHandedOut }, drive)), interruption]);
  } finally {
    isOver = true;
    clearTimeout(alone);
    await exchange.close();
  }
}

function nextOf(jobs: Iterator<Job>): Job[] {
  const chunk: Job[] = [];
  while (chunk.length < perChunk) {
    const { value, done } = jobs.next();
    if (done === true) break;
    chunk.push(value);
  }
  return chunk;
}

/** Another machine finds the scenario by its name or by its path in the same checkout. */
const elsewhere = (job: Job): Job => ({
  ...job,
  scenario: nameToGive(job.scenario),
  keeps: 'none',
});

/** What failed elsewhere has plan and result here, too. */
function broughtHome(job: Job, result: JobResult): JobResult {
  const { record, failure } = result;
  if (failure === null || job.keeps === 'none') return { ...result, isKept: false };
  const folder = runFolder(job.outputDirectory, job.name, job.seed);
  const files = filesOf({ file: nameToGive(job.scenario), record, plan: failure.plan });
  const unsaved = writeAside(folder, files);
  return { ...result, unsaved, isKept: unsaved === null };
}
