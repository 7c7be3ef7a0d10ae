/**
 * The loop of every command that runs many trials. A search supplies the requests, and receives the
 * responses in the order in which they are ready.
 */

import { UsageError } from '../exit.ts';
import { inconclusiveResponse } from './inconclusive.ts';
import type { NamedRequest, TrialResponse, TrialRunner } from './request.ts';

export interface Sweep {
  readonly runner: TrialRunner;
  /** It is read lazily, so a request can depend on earlier responses. */
  readonly requests: Iterable<NamedRequest>;
  /** Ends the sweep. The responses of running trials are discarded. */
  readonly interrupted: AbortSignal;
  /** Called before each request. If true, no further trial starts. */
  stopped(): boolean;
  /** `index` is that of the request. */
  onResponse(response: TrialResponse, index: number): void;
  /** Without it, a trial that throws, stalls or loses its worker gets an inconclusive response. */
  onError?(error: Error, index: number): void;
  /** Called after each response. Returns true if it has cancelled the running trials. */
  cancel?(): boolean;
  /** Awaited before each trial. `running` returns the number of running trials. */
  admit?(running: () => number): Promise<void>;
}

/** Without `onError`, it throws the UsageError of a request when the running trials have ended. */
export async function runSweep(sweep: Sweep): Promise<void> {
  const { runner, interrupted } = sweep;
  let rejected: UsageError | null = null;
  let isCancelled = false;
  let running = 0;
  const isDiscarded = (): boolean => isCancelled || interrupted.aborted;
  const isOver = (): boolean => rejected !== null || isDiscarded() || sweep.stopped();
  await share(runner, sweep.requests, isOver, async (request, index) => {
    if (sweep.admit) await sweep.admit(() => (isOver() ? 0 : running));
    if (sweep.admit && isOver()) return;
    const startedMs = performance.now();
    running++;
    const response = await runner.run(request).catch((error: Error) => {
      if (isDiscarded()) return null;
      if (sweep.onError) sweep.onError(error, index);
      else if (error instanceof UsageError) rejected = error;
      else return inconclusiveResponse(request, error, performance.now() - startedMs);
      return null;
    });
    running--;
    if (response === null || isDiscarded()) return;
    sweep.onResponse(response, index);
    isCancelled = sweep.cancel?.() === true;
  });
  if (rejected !== null) throw rejected;
}

/** Calls `act` for the items in order, `count` at once, until they end or `stopped` is true. */
export async function share<T>(
  { count }: Pick<TrialRunner, 'count'>,
  items: Iterable<T>,
  stopped: () => boolean,
  act: (item: T, index: number) => Promise<void>,
): Promise<void> {
  const left = items[Symbol.iterator]();
  let index = 0;
  const loop = async (): Promise<void> => {
    while (!stopped()) {
      const { value, done } = left.next();
      if (done === true) return;
      await act(value, index++);
    }
  };
  await Promise.all(Array.from({ length: count }, loop));
}
