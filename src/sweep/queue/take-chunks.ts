/** The side of the queue that runs trials, until it is interrupted. */
import { hostname } from 'node:os';
import type { Job as QueuedJob } from 'bullmq';
import { UsageError } from '../exit.ts';
import { ordealDigest } from '../run/identity.ts';
import { inconclusiveResponse } from '../trial/inconclusive.ts';
import type { NamedRequest, TrialResponse } from '../trial/request.ts';
import { describe } from '../workers/describe.ts';
import { Workers } from '../workers/workers.ts';
import { type Engine, lostAfterMs, troubleTeller } from './engine.ts';
import { type Chunk, chunkVersion, portable, type Reply } from './messages.ts';

/** A chunk that has cost so many workers their lives is told as failed. */
const mostLost = 3;

export async function takeChunks(
  { bullmq, connection, name }: Engine,
  count: number,
  interrupted: AbortSignal,
  onReply: (reply: Reply) => void,
): Promise<void> {
  // Computed now: files that change later do not change the code that is running.
  const ordeal = ordealDigest();
  const slots = Array.from({ length: count }, () => new Slot(interrupted));
  const free = [...slots];
  const take = async ({ data }: QueuedJob<Chunk>): Promise<Reply> => {
    const slot = free.pop()!;
    const reply = await runChunk(data, ordeal, slot).finally(() => free.push(slot));
    // Trials that the interruption has killed are no results. The chunk is handed out again.
    if (interrupted.aborted) return new Promise(() => {});
    onReply(reply);
    return reply;
  };
  const taker = new bullmq.Worker<Chunk, Reply>(name, take, {
    connection,
    concurrency: count,
    lockDuration: lostAfterMs,
    stalledInterval: lostAfterMs / 2,
    maxStalledCount: mostLost,
  });
  taker.on('error', troubleTeller());
  if (!interrupted.aborted)
    await new Promise((resolve) => interrupted.addEventListener('abort', resolve));
  for (const slot of slots) slot.kill();
  await taker.close(true);
}

async function runChunk(chunk: Chunk, ordeal: string, slot: Slot): Promise<Reply> {
  const worker = `${hostname()}:${process.pid}`;
  // A sweep of an earlier release cannot read a rejection, but it reports a failed job.
  if (chunk.version === undefined) throw new Error(`worker ${worker} has a later Ordeal`);
  if (chunk.version !== chunkVersion || chunk.ordeal !== ordeal)
    return { worker, rejected: 'it has a different build of Ordeal' };
  const results = [];
  for (const { code, ...job } of chunk.jobs) {
    const rejected = await slot.load(job.scenario, code);
    if (rejected !== null) return { worker, rejected };
    results.push({ ...(await slot.run(job)), code });
  }
  return { id: chunk.id, ordeal, results };
}

/** A worker process is restarted at most this often to look for updated files. */
const reloadMs = 5_000;

/** One worker process. It keeps the code that it has loaded, so newer code needs a new process. */
class Slot {
  readonly #interrupted: AbortSignal;
  #workers = new Workers(1);
  #reloadedMs = -Infinity;

  constructor(interrupted: AbortSignal) {
    this.#interrupted = interrupted;
  }

  /** Returns why the process does not have this code; null if it does. */
  async load(scenario: string, code: string): Promise<string | null> {
    const problem = await this.#compare(scenario, code);
    const isRecent = performance.now() - this.#reloadedMs < reloadMs;
    if (problem === null || isRecent || this.#interrupted.aborted) return problem;
    this.kill();
    this.#workers = new Workers(1);
    const again = await this.#compare(scenario, code);
    this.#reloadedMs = performance.now();
    return again;
  }

  /** Writes no file, whatever the job asks for. */
  async run(job: NamedRequest): Promise<TrialResponse> {
    const begun = performance.now();
    try {
      return await this.#workers.run(portable(job));
    } catch (error) {
      return inconclusiveResponse(job, error, performance.now() - begun);
    }
  }

  kill(): void {
    this.#workers.kill();
  }

  async #compare(scenario: string, code: string): Promise<string | null> {
    try {
      if ((await describe(this.#workers, scenario)).code === code) return null;
      return `its ${scenario} is different, or one of its imports, services or packages is`;
    } catch (error) {
      if (error instanceof UsageError) return error.message;
      throw error;
    }
  }
}
