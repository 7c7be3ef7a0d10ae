/** The real servers of this process. They are kept between trials, and end with the process. */

import {
  MessageChannel,
  type MessagePort,
  receiveMessageOnPort,
  Worker,
} from 'node:worker_threads';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import {
  type RealServer,
  ServerError,
  type ServerProgram,
  type ServerRunner,
} from '../../services/context/real-server.ts';
import { findProgram, whyMissing } from './find-program.ts';
import type { Operations } from './thread.ts';

/** Taken before a guard replaces it with a slower one. */
const { wait } = Atomics;
const flag = new Int32Array(new SharedArrayBuffer(4));
const threadWaitMs = 180_000;
const free: { readonly path: string; readonly directory: string; uses: number }[] = [];
let port: MessagePort | undefined;

function prepare(): void {
  if (port !== undefined) return;
  const { port1, port2 } = new MessageChannel();
  // A thread of Node loads no TypeScript.
  const source =
    'Deno' in globalThis || 'Bun' in globalThis
      ? './thread.ts'
      : '../../../dist/src/processes/lock-step/thread.js';
  const file = new URL(import.meta.url.endsWith('.js') ? './thread.js' : source, import.meta.url);
  const workerData = { port: port2, flag };
  new Worker(file, { workerData, transferList: [port2], execArgv: [] }).unref();
  port = port1;
}

function call<Name extends keyof Operations>(
  name: Name,
  ...values: Parameters<Operations[Name]>
): Awaited<ReturnType<Operations[Name]>> {
  Atomics.store(flag, 0, 0);
  // A Buffer would take its whole pool along.
  port!.postMessage([
    name,
    ...values.map((one) => (one instanceof Uint8Array ? new Uint8Array(one) : one)),
  ]);
  // The notification of the previous call can arrive late.
  while (Atomics.load(flag, 0) === 0)
    if (wait(flag, 0, 0, threadWaitMs) === 'timed-out')
      throw new ServerError('the thread that runs the server does not respond');
  const { result, error } = receiveMessageOnPort(port!)!.message;
  if (error !== undefined) throw new ServerError(error);
  return result;
}

function acquire(program: ServerProgram): RealServer {
  const path = findProgram(program);
  if (path === null) throw new InvalidInputError(whyMissing(program));
  const at = free.findIndex((one) => one.path === path);
  const server =
    at < 0
      ? { path, directory: call('start', program.launch(path, call('version', path))), uses: 0 }
      : free.splice(at, 1)[0]!;
  const { directory } = server;
  // After a call that threw or a response that never came, the server's state is unknown.
  let isSound = true;
  let isDiscarded = false;
  const checked = <T>(act: () => T): T => {
    isSound = false;
    const result = act();
    isSound = true;
    return result;
  };
  return {
    directory,
    uses: ++server.uses,
    connect: () => checked(() => call('connect', directory)),
    exchange(socket, bytes, waitMs) {
      const received = checked(() => call('exchange', socket, bytes, waitMs));
      isSound = received.length > 0;
      return received;
    },
    close: (socket) => call('close', socket),
    discard() {
      isDiscarded = true;
    },
    release() {
      isSound &&= !isDiscarded;
      call(isSound ? 'closeAll' : 'stop', directory);
      if (isSound) free.push(server);
    },
  };
}

export const realServers: ServerRunner = { prepare, acquire };
