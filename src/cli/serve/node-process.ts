/** The process of a node, as its parent starts and signals it. */
import { type ChildProcess, fork } from 'node:child_process';
import { isWindows } from '../../real/windows.ts';
import { entryFile } from '../../sweep/self.ts';
import { sendSignal } from '../../sweep/workers/send-signal.ts';

/** On Windows SIGTERM kills at once. A node also stops cleanly when its channel closes. */
export function signalNode(child: ChildProcess, signal: NodeJS.Signals): void {
  if (signal !== 'SIGTERM' || !isWindows()) sendSignal(child, signal);
  else if (child.connected) child.disconnect();
}

/**
 * In a group of its own a node is not reached by the terminal's interrupt: the parent tells it when
 * to stop. The channel tells it when there is no parent any more.
 */
export function forkNode(id: number, data: string, more: readonly string[] = []): ChildProcess {
  return fork(entryFile, ['serve', '--data', data, '--node', String(id), '--of-parent', ...more], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    detached: true,
    // Passed on to spawn. Without it each node would open a console window.
    ...{ windowsHide: true },
  });
}
