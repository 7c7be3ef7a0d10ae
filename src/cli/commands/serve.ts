/**
 * `ordeal serve`: a real cluster on loopback. The parent starts a process for each node and prints
 * where it is; an interrupt or SIGTERM stops all of them cleanly. With `--node` this process is
 * that node itself, so that one that was killed can be started again by hand.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { join } from 'node:path';
import type { Program, RunningProgram } from '../../host/host.ts';
import { kafkaNode } from '../../kafka/broker/node.ts';
import { afterUpgrade } from '../../live/data/upgrade.ts';
import { brokerPort, host, nodeConfig } from '../../live/layout.ts';
import { LiveCluster } from '../../live/live-cluster.ts';
import { ChildMachine, ordersOfParent } from '../../live/machines/child-process.ts';
import { disturbedNode } from '../../live/node/node.ts';
import { realHost } from '../../real/host.ts';
import { LockedError, lockDirectory } from '../../real/lock.ts';
import { isWindows } from '../../real/windows.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { entryFile } from '../../sweep/self.ts';
import { sendSignal } from '../../sweep/workers/send-signal.ts';
import { checkNotServed, checkPorts, type LocalCluster, localCluster } from '../local-cluster.ts';
import { untilReady } from '../readiness.ts';

export interface ServeFlags {
  readonly brokers: string;
  readonly port: string;
  readonly data: string;
  readonly node?: string;
  readonly logDirs?: string;
  readonly control?: string;
  /** Of a node's process: its parent strikes faults. */
  readonly underControl?: boolean;
}

export async function serve(flags: ServeFlags): Promise<number> {
  const brokers = wholeNumber('--brokers', flags.brokers, 1, 9);
  const port = wholeNumber('--port', flags.port, 1, 65_535 - 2 * brokers);
  const { data, logDirs } = flags;
  const directories = logDirs === undefined ? null : wholeNumber('--log-dirs', logDirs, 1, 8);
  const id = flags.node === undefined ? null : wholeNumber('--node', flags.node, 1, brokers);
  await checkPorts(data, brokers, port);
  await checkNotServed(data, id);
  const cluster = localCluster(data, brokers, port, directories);
  if (id !== null) {
    if (flags.control !== undefined)
      throw new UsageError('--control cannot be combined with --node');
    return serveOne(cluster, id, flags.underControl ?? false);
  }
  if (flags.control === undefined) return serveAll(cluster, flags);
  return serveUnderControl(cluster, flags, wholeNumber('--control', flags.control, 0, 65_535));
}

function wholeNumber(flag: string, text: string, least: number, most: number): number {
  const number = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(number >= least && number <= most)) {
    throw new UsageError(`${flag}: "${text}" is not a whole number from ${least} to ${most}`);
  }
  return number;
}

/** Resolves when every node has ended: ok if those still running at the stop ended as asked. */
async function serveAll(cluster: LocalCluster, flags: ServeFlags): Promise<number> {
  const ids = Array.from({ length: cluster.brokers }, (_, index) => index + 1);
  let nodes: readonly NodeProcess[] = [];
  let killed = false;
  const stop = stopSignal(
    () => signalAll(nodes, 'SIGTERM'),
    () => {
      killed = true;
      signalAll(nodes, 'SIGKILL');
    },
  );
  nodes = ids.map((id) => startNode(id, flags, stop));
  for (const { id, process: child } of nodes) process.stdout.write(place(cluster, id, child.pid));
  process.stdout.write(`data in ${flags.data}; press Ctrl-C to stop\n`);
  const over = (): boolean => stop.requested() || nodes.some((node) => hasEnded(node.process));
  sayReady(cluster, ids, over);
  const ends = await Promise.all(nodes.map(({ ended }) => ended));
  stop.release();
  if (killed) return exitCode.interrupted;
  if (ends.every(({ code }) => code === exitCode.usage)) return exitCode.usage;
  // A node that ended before (killed by hand, say) was told of then; what counts is how the rest
  // stopped.
  const asked = ends.filter((end) => end.afterStop);
  return asked.length > 0 && asked.every((end) => end.clean) ? exitCode.ok : exitCode.internal;
}

const hasEnded = (child: ChildProcess): boolean =>
  child.exitCode !== null || child.signalCode !== null;

function signalAll(nodes: readonly NodeProcess[], signal: NodeJS.Signals): void {
  for (const { process: child } of nodes) signalNode(child, signal);
}

/** On Windows SIGTERM kills at once. A node also stops cleanly when its channel closes. */
export function signalNode(child: ChildProcess, signal: NodeJS.Signals): void {
  if (signal !== 'SIGTERM' || !isWindows()) sendSignal(child, signal);
  else if (child.connected) child.disconnect();
}

const place = (cluster: LocalCluster, id: number, pid: number | undefined): string =>
  `node ${id}  ${host}:${brokerPort(cluster, id)}  pid ${pid}\n`;

/** Says `ready` once all these nodes are there and unfenced, unless it is over before. */
function sayReady(cluster: LocalCluster, ids: readonly number[], over: () => boolean): void {
  const brokers = ids.map((id) => ({ id, host, port: brokerPort(cluster, id) }));
  untilReady(cluster.clusterId, brokers, over).then((ready) => {
    if (ready) process.stdout.write('ready\n');
  });
}

/**
 * The same cluster with a door by which others strike faults. Here the parent keeps the nodes
 * running: what ends by itself is started again.
 */
async function serveUnderControl(
  cluster: LocalCluster,
  flags: ServeFlags,
  port: number,
): Promise<number> {
  const live = new LiveCluster(cluster, cluster.directory, (id, events) => {
    const fork = (): ChildProcess => forkNode(id, flags, ['--under-control']);
    const ended: typeof events.ended = (wasAsked, how) => {
      if (!wasAsked) process.stderr.write(`node ${id} exited (${how}); restarting it\n`);
      events.ended(wasAsked, how);
    };
    return new ChildMachine(id, { fork, signal: signalNode }, { ...events, ended });
  });
  const { listenForControl } = await import('../../live/control/server.ts');
  const door = await listenForControl(live, port).catch((error: unknown) => {
    throw new UsageError(`--control: ${(error as Error).message}`);
  });
  return new Promise((resolve) => {
    const finish = (code: number) => (): void => {
      stop.release();
      door.close();
      resolve(code);
    };
    const stop = stopSignal(
      () => void live.stop().then(finish(exitCode.ok)),
      () => {
        live.kill();
        finish(exitCode.interrupted)();
      },
    );
    live.start();
    for (const { id, pid } of live.state().brokers) {
      process.stdout.write(place(cluster, id, pid ?? undefined));
    }
    process.stdout.write(`control at ${door.url}\n`);
    process.stdout.write(`data in ${flags.data}; press Ctrl-C to stop\n`);
    const ever = 2 ** 31 - 1;
    live.waitFor({ isWhole: true }, ever).then(() => process.stdout.write('ready\n'));
  });
}

interface NodeProcess {
  readonly id: number;
  readonly process: ChildProcess;
  readonly ended: Promise<NodeEnd>;
}

interface NodeEnd {
  /** Null where a signal ended it. */
  readonly code: number | null;
  readonly clean: boolean;
  readonly afterStop: boolean;
}

const optionsOf = ({ brokers, port, data }: ServeFlags): readonly string[] => [
  ...['--brokers', brokers],
  ...['--port', port],
  ...['--data', data],
];

/**
 * In a group of its own a node is not reached by the terminal's interrupt: the parent tells it when
 * to stop. The channel tells it when there is no parent any more.
 */
function forkNode(id: number, flags: ServeFlags, more: readonly string[] = []): ChildProcess {
  return fork(entryFile, ['serve', ...optionsOf(flags), '--node', String(id), ...more], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    detached: true,
    // Passed on to spawn. Without it each node would open a console window.
    ...{ windowsHide: true },
  });
}

function startNode(id: number, flags: ServeFlags, stop: StopSignal): NodeProcess {
  const child = forkNode(id, flags);
  const ended = new Promise<NodeEnd>((resolve) => {
    child.once('exit', (code, signal) => {
      const afterStop = stop.requested();
      // Asked to stop before it listened for that, a node ends by the signal: nothing had begun.
      const clean = code === 0 || (afterStop && signal === 'SIGTERM');
      if (!clean) {
        const how = signal ?? `code ${code}`;
        const again = `ordeal serve --node ${id} ${optionsOf(flags).join(' ')}`;
        process.stderr.write(`node ${id} exited (${how}); to restart it: ${again}\n`);
      }
      resolve({ code, clean, afterStop });
    });
  });
  return { id, process: child, ended };
}

/**
 * Resolves when the node has ended: stopped as asked, or halted because it could not go on. Its
 * directory is locked before anything in it is read.
 */
async function serveOne(cluster: LocalCluster, id: number, underControl: boolean): Promise<number> {
  const directory = join(cluster.directory, `b${id}`);
  const orders = underControl ? ordersOfParent() : null;
  const lock = await lockDirectory(directory).catch((error: unknown) => {
    throw error instanceof LockedError ? new UsageError(`--data: ${error.message}`) : error;
  });
  try {
    const config = nodeConfig(cluster, id);
    const given = await orders;
    const node =
      given === null ? kafkaNode(config) : disturbedNode(config, given.observe, given.disturbances);
    return await runNode(cluster, id, directory, afterUpgrade(config, node));
  } finally {
    lock.release();
  }
}

function runNode(
  cluster: LocalCluster,
  id: number,
  directory: string,
  program: Program,
): Promise<number> {
  return new Promise((resolve) => {
    let running: RunningProgram | null = null;
    let over = false;
    const stop = stopSignal(
      () => running?.stop(),
      () => process.exit(exitCode.interrupted),
    );
    const machine = `b${id}`;
    const system = realHost({
      machine,
      directory,
      log(level, message) {
        if (level === 'warn' || level === 'error')
          process.stderr.write(`${machine} ${level}: ${message}\n`);
      },
      onExit(code, reason) {
        if (code !== 0)
          process.stderr.write(`${machine} halted: ${reason} (data directory: ${directory})\n`);
        over = true;
        stop.release();
        resolve(code === 0 ? exitCode.ok : exitCode.internal);
      },
    });
    running = program(system);
    // A node started by hand says what the parent says of its nodes; one with a parent ends with
    // it.
    if (process.connected) process.once('disconnect', () => running?.stop());
    else if (process.send !== undefined) running.stop();
    else {
      process.stdout.write(place(cluster, id, process.pid));
      sayReady(cluster, [id], () => over || stop.requested());
    }
  });
}

interface StopSignal {
  requested(): boolean;
  release(): void;
}

/** The first interrupt or SIGTERM asks for a clean stop; a second one for an end at once. */
function stopSignal(onFirst: () => void, onSecond: () => void): StopSignal {
  let count = 0;
  const receive = (): void => {
    count++;
    if (count === 1) onFirst();
    else onSecond();
  };
  process.on('SIGINT', receive);
  process.on('SIGTERM', receive);
  return {
    requested: () => count > 0,
    release() {
      process.off('SIGINT', receive);
      process.off('SIGTERM', receive);
    },
  };
}
