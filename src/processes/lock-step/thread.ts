/**
 * The thread that starts real servers and holds their sockets, while the trial's thread waits for
 * it. A server listens only on a Unix socket in its own directory, so no other can be reached.
 */

import { spawnSync } from 'node:child_process';
import { statfsSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type MessagePort, workerData } from 'node:worker_threads';
import type { ServerLaunch } from '../../services/context/real-server.ts';
import { withoutPrivileges } from '../capabilities.ts';
import { ProcessGroup } from '../process-group.ts';
import { Workspace } from '../workspace.ts';

interface Link {
  readonly socket: Socket;
  readonly directory: string;
  readonly chunks: Buffer[];
  isClosed: boolean;
  wake?: (() => void) | undefined;
}

const { port, flag } = workerData as { port: MessagePort; flag: Int32Array };
const startsWithinMs = 120_000;
/** A server allocates its logs in large pieces, and may free one when it fails. */
const [roomToRunMiB, roomToStartMiB] = [8, 128];
const servers = new Map<string, { workspace: Workspace; output: string[] }>();
const links = new Map<number, Link>();
let sockets = 0;

const whyEnded = (directory: string): string =>
  whyFull(directory, roomToStartMiB) ??
  `Its last output: ${servers.get(directory)!.output.join(' | ').slice(-600)}`;

/** On a full disk, a server hangs, aborts, or fails the requests of a correct service. */
function whyFull(directory: string, neededMiB: number): string | null {
  const { bavail, bsize, blocks } = statfsSync(directory);
  const freeMiB = Math.floor((bavail * bsize) / 2 ** 20);
  if (freeMiB >= neededMiB || blocks === 0) return null;
  return `The disk of ${directory} is full (${freeMiB} MiB free): make room, or set TMPDIR`;
}

const open = (directory: string): Promise<Socket> =>
  new Promise((resolve, reject) => {
    const socket: Socket = connect(join(directory, 'socket'), () => resolve(socket));
    socket.on('error', reject);
  });

const operations = {
  version(path: string): string {
    const { stdout, stderr, error, status } = spawnSync(path, ['--version'], { encoding: 'utf8' });
    if (status !== 0) throw new Error(`${path} --version failed: ${error?.message ?? stderr}`);
    return stdout;
  },

  async start({ prepare, words }: ServerLaunch): Promise<string> {
    const prefix = withoutPrivileges();
    const workspace = new Workspace(tmpdir());
    const directory = workspace.folder('server');
    const output: string[] = [];
    servers.set(directory, { workspace, output });
    const run = (given: readonly string[]): Promise<number> => {
      const filled = given.map((word) => word.replaceAll('{{dir}}', directory));
      const env = { PATH: process.env.PATH ?? '', HOME: directory, TMPDIR: directory };
      const onLine = (line: string): unknown => output.push(line) > 5 && output.shift();
      return new ProcessGroup({ words: [...prefix, ...filled], env }, directory, workspace, onLine)
        .ended;
    };
    let code: number | null = prepare === undefined ? null : (await run(prepare)) || null;
    if (code === null) run(words).then((ended) => (code = ended));
    for (let ms = 0; code === null && ms < startsWithinMs; ms += 20) {
      const socket = await open(directory).catch(() => sleep(20));
      socket?.destroy();
      if (socket !== undefined) return directory;
    }
    const problem = `${words[0]} did not start. ${whyEnded(directory)}`;
    await operations.stop(directory);
    throw new Error(problem);
  },

  async connect(directory: string): Promise<number> {
    const link: Link = { socket: await open(directory), directory, chunks: [], isClosed: false };
    link.socket.on('data', (chunk: Buffer) => {
      link.chunks.push(chunk);
      link.wake?.();
    });
    link.socket.on('close', () => {
      link.isClosed = true;
      link.wake?.();
    });
    links.set(++sockets, link);
    return sockets;
  },

  async exchange(id: number, bytes: Uint8Array | null, waitMs: number): Promise<Uint8Array> {
    const link = links.get(id)!;
    if (bytes !== null) link.socket.write(bytes);
    if (link.chunks.length === 0 && !link.isClosed && waitMs > 0) {
      const timer = setTimeout(() => link.wake?.(), waitMs);
      await new Promise<void>((resolve) => (link.wake = resolve));
      clearTimeout(timer);
    }
    if (link.chunks.length === 0 && link.isClosed)
      throw new Error(`the server closed a connection. ${whyEnded(link.directory)}`);
    const full = bytes && whyFull(link.directory, roomToRunMiB);
    if (full) throw new Error(full);
    return new Uint8Array(Buffer.concat(link.chunks.splice(0)));
  },

  close(id: number): void {
    links.get(id)?.socket.destroy();
    links.delete(id);
  },

  closeAll(directory: string): void {
    for (const [id, link] of links) if (link.directory === directory) operations.close(id);
  },

  async stop(directory: string): Promise<void> {
    operations.closeAll(directory);
    await servers.get(directory)!.workspace.close();
    servers.delete(directory);
  },
};

export type Operations = typeof operations;

port.on('message', async ([name, ...values]: [keyof Operations, ...unknown[]]) => {
  try {
    port.postMessage({ result: await Reflect.apply(operations[name], null, values) });
  } catch (error) {
    port.postMessage({ error: (error as Error).message });
  }
  Atomics.store(flag, 0, 1);
  Atomics.notify(flag, 0);
});
