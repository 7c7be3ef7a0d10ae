/** `serve --node`: this process is the node. */

import { join } from 'node:path';
import type { Program, RunningProgram } from '../../host/host.ts';
import { kafkaNode } from '../../kafka/broker/node.ts';
import type { Observe } from '../../kafka/observation.ts';
import { type Layout, nodeConfig } from '../../live/layout.ts';
import type { OrdersOfParent } from '../../live/machines/child-process.ts';
import { disturbedNode } from '../../live/node/node.ts';
import { warnsOfSettings } from '../../live/settings/dynamic-warnings.ts';
import { realHost } from '../../real/host.ts';
import { type DirectoryLock, LockedError, lockDirectory } from '../../real/lock.ts';
import { afterUpgrade } from '../../stored/data-directory/upgrade.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { place, sayReady } from './readiness.ts';
import { stopSignal } from './stop-signal.ts';

/**
 * Resolves when the node has ended: stopped as asked, or halted because it could not go on. Its
 * directory is locked before anything in it is read.
 */
export async function serveOne(
  cluster: Layout,
  data: string,
  id: number,
  given: OrdersOfParent | null,
): Promise<number> {
  const directory = join(data, `b${id}`);
  let lock: DirectoryLock;
  try {
    lock = lockDirectory(directory);
  } catch (error) {
    throw error instanceof LockedError ? new UsageError(`--data: ${error.message}`) : error;
  }
  try {
    const config = nodeConfig(cluster, id);
    const warn = warnsOfSettings(cluster, id, (line) => process.stderr.write(`${line}\n`));
    const observe: Observe = (observation) => {
      warn(observation);
      given?.observe(observation);
    };
    const node =
      given === null
        ? kafkaNode(config, observe)
        : disturbedNode(config, observe, given.disturbances, given.meter);
    return await runNode(cluster, id, directory, afterUpgrade(config, node));
  } finally {
    lock.release();
  }
}

function runNode(
  cluster: Layout,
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
