/** `serve --control`: the parent serves the control API, and restarts a node that exits. */
import type { ChildProcess } from 'node:child_process';
import { LiveCluster } from '../../live/live-cluster.ts';
import { ChildMachine } from '../../live/machines/child-process.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import type { LocalCluster } from './local-cluster.ts';
import { forkNode, signalNode } from './node-process.ts';
import { place } from './readiness.ts';
import { stopSignal } from './stop-signal.ts';

export async function serveUnderControl(cluster: LocalCluster, port: number): Promise<number> {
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
    process.stdout.write(`data in ${cluster.directory}; press Ctrl-C to stop\n`);
    const ever = 2 ** 31 - 1;
    live.waitFor({ isWhole: true }, ever).then(() => process.stdout.write('ready\n'));
  });
}
