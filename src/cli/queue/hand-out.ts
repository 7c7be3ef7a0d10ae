/** The side of the queue that has the sweep: hands out chunks, and is told what came of them. */
import type { Job as QueuedJob } from 'bullmq';
import type { Job, JobResult } from '../job.ts';
import { filesOf, runFolder } from '../output.ts';
import { nameToGive } from '../scenarios.ts';
import { type Sweep, unfinished } from '../work/sweep.ts';
import { TaskFailed } from '../work/worker-process.ts';
import { writeAside } from '../write-aside.ts';
import { type Chunk, type ChunkResults, type Engine, troubleTeller } from './engine.ts';

type Events = Parameters<QueuedJob['waitUntilFinished']>[0];

const perChunk = 4;
/** So many are handed out before any comes back: enough for many machines, and soon taken back. */
const mostHandedOut = 128;

/** Workers may be starting, too. */
const lonelyAfterMs = 5_000;

/** As `runSweep`, with whoever takes from the queue in place of workers here. */
export async function handOut(
  { bullmq, connection, name }: Engine,
  sweep: Pick<Sweep, 'jobs' | 'interrupted' | 'stopped' | 'onResult'>,
): Promise<void> {
  const { interrupted, stopped, onResult } = sweep;
  const queue = new bullmq.Queue<Chunk, ChunkResults>(name, { connection });
  // BullMQ's own types do not fit each other under exactOptionalPropertyTypes.
  const events = new bullmq.QueueEvents(name, { connection }) as unknown as Events;
  const onError = troubleTeller();
  queue.on('error', onError);
  events.on('error', onError);
  const handedOut = new Set<QueuedJob<Chunk, ChunkResults>>();
  const jobs = sweep.jobs[Symbol.iterator]();
  const interruption = new Promise<null>((resolve) => {
    interrupted.addEventListener('abort', () => resolve(null));
  });
  const drive = async (): Promise<void> => {
    while (!interrupted.aborted && !stopped()) {
      const chunk = nextOf(jobs);
      if (chunk.length === 0) return;
      const options = { removeOnComplete: { age: 60 }, removeOnFail: { age: 60 } };
      const queued = await queue.add('chunk', { jobs: chunk.map(elsewhere) }, options);
      handedOut.add(queued);
      const results = await Promise.race([cameOf(queued, events, chunk), interruption]);
      if (results === null) return;
      handedOut.delete(queued);
      for (const [index, result] of results.entries()) onResult(broughtHome(chunk[index]!, result));
    }
  };
  const alone = setTimeout(async () => {
    if ((await queue.getWorkersCount().catch(() => 1)) > 0) return;
    process.stderr.write(
      `ordeal: no worker is reading the queue ${name}: start ordeal worker --queue with the ` +
        'same version and commit\n',
    );
  }, lonelyAfterMs);
  try {
    await events.waitUntilReady();
    await Promise.all(Array.from({ length: mostHandedOut }, drive));
  } finally {
    clearTimeout(alone);
    // What nobody has taken yet is taken back; the rest ends without us.
    await Promise.all([...handedOut].map((queued) => queued.remove().catch(() => {})));
    await events.close();
    await queue.close();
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
  if (failure === null || job.keeps === 'none') return result;
  const folder = runFolder(job.outputDirectory, job.name, job.seed);
  const files = filesOf({ file: nameToGive(job.scenario), record, plan: failure.plan });
  const unsaved = writeAside(folder, files);
  return { ...result, unsaved, isKept: unsaved === null };
}

async function cameOf(
  queued: QueuedJob<Chunk, ChunkResults>,
  events: Events,
  chunk: readonly Job[],
): Promise<readonly JobResult[]> {
  try {
    return await queued.waitUntilFinished(events);
  } catch (error) {
    return chunk.map((job) => unfinished(job, new TaskFailed((error as Error).message), 0));
  }
}
