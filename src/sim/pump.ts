/**
 * The pump runs one step per macrotask, so that all microtasks of a step finish before the next
 * one. Immediates are queued 64 at a time: the event loop's own work is then paid once per 64
 * steps. This is the only file of the simulation that touches the ambient event loop. It also takes
 * in the unhandled rejections that simulated code causes while it pumps, and the exceptions of
 * listeners that the runtime calls on its own, such as those of an EventTarget.
 */
import { realConstructors, useConstructors } from '../base/function-constructors.ts';
import { useStandardFinally } from './standard-finally.ts';

export interface Pumped {
  /** Does one step. False when there is nothing more to do: the pump then stops. */
  step(): boolean;
  /** Whether the latest step must hear of its rejections before the next one. */
  readonly awaitsRejections: boolean;
  /** A rejection or, if it was thrown, an exception nobody handled, of one of the latest steps. */
  onRejection(reason: unknown, wasThrown?: boolean, promise?: unknown): void;
  onRejectionHandled?(promise: unknown): void;
  /** Whether it runs beside real processes, which need real sockets. */
  readonly isRealTime: boolean;
  /** Stops the run with this error. */
  fail(reason: Error): void;
}

const later: (callback: () => void) => unknown = setImmediate;
const ambient = globalThis.process;
const batch = 64;
const rejected = 'unhandledRejection';
const thrown = 'uncaughtException';
/** Bun tells of rejections only when all queued immediates have run. */
const tellsLate = 'Bun' in globalThis;

/** Whether what runs now is a step, or what a step caused. */
let stepping = false;

export function inSimulation(): boolean {
  return stepping;
}

let active = 0;
let latest: Pumped | null = null;

/** What did the latest step; null while nothing is pumped. */
export const latestPumped = (): Pumped | null => latest;

type Listener = (...args: unknown[]) => void;
let outsiders: Listener[] = [];
let outsidersOfThrown: Listener[] = [];

/** Steps until `step` says false; then waits one more turn, in which late rejections are told. */
export function pump(pumped: Pumped): Promise<void> {
  useStandardFinally();
  takeRejections();
  return new Promise((resolve) => {
    let left = 0;
    let running = true;
    /** The rest of the batch is let pass by, so that rejections are told. */
    let passing = false;
    const tick = (): void => {
      left--;
      stepping = running;
      if (running) {
        latest = pumped;
        running = pumped.step();
        if (!running) later(() => later(stop));
        else if (left === 0) refill(batch);
      }
    };
    /** The tick where rejections are told late. */
    const lateTick = (): void => {
      left--;
      stepping = running;
      if (!running) return;
      if (!passing) {
        latest = pumped;
        running = pumped.step();
        passing = pumped.awaitsRejections;
      }
      if (!running) later(() => later(stop));
      else if (left === 0) {
        // What awaited its rejections is likely to be followed by more of its kind.
        const size = passing ? 1 : batch;
        passing = false;
        refill(size);
      }
    };
    const refill = (size: number): void => {
      left = size;
      const next = tellsLate ? lateTick : tick;
      for (let i = 0; i < size; i++) later(next);
      later(leave);
    };
    const stop = (): void => {
      stepping = false;
      giveRejectionsBack();
      resolve();
    };
    refill(batch);
  });
}

/** Runs after the microtasks of a batch's last step, before anything else gets its turn. */
function leave(): void {
  stepping = false;
}

const onRejection = (reason: unknown, promise: unknown): void =>
  latest?.onRejection(reason, false, promise);
const onHandled = (promise: unknown): void => latest?.onRejectionHandled?.(promise);

/** What is thrown between steps is the business of whoever runs the simulation. */
function onThrown(error: unknown, origin: unknown): void {
  if (stepping) latest?.onRejection(error, true);
  else if (outsidersOfThrown.length === 0) throw error;
  else for (const listener of outsidersOfThrown) listener(error, origin);
}

/** While anything pumps, rejections are the simulated code's, not the test runner's. */
function takeRejections(): void {
  if (active++ > 0) return;
  outsiders = ambient.listeners(rejected) as Listener[];
  outsidersOfThrown = ambient.listeners(thrown) as Listener[];
  for (const event of [rejected, thrown]) ambient.removeAllListeners(event);
  ambient.on(rejected, onRejection);
  ambient.on(thrown, onThrown);
  ambient.on('rejectionHandled', onHandled);
}

function giveRejectionsBack(): void {
  if (--active > 0) return;
  useConstructors(realConstructors);
  ambient.off(rejected, onRejection);
  ambient.off(thrown, onThrown);
  ambient.off('rejectionHandled', onHandled);
  for (const listener of outsiders) ambient.on(rejected, listener);
  for (const listener of outsidersOfThrown) ambient.on(thrown, listener);
  [outsiders, outsidersOfThrown] = [[], []];
  latest = null;
}
