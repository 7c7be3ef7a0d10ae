/** Finds where a supervised program spends its time. */

import { basename } from 'node:path';
import type { LoopPlace } from '../../services/commands/loops.ts';
import type { ProgramLink } from '../virtual/link.ts';
import type { Sandbox } from '../virtual/sandbox.ts';
import { readStacks } from './read-stacks.ts';

/** The loop goes on while the stack is read, and may starve the thread that prints it. */
const mostCpuUs = 10_000_000;

/** The program cannot go on afterwards. Undefined if it has ended. */
export function locateLoop(link: ProgramLink, files: Sandbox['files']): LoopPlace | undefined {
  link.dropUnsent();
  link.send('busiest', 0);
  const found = link.run(link.nowUs).find(({ type }) => type === 'busiest');
  if (found === undefined) return undefined;
  const [thread, call, path] = String(found.bytes).split('\n');
  const { stacks } = readStacks(link, files, false, { id: found.id, pid: found.value, mostCpuUs });
  return {
    thread: thread!,
    site: stacks[0]?.site ?? null,
    call: call || null,
    module: path ? basename(path) : null,
  };
}
