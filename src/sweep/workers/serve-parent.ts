/** The worker's side: does what the parent asks, one task at a time, until the parent goes away. */

import { UsageError } from '../exit.ts';
import { probe } from '../explain/probe.ts';
import { attempt, examine } from '../shrink/attempt.ts';
import { auditJob } from './audit-job.ts';
import { debugTrial } from './debug-trial.ts';
import { describeScenario } from './described.ts';
import { endWithParent } from './end-with-parent.ts';
import { checked, replayJob, runJob, searchJob } from './job.ts';
import { play } from './play-session.ts';
import type { Answer, Beat, Request, Tasks } from './tasks.ts';
import { repeat } from './verify.ts';

const own: Omit<Tasks, 'discover'> = {
  describe: describeScenario,
  run: runJob,
  replay: replayJob,
  search: searchJob,
  // A stored plan may name a machine that its scenario no longer has.
  examine: (subject, watch) => checked(subject.scenario, () => examine(subject, watch)),
  attempt,
  probe,
  audit: auditJob,
  play,
  repeat,
  debug: debugTrial,
};

export function serveParent(parent: number, discover: Tasks['discover']): void {
  const tasks = { ...own, discover };
  endWithParent(parent);
  process.on('message', (request: Request) => {
    serve(tasks, request).then((answer) => process.send!(answer satisfies Answer));
  });
  process.on('disconnect', () => process.exit(0));
  // The parent decides what an interrupt means; it reaches the whole foreground group.
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});
}

async function serve(tasks: Tasks, { task, input }: Request): Promise<Answer> {
  let virtualUs = (): number => -1;
  const beats = setInterval(() => process.send!({ virtualUs: virtualUs() } satisfies Beat), 1000);
  try {
    const result = await tasks[task](input as never, (now) => {
      virtualUs = now;
    });
    return { result };
  } catch (error) {
    if (error instanceof UsageError) return { usage: error.message };
    return { error: (error as Error | null)?.stack ?? String(error) };
  } finally {
    clearInterval(beats);
  }
}
