/** The sweep's connection to the queue. It sends one chunk and finds out what became of it. */
import type { Queue, QueueEvents } from 'bullmq';
import { type Engine, troubleTeller } from './engine.ts';
import type { Chunk } from './messages.ts';

export type Fate =
  | { readonly is: 'completed'; readonly reply: unknown }
  | { readonly is: 'failed'; readonly reason: string }
  | { readonly is: 'lost' };

/** Events only shorten the wait. A Redis that restarts loses them, so the state is also polled. */
const pollMs = 1_000;
/** What a killed sweep leaves behind is removed after this time. */
const keep = { age: 3_600 };

export class Exchange {
  readonly #queue: Queue;
  readonly #events: QueueEvents;
  readonly #onError = troubleTeller();
  /** By the id of each chunk that is under way, what ends the wait for it. */
  readonly #waiting = new Map<string, () => void>();
  #isClosed = false;

  constructor({ bullmq, connection, name }: Engine) {
    this.#queue = new bullmq.Queue(name, { connection });
    this.#events = new bullmq.QueueEvents(name, { connection });
    const onError = (error: Error): void => void (this.#isClosed || this.#onError(error));
    const wake = ({ jobId }: { jobId: string }): void => this.#waiting.get(jobId)?.();
    this.#queue.on('error', onError);
    this.#events.on('error', onError).on('completed', wake).on('failed', wake);
  }

  /** Null if Redis does not say. */
  workerCount(): Promise<number | null> {
    return this.#queue.getWorkersCount().catch(() => null);
  }

  async send(chunk: Chunk): Promise<Fate> {
    const { id } = chunk;
    let woken = this.#wait(id);
    try {
      await this.#queue.add('chunk', chunk, {
        jobId: id,
        removeOnComplete: keep,
        removeOnFail: keep,
      });
      for (;;) {
        await woken;
        if (this.#isClosed) return { is: 'lost' };
        woken = this.#wait(id);
        const state = await this.#queue.getJobState(id);
        if (state === 'unknown') return { is: 'lost' };
        if (state !== 'completed' && state !== 'failed') continue;
        const job = await this.#queue.getJob(id);
        if (job === undefined) return { is: 'lost' };
        await this.#queue.remove(id);
        if (state === 'failed') return { is: state, reason: job.failedReason };
        return { is: state, reply: job.returnvalue };
      }
    } catch (error) {
      // Redis rejects commands while it loads its data or is out of memory.
      if (!this.#isClosed) this.#onError(error as Error);
      await woken;
      return { is: 'lost' };
    } finally {
      this.#waiting.delete(id);
    }
  }

  /** Takes back what no worker has started. It does not wait long for a Redis that is down. */
  async close(): Promise<void> {
    this.#isClosed = true;
    const closing = Promise.allSettled(
      [...this.#waiting.keys()].map((id) => this.#queue.remove(id)),
    ).then(() => Promise.allSettled([this.#events.close(), this.#queue.close()]));
    await Promise.race([closing, new Promise((resolve) => setTimeout(resolve, 3_000).unref())]);
  }

  #wait(id: string): Promise<void> {
    return new Promise((resolve) => {
      setTimeout(resolve, pollMs);
      this.#waiting.set(id, resolve);
    });
  }
}
