/** The worker's side: runs the parent's tasks, one at a time, until the parent disconnects. */

import { entryStarts } from '../../node-runtime/loader/disk-cache.ts';
import { siteOfCaller } from '../../node-runtime/source/stacks.ts';
import { UsageError } from '../exit.ts';
import { runRequest } from '../trial/run-request.ts';
import { refresh } from '../watch/refresh.ts';
import { describeScenario } from './described.ts';
import { endWithParent } from './end-with-parent.ts';
import { play } from './play-session.ts';
import { beat, watchStalls } from './stall-watch.ts';
import type { Heartbeat, Request, Response, Tasks } from './tasks.ts';

export function serveParent(parent: number, ofInit: Pick<Tasks, 'discover' | 'try'>): void {
  let firstMs: number | undefined;
  const tasks: Tasks = {
    ...ofInit,
    describe: (asked) =>
      describeScenario(asked, () =>
        process.send!({ virtualUs: -1, opensImages: true } satisfies Heartbeat),
      ),
    trial: runRequest,
    play,
    refresh: async (edited) => refresh(edited, firstMs!),
  };
  endWithParent(parent);
  let [current, previous] = [new AbortController(), Promise.resolve()];
  process.on('message', (request: Request | 'cancel') => {
    if (request === 'cancel') return current.abort(new Error('the task was cancelled'));
    firstMs ??= Date.now();
    current = new AbortController();
    const { signal } = current;
    previous = previous.then(async () => {
      process.send!({ id: request.id, ...(await serve(tasks, request, signal)) });
    });
  });
  process.on('disconnect', () => process.exit(0));
  // The parent decides what an interrupt means; it reaches the whole foreground group.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
}

async function serve(
  tasks: Tasks,
  { task, input }: Request,
  cancelled: AbortSignal,
): Promise<Response> {
  let state = (): Heartbeat => ({ virtualUs: -1 });
  const heartbeats = setInterval(() => {
    beat();
    process.send!(state());
  }, 1000);
  const stopWatching = watchStalls(() =>
    process.send!({ ...state(), blockedAt: siteOfCaller() } satisfies Heartbeat),
  );
  const onEntry = (): unknown =>
    process.send!({ ...state(), fillsCache: true } satisfies Heartbeat);
  entryStarts.subscribe(onEntry);
  try {
    const result = await tasks[task](
      input as never,
      (now, end, stage) => {
        state = () => ({ virtualUs: now(), stage: stage?.() });
        // The trial may block the next heartbeat for long.
        process.send!(state());
        cancelled.throwIfAborted();
        cancelled.onabort = () => end(cancelled.reason);
      },
      (progress) => process.send!({ ...state(), progress } satisfies Heartbeat),
    );
    return { result };
  } catch (error) {
    if (error instanceof UsageError) return { usage: error.message };
    return { error: (error as Error | null)?.stack ?? String(error) };
  } finally {
    cancelled.onabort = null;
    entryStarts.unsubscribe(onEntry);
    clearInterval(heartbeats);
    stopWatching();
  }
}
