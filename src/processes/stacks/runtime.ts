/** What the stacks of one language need. */

import type { IsolatedProgram, Mapping } from './isolated-program.ts';
import type { Sources } from './sources.ts';

export interface Frame {
  readonly name: string;
  /** As the runtime prints it. */
  readonly path: string;
  /** 0 if the program was built without lines. */
  readonly line: number;
  /** For Node: the last lines up to `line`, as the engine got them from the file's loader. */
  readonly running?: readonly string[];
}

export interface Target {
  readonly program: IsolatedProgram;
  readonly pid: number;
  /** If set, only the stack of this thread is wanted, which is in a busy loop. */
  readonly thread?: number | undefined;
  readonly mappings: readonly Mapping[];
  /** Empty for a file that only the trial has. */
  bytesOf(mapping: Mapping): Buffer;
}

export interface Runtime {
  runs(target: Target): boolean;
  /** Each stack has its innermost frame first. There are none if the program did not respond. */
  stacksOf(target: Target): Frame[][];
  /** The project's file on the host. Undefined for the code of a library. */
  fileOf(frame: Frame, sources: Sources): string | undefined;
}

/** A script of ours prints this, and then its stacks as JSON, on one line. */
export const marker = 'ordeal-stacks:';

export function printedStacks(program: IsolatedProgram): Frame[][] {
  const line = new RegExp(`${marker}(.*)\n`);
  return JSON.parse(line.exec(program.readUntil(line))?.[1] ?? '[]');
}
