/** Runs trials on the workers of a Redis queue. It sends the requests in chunks. */
import { randomUUID } from 'node:crypto';
import { writeAside } from '../files/write-aside.ts';
import { filesOf } from '../results/output.ts';
import { ordealDigest } from '../run/identity.ts';
import { nameToGive } from '../scenarios.ts';
import type { NamedRequest, TrialResponse, TrialRunner } from '../trial/request.ts';
import { TaskFailed, WorkerLost } from '../workers/worker-process.ts';
import type { Engine } from './engine.ts';
import { Exchange } from './exchange.ts';
import { checkReply, chunkVersion, portable } from './messages.ts';
import { Rejections } from './rejections.ts';

const perChunk = 4;
/** Chunks in flight: enough for many machines, and quick to take back. */
const mostChunks = 128;
/** The wait before the warning that there is no worker. Workers may be starting too. */
const noWorkerAfterMs = 5_000;
/** A chunk that a worker has rejected is sent again after this time. */
const retryMs = 500;

interface Pending {
  readonly request: NamedRequest;
  resolve(response: TrialResponse): void;
  reject(error: unknown): void;
}

/** Takes only a NamedRequest. If no worker has the code, `run` rejects with a UsageError. */
export class QueueRunner implements TrialRunner {
  readonly count = perChunk * mostChunks;
  readonly #exchange: Exchange;
  readonly #codeOf: (scenario: string) => string;
  readonly #rejections = new Rejections();
  readonly #pending = new Set<Pending>();
  readonly #unsent: Pending[] = [];
  readonly #warning: NodeJS.Timeout;
  #isOver = false;

  /** `codeOf` returns the digest of a scenario by its name. */
  constructor(engine: Engine, interrupted: AbortSignal, codeOf: (scenario: string) => string) {
    this.#exchange = new Exchange(engine);
    this.#codeOf = codeOf;
    interrupted.addEventListener('abort', () => this.#rejectAll(new WorkerLost('interrupted')));
    this.#warning = setTimeout(async () => {
      if ((await this.#exchange.workerCount()) !== 0) return;
      process.stderr.write(
        `ordeal: no worker is reading the queue ${engine.name}: start ordeal worker --queue with ` +
          'the same version and commit\n',
      );
    }, noWorkerAfterMs);
  }

  readonly run = ((request: NamedRequest) =>
    new Promise<TrialResponse>((resolve, reject) => {
      const pending = { request, resolve, reject };
      this.#pending.add(pending);
      const waiting = this.#unsent.push(pending);
      if (waiting === perChunk) void this.#flush();
      else if (waiting === 1) setTimeout(() => void this.#flush());
    })) as TrialRunner['run'];

  close(): Promise<void> {
    this.#isOver = true;
    clearTimeout(this.#warning);
    return this.#exchange.close();
  }

  async #flush(): Promise<void> {
    const chunk = this.#unsent.splice(0);
    if (chunk.length === 0) return;
    try {
      const responses = await this.#send(chunk.map(({ request }) => request));
      for (const [index, response] of responses.entries())
        chunk[index]!.resolve(saved(chunk[index]!.request, response));
    } catch (error) {
      if (error instanceof TaskFailed) for (const { reject } of chunk) reject(error);
      else this.#rejectAll(error);
    }
    for (const pending of chunk) this.#pending.delete(pending);
  }

  async #send(requests: readonly NamedRequest[]): Promise<readonly TrialResponse[]> {
    const jobs = requests.map((one) => ({
      ...portable(one),
      scenario: nameToGive(one.scenario),
      code: this.#codeOf(one.name),
    }));
    while (!this.#isOver) {
      const chunk = { version: chunkVersion, id: randomUUID(), ordeal: ordealDigest(), jobs };
      const sent = await this.#exchange.send(chunk);
      if (sent.is === 'lost' || this.#isOver) continue;
      if (sent.is === 'failed') throw new TaskFailed(sent.reason);
      const checked = checkReply(chunk, sent.reply);
      if (!('rejected' in checked)) {
        this.#rejections.accepted();
        return checked;
      }
      this.#rejections.add(checked, await this.#exchange.workerCount(), performance.now());
      await new Promise((resolve) => setTimeout(resolve, retryMs));
    }
    throw new WorkerLost('the queue was closed');
  }

  #rejectAll(error: unknown): void {
    this.#isOver = true;
    for (const { reject } of this.#pending) reject(error);
  }
}

/** Saves the plan and the result of a trial that failed on another machine. */
function saved({ scenario, files }: NamedRequest, response: TrialResponse): TrialResponse {
  const { record, failure } = response;
  if (failure === null || !files || files.keeps === 'none') return { ...response, isKept: false };
  const run = { file: nameToGive(scenario), record, plan: failure.plan };
  const unsaved = writeAside(files.folder, filesOf(run));
  return { ...response, unsaved, isKept: unsaved === null };
}
