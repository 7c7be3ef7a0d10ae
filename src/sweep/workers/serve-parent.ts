/** The worker's side: runs the parent's tasks, one at a time, until the parent disconnects. */

import { UsageError } from '../exit.ts';
import { runRequest } from '../trial/run-request.ts';
import { describeScenario } from './described.ts';
import { endWithParent } from './end-with-parent.ts';
import { play } from './play-session.ts';
import type { Heartbeat, Request, Response, Tasks } from './tasks.ts';

export function serveParent(parent: number, discover: Tasks['discover']): void {
  const tasks: Tasks = { describe: describeScenario, trial: runRequest, play, discover };
  endWithParent(parent);
  process.on('message', (request: Request) => {
    serve(tasks, request).then((response) => process.send!(response satisfies Response));
  });
  process.on('disconnect', () => process.exit(0));
  // The parent decides what an interrupt means; it reaches the whole foreground group.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
}

async function serve(tasks: Tasks, { task, input }: Request): Promise<Response> {
  let virtualUs = (): number => -1;
  const heartbeats = setInterval(
    () => process.send!({ virtualUs: virtualUs() } satisfies Heartbeat),
    1000,
  );
  try {
    const result = await tasks[task](input as never, (now) => {
      virtualUs = now;
    });
    return { result };
  } catch (error) {
    if (error instanceof UsageError) return { usage: error.message };
    return { error: (error as Error | null)?.stack ?? String(error) };
  } finally {
    clearInterval(heartbeats);
  }
}
