/**
 * Lets a worker say where it is while a loop blocks its thread. Another thread notices that the
 * heartbeats have stopped, and interrupts the loop through the inspector. No port is opened.
 */
import { runtime } from '../self.ts';

const hook = '__ordealOnStall';
/** 0 while no task runs. */
const beats = new Int32Array(new SharedArrayBuffer(4));

export const stallWatch = {
  data: beats,
  /** A function that the other thread calls twice a second. Only Node can interrupt. */
  source: `(() => {
    const beats = require('node:worker_threads').workerData;
    let [last, misses] = [0, 0];
    return () => {
      const now = Atomics.load(beats, 0);
      [last, misses] = [now, now !== 0 && now === last ? misses + 1 : 0];
      if (${runtime !== 'node'} || misses % 20 !== 10) return;
      try {
        const session = new (require('node:inspector').Session)();
        session.connectToMainThread();
        session.post('Runtime.evaluate', { expression: '${hook}?.()' }, () => session.disconnect());
      } catch {}
    };
  })()`,
};

export const beat = (): void => void Atomics.add(beats, 0, 1);

/** Until the result is called, `onStall` runs on top of a loop that has stopped `beat` for 5 s. */
export function watchStalls(onStall: () => void): () => void {
  Object.defineProperty(globalThis, hook, { value: onStall, configurable: true });
  beat();
  return () => {
    Atomics.store(beats, 0, 0);
    Object.defineProperty(globalThis, hook, { value: undefined });
  };
}
