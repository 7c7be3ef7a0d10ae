/** Starts trials in real time, which mostly wait, for as long as the host has room for another. */

import { availableParallelism, cpus, freemem } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

export const mostRealTimeWorkers = (): number => Math.min(8 * availableParallelism(), 32);

/** Long enough for a process to have begun its start-up, which costs the most. */
const measureMs = 6_000;
const mostLoad = 0.6;
const leastFreeBytes = 2 ** 30;

/** `load` is the busy share of all cores while `running` trials ran. */
export const hasRoom = (load: number, running: number, freeBytes: number): boolean =>
  (load * (running + 1)) / running <= mostLoad && freeBytes >= leastFreeBytes;

export class HostLoad {
  #turn: Promise<void> = Promise.resolve();

  /** Resolves when one more trial may start. Callers take turns, each with its own measurement. */
  admit(running: () => number): Promise<void> {
    this.#turn = this.#turn.then(async () => {
      // The previous caller starts its trial first.
      await sleep(0);
      for (let [before, waitedMs] = [times(), 0]; running() > 0; waitedMs += 200) {
        await sleep(200);
        if (waitedMs < measureMs) continue;
        const after = times();
        const load = 1 - (after.idle - before.idle) / (after.all - before.all);
        // macOS counts its file cache as used.
        const freeBytes = process.platform === 'linux' ? freemem() : leastFreeBytes;
        if (hasRoom(load, running(), freeBytes)) return;
        [before, waitedMs] = [after, 0];
      }
    });
    return this.#turn;
  }
}

function times(): { readonly idle: number; readonly all: number } {
  const each = cpus().map((one) => one.times);
  return {
    idle: each.reduce((sum, { idle }) => sum + idle, 0),
    all: each.flatMap(Object.values).reduce((sum, ms) => sum + ms, 0),
  };
}
