/** Records the file operations of a service that is a real process, and injects faults there. */

import type { FileWatcher } from '../../commands/runner.ts';
import type { FileRecorder } from '../../effects/file-writes.ts';
import type { ProcessPoints } from '../../faults/engine/process-points.ts';

/** Temporary paths. They are ignored, because runtimes unpack libraries and keep caches there. */
const temporary = /^\/(tmp|run|var\/tmp|ordeal\/tmp)(\/|$)|\/(\.cache|__pycache__)(\/|$)/;

export class ServiceFiles implements FileWatcher {
  /** Injects faults before the file operations of the service's current process. */
  points: ProcessPoints | undefined;
  recorder: FileRecorder | undefined;
  readonly #folders: readonly string[];

  /**
   * `ends` are the paths of the files that flows name. Operations in their folders are watched even
   * if those are temporary folders, which are otherwise ignored.
   */
  constructor(ends: readonly string[]) {
    this.#folders = ends
      .filter((one) => temporary.test(one))
      .map((one) => one.replace(/[^/*]*(\*.*)?$/, ''));
  }

  before(call: string, path: string): (() => void) | undefined {
    if (!/^(write|rename|remove|sync)$/.test(call) || !this.#counts(path)) return undefined;
    const effect = call === 'sync' ? 'file-sync' : 'file-write';
    return this.points?.beforeFile({ effect, operation: call }, path);
  }

  recorderOf(path: string): FileRecorder | undefined {
    return this.#counts(path) ? this.recorder : undefined;
  }

  onChange(): void {
    this.recorder?.changed();
  }

  onEnd(): void {
    this.recorder?.closeAll();
  }

  #counts(path: string): boolean {
    return !temporary.test(path) || this.#folders.some((one) => path.includes(one));
  }
}
