/** `serve --control`: the parent serves the control API, and restarts a node that exits. */

import type { ChildProcess } from 'node:child_process';
import { loopback, parseAddress } from '../../live/addresses.ts';
import { type ControlOptions, tokenProblem, tokenVariable } from '../../live/control/access.ts';
import { LiveCluster } from '../../live/live-cluster.ts';
import { ChildMachine } from '../../live/machines/child-process.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { wholeNumber } from './flags.ts';
import type { LocalCluster } from './local-cluster.ts';
import { forkNode, signalNode } from './node-process.ts';
import { place } from './readiness.ts';
import { stopSignal } from './stop-signal.ts';

/** `text` is the value of `--control`, and `host` that of `--host`. Throws a UsageError. */
export function controlOptions(text: string, host = loopback): ControlOptions {
  const address = parseAddress(text) ?? { host, port: wholeNumber('--control', text, 0, 65_535) };
  const token = process.env[tokenVariable] || undefined;
  const options = { host: address.host || host, port: address.port, token };
  const problem = tokenProblem(options, tokenVariable);
  if (problem !== null) throw new UsageError(`--control: ${problem}`);
  return options;
}

export async function serveUnderControl(
  cluster: LocalCluster,
  options: ControlOptions,
): Promise<number> {
  const live: LiveCluster = new LiveCluster(cluster, cluster.directory, (id, events) => {
    const fork = (): ChildProcess => forkNode(id, cluster.directory, ['--under-control']);
    const ended: typeof events.ended = (wasAsked, how) => {
      if (!wasAsked) process.stderr.write(`node ${id} exited (${how}); restarting it\n`);
      events.ended(wasAsked, how);
    };
    return new ChildMachine(
      id,
      { fork, signal: signalNode, layout: () => live.layout },
      { ...events, ended },
    );
  });
  const { listenForControl } = await import('../../live/control/server.ts');
  const door = await listenForControl(live, options).catch((error: unknown) => {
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
    process.stdout.write(`data in ${cluster.directory}; press Ctrl-C to stop\n`);
    const ever = 2 ** 31 - 1;
    live.waitFor({ isHealthy: true }, ever).then(() => process.stdout.write('ready\n'));
  });
}
