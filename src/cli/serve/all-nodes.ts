/** `serve` without `--control`: a node that exits stays down until the user starts it again. */
import type { ChildProcess } from 'node:child_process';
import { nodeIds } from '../../live/layout.ts';
import { startMessage } from '../../live/machines/child-process.ts';
import { exitCode } from '../../sweep/exit.ts';
import { restartCommand, type ServeFlags } from './flags.ts';
import type { LocalCluster } from './local-cluster.ts';
import { forkNode, signalNode } from './node-process.ts';
import { place, sayReady } from './readiness.ts';
import { type StopSignal, stopSignal } from './stop-signal.ts';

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

/** Resolves when every node has ended: ok if those still running at the stop ended as asked. */
export async function serveAll(cluster: LocalCluster, flags: ServeFlags): Promise<number> {
  const ids = nodeIds(cluster);
  let nodes: readonly NodeProcess[] = [];
  let killed = false;
  const stop = stopSignal(
    () => signalAll(nodes, 'SIGTERM'),
    () => {
      killed = true;
      signalAll(nodes, 'SIGKILL');
    },
  );
  nodes = ids.map((id) => startNode(cluster, id, flags, stop));
  for (const { id, process: child } of nodes) process.stdout.write(place(cluster, id, child.pid));
  process.stdout.write(`data in ${cluster.directory}; press Ctrl-C to stop\n`);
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

function startNode(
  cluster: LocalCluster,
  id: number,
  flags: ServeFlags,
  stop: StopSignal,
): NodeProcess {
  const child = forkNode(id, cluster.directory);
  child.send(startMessage(cluster), () => {});
  const ended = new Promise<NodeEnd>((resolve) => {
    child.once('exit', (code, signal) => {
      const afterStop = stop.requested();
      // Asked to stop before it listened for that, a node ends by the signal: nothing had begun.
      const clean = code === 0 || (afterStop && signal === 'SIGTERM');
      if (!clean) {
        const how = signal ?? `code ${code}`;
        const again = restartCommand(id, flags);
        process.stderr.write(`node ${id} exited (${how}); to restart it: ${again}\n`);
      }
      resolve({ code, clean, afterStop });
    });
  });
  return { id, process: child, ended };
}
