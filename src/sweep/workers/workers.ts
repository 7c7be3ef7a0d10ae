/** A pool of worker processes. Each runs one task at a time, and further tasks wait. */

import type { TrialRequest, TrialRunner } from '../trial/request.ts';
import { SlowTrials } from './slow-trials.ts';
import { takeWorker } from './spare-workers.ts';
import type { Input, Output, Report, TaskName } from './tasks.ts';
import { WorkerLost, type WorkerProcess } from './worker-process.ts';

interface PoolOptions {
  readonly atOnce?: number;
  readonly stallSeconds?: number;
  readonly strict?: boolean | undefined;
  /** Takes the workers at the end, which would otherwise exit. */
  readonly keep?: ((worker: WorkerProcess) => void) | undefined;
  /** Whether slow trials print their progress and their verdicts. */
  readonly showsProgress?: boolean;
}

export class Workers implements TrialRunner {
  readonly count: number;
  /** Makes every trial strict, also those of a shrink or of `--verify`. */
  isStrict: boolean;
  readonly slow: SlowTrials | null;
  /** The violations that trials had found when they ended without a result, in words. */
  readonly unreported: string[] = [];
  readonly #stallSeconds: number;
  readonly #keep: PoolOptions['keep'];
  #processes: WorkerProcess[];
  readonly #busy = new Set<WorkerProcess>();
  readonly #waiting: (() => void)[] = [];
  #running = 0;
  #isClosed = false;

  /**
   * `atOnce` workers start now, and the others when they are needed. A worker is killed if its
   * virtual time does not advance for `stallSeconds` of wall time.
   */
  constructor(
    count: number,
    { atOnce = count, stallSeconds = 30, strict = false, keep, showsProgress }: PoolOptions = {},
  ) {
    this.slow = showsProgress ? new SlowTrials() : null;
    this.#keep = keep;
    this.isStrict = strict;
    this.count = count;
    this.#stallSeconds = stallSeconds;
    this.#processes = Array.from({ length: Math.min(count, atOnce) }, takeWorker);
  }

  /** Whether they run a round of `--watch`. */
  get isWatching(): boolean {
    return this.#keep !== undefined;
  }

  readonly run = ((request) => this.request('trial', request)) as TrialRunner['run'];

  /** Throws what `WorkerProcess.request` throws. */
  async request<Name extends TaskName>(
    task: Name,
    input: Input<Name>,
    onProgress?: Report,
  ): Promise<Output<Name>> {
    if (this.#running < this.count) this.#running++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await this.#send(task, input, onProgress);
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#running--;
      else next();
    }
  }

  /** For trials that mostly wait: the pool grows to as many trials as the caller runs at once. */
  growingTo(count: number): TrialRunner {
    return { count, run: ((request) => this.#send('trial', request)) as TrialRunner['run'] };
  }

  /** Kills the workers that have a task. Later tasks get new ones. */
  cancel(): void {
    for (const worker of this.#busy) worker.kill();
  }

  /** Each worker exits when it is idle. */
  end(): void {
    this.#close('end');
  }

  kill(): void {
    this.#close('kill');
  }

  #close(how: 'end' | 'kill'): void {
    this.#isClosed = true;
    // A kept worker may soon belong to another pool.
    for (const worker of this.#keep ? this.#processes.splice(0) : this.#processes) {
      worker[this.#keep ? 'cancel' : how]();
      this.#keep?.(worker);
    }
  }

  /** Prefers the oldest idle worker, whose code the JIT has optimized most. */
  async #send<Name extends TaskName>(
    task: Name,
    input: Input<Name>,
    onProgress?: Report,
  ): Promise<Output<Name>> {
    if (this.#isClosed) throw new WorkerLost('cancelled before it started');
    this.#processes = this.#processes.filter(({ isAlive }) => isAlive);
    const worker = this.#processes.find((one) => !this.#busy.has(one)) ?? takeWorker();
    if (!this.#processes.includes(worker)) this.#processes.push(worker);
    this.#busy.add(worker);
    const shown = this.slow?.begin((input as Partial<TrialRequest>).seed);
    try {
      const isStrict = this.isStrict && task === 'trial';
      return await worker.request(
        task,
        isStrict ? ({ ...(input as object), strict: true } as Input<Name>) : input,
        this.#stallSeconds,
        (heartbeat) => {
          shown?.hear(heartbeat);
          if (heartbeat.progress !== undefined) onProgress?.(heartbeat.progress);
        },
      );
    } catch (error) {
      if (shown?.verdict) {
        (error as Error).message += ` (it had found that ${shown.verdict})`;
        this.unreported.push(shown.verdict);
      }
      throw error;
    } finally {
      shown?.end();
      this.#busy.delete(worker);
    }
  }
}
