import { takeWorker } from './spare-workers.ts';
import type { Input, Output, TaskName } from './tasks.ts';
import { patienceSeconds, WorkerLost, type WorkerProcess } from './worker-process.ts';

/** All workers or some, for who only asks them. */
export type Crew = Pick<Workers, 'count' | 'ask'>;

/** A number of workers. One that was lost is replaced when it is needed again. */
export class Workers {
  readonly count: number;
  readonly #patience: number;
  readonly #processes = new Map<number, WorkerProcess>();
  #isOver = false;

  /** `atOnce`: how many are surely needed and begin now; others begin when they are first asked. */
  constructor(count: number, { atOnce = count, patience = patienceSeconds } = {}) {
    this.count = count;
    this.#patience = patience;
    for (let index = 0; index < Math.min(count, atOnce); index++) this.#begin(index);
  }

  /** Throws what `WorkerProcess.ask` throws. */
  async ask<Name extends TaskName>(
    index: number,
    task: Name,
    input: Input<Name>,
  ): Promise<Output<Name>> {
    if (this.#isOver) throw new WorkerLost('cancelled before it started');
    const begun = this.#processes.get(index);
    return (begun?.isAlive === true ? begun : this.#begin(index)).ask(task, input, this.#patience);
  }

  only(worker: number): Crew {
    return { count: 1, ask: (_, task, input) => this.ask(worker, task, input) };
  }

  /** Lets them go, each when it is done with what it does. */
  end(): void {
    for (const worker of this.#processes.values()) worker.end();
  }

  /** Ends one at once, with its task. Returns true. */
  cancel(index: number): boolean {
    this.#processes.get(index)?.kill();
    this.#processes.delete(index);
    return true;
  }

  /** Ends them at once, for good. */
  kill(): void {
    this.#isOver = true;
    for (const worker of this.#processes.values()) worker.kill();
  }

  #begin(index: number): WorkerProcess {
    const worker = takeWorker();
    this.#processes.set(index, worker);
    return worker;
  }
}

/** Calls `act` for each item in order, on whichever worker is free. */
export async function share<T>(
  { count }: Crew,
  items: readonly T[],
  act: (item: T, worker: number) => Promise<void>,
): Promise<void> {
  const left = items.values();
  const drive = async (worker: number): Promise<void> => {
    for (const item of left) await act(item, worker);
  };
  await Promise.all(Array.from({ length: count }, (_, worker) => drive(worker)));
}
