/**
 * Worker processes that start before they are needed, so that they load Ordeal while the command
 * does, or while `--watch` waits. A spare has run no task, and so holds none of the user's code.
 */
import { WorkerProcess } from './worker-process.ts';

const spares: WorkerProcess[] = [];

export function startSpares(count: number): void {
  while (spares.length < count) spares.push(new WorkerProcess());
}

/** A spare, or else a new worker. */
export function takeWorker(): WorkerProcess {
  const spare = spares.shift();
  return spare?.isAlive === true ? spare : new WorkerProcess();
}

export function stopSpares(): void {
  for (const spare of spares.splice(0)) spare.kill();
}
