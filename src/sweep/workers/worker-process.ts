/**
 * The parent's side of one worker process. The parent loads no user module and runs no trial, so it
 * can always handle signals and kill a worker that hangs.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { UsageError } from '../exit.ts';
import { entryFile, workerFlag } from '../self.ts';
import { engineFlags } from './engine-flags.ts';
import { Idleness } from './idleness.ts';
import { sendSignal } from './send-signal.ts';
import type { Heartbeat, Input, Output, Response, TaskName } from './tasks.ts';

/** The worker's process ended before its task did. */
export class WorkerLost extends Error {
  override readonly name = 'WorkerLost';
}

/** The worker was ended because virtual time stood still. */
export class WorkerStalled extends Error {
  override readonly name = 'WorkerStalled';
  /** Where it stood; −1 before a trial began. */
  readonly virtualUs: number;
  /** The last heartbeat, if the worker sent it from within a loop that blocked it. */
  readonly blocked: Heartbeat | undefined;

  constructor(virtualUs: number, seconds: number, blocked?: Heartbeat) {
    super(`no virtual progress for ${seconds} s of wall time`);
    this.virtualUs = virtualUs;
    this.blocked = blocked;
  }
}

/** An exception of a task, with its stack in the worker. */
export class TaskFailed extends Error {
  override readonly name = 'TaskFailed';

  constructor(stack: string) {
    super(stack.split('\n', 1)[0]);
    this.stack = stack;
  }
}

export class WorkerProcess {
  readonly #child: ChildProcess;
  #ended: string | null = null;
  #requests = 0;
  /** Rejects the request that is under way. */
  #abandon: (() => void) | null = null;

  constructor() {
    // A scenario's output goes to standard error, because standard output has the results.
    this.#child = fork(entryFile, [workerFlag, String(process.pid)], {
      ...engineFlags(),
      stdio: ['ignore', 2, 2, 'ipc'],
    });
    this.#child.once('exit', (code, signal) => {
      this.#ended = signal ?? `code ${code}`;
    });
    this.#child.once('error', (error) => {
      this.#ended ??= error.message;
    });
  }

  get isAlive(): boolean {
    return this.#ended === null;
  }

  /** Throws a UsageError or TaskFailed. After a WorkerLost or WorkerStalled, it has exited. */
  request<Name extends TaskName>(
    task: Name,
    input: Input<Name>,
    stallSeconds: number,
    onHeartbeat?: (heartbeat: Heartbeat) => void,
  ): Promise<Output<Name>> {
    const [child, id] = [this.#child, ++this.#requests];
    return new Promise((resolve, reject) => {
      let [virtualUs, hasNoLimit] = [-1, false];
      let blocked: Heartbeat | undefined;
      const idle = new Idleness(child.pid ?? 0);
      const settle = (how: () => void): void => {
        this.#abandon = null;
        clearInterval(seconds);
        for (const [event, listener] of Object.entries(listeners)) child.off(event, listener);
        how();
      };
      const lose = (how: string): void =>
        settle(() =>
          reject(new WorkerLost(`the worker process exited (${how}) before it finished`)),
        );
      // Seconds are counted, not measured, so a suspended computer causes no stall.
      const seconds = setInterval(() => {
        idle.passSecond();
        if (hasNoLimit) idle.heard(true);
        if (idle.seconds < stallSeconds) return;
        this.kill();
        settle(() => reject(new WorkerStalled(virtualUs, stallSeconds, blocked)));
      }, 1000);
      const listeners = {
        exit: (code: number | null, signal: string | null) => lose(signal ?? `code ${code}`),
        error: (error: Error) => lose(error.message),
        message(message: (Response & { readonly id: number }) | Heartbeat) {
          if ('virtualUs' in message) {
            idle.heard(message.virtualUs !== virtualUs);
            virtualUs = message.virtualUs;
            blocked = message.blockedAt === undefined ? undefined : message;
            if (!blocked) hasNoLimit = (message.opensImages ?? message.fillsCache) === true;
            onHeartbeat?.(message);
          } else if (message.id === id)
            settle(() => settleBy(message, resolve as (result: unknown) => void, reject));
        },
      };
      for (const [event, listener] of Object.entries(listeners)) child.on(event, listener);
      this.#abandon = () => settle(() => reject(new WorkerLost('the task was cancelled')));
      if (this.#ended !== null) lose(this.#ended);
      else child.send({ id, task, input });
    });
  }

  /** Ends its task, which rejects with a WorkerLost. The worker lives on. */
  cancel(): void {
    if (this.#abandon !== null && this.#child.connected) this.#child.send('cancel');
    this.#abandon?.();
  }

  /** The worker exits when it is idle. */
  end(): void {
    if (this.#child.connected) this.#child.disconnect();
  }

  kill(): void {
    this.#ended ??= 'SIGKILL';
    sendSignal(this.#child, 'SIGKILL');
  }
}

function settleBy(
  response: Response,
  resolve: (result: unknown) => void,
  reject: (error: Error) => void,
): void {
  if ('result' in response) resolve(response.result);
  else
    reject('usage' in response ? new UsageError(response.usage) : new TaskFailed(response.error));
}
