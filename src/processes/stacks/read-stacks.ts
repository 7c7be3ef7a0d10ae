/** Makes the processes of a command print their stacks, and finds the project's lines in them. */

import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { getOrCreate } from '../../base/collections.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Stacks, UserStack } from '../../services/commands/stacks.ts';
import { isReadable } from '../files/root.ts';
import type { ProgramLink } from '../virtual/link.ts';
import type { Sandbox } from '../virtual/sandbox.ts';
import { go } from './go.ts';
import { IsolatedProgram } from './isolated-program.ts';
import { jvm, stacksAtWrites } from './jvm.ts';
import { node } from './node.ts';
import { python } from './python.ts';
import type { Frame, Runtime, Target } from './runtime.ts';
import { Sources } from './sources.ts';

type Located = Frame & { readonly file: string | undefined };

interface BusyThread {
  readonly id: number;
  readonly pid: number;
  /** Reading ends when the program has used this much CPU. */
  readonly mostCpuUs: number;
}

const runtimes = [jvm, python, node, go];
const mostColumns = 200;

/** The program cannot go on afterwards. With `busy`, only the stack of that thread is read. */
export function readStacks(
  link: ProgramLink,
  files: Sandbox['files'],
  followsDelivery: boolean,
  busy?: BusyThread,
): Stacks {
  if (followsDelivery) link.send('hold', 0);
  else link.dropUnsent();
  link.send('disk', 0);
  link.send('cpu_limit', 0, busy?.mostCpuUs ?? 0);
  const [program, sources] = [new IsolatedProgram(link), new Sources(files)];
  const bytesOf: Target['bytesOf'] = ({ path }) =>
    isReadable(files.onHost(path)) ? readFileSync(files.onHost(path)) : Buffer.alloc(0);
  // A launcher comes last, because the command ends with it.
  const targets = program
    .processes()
    .filter(([first]) => busy === undefined || first!.pid === busy.pid)
    .reverse()
    .flatMap((mappings) => {
      const target = { program, pid: mappings[0]!.pid, thread: busy?.id, mappings, bytesOf };
      const runtime = runtimes.find((one) => one.runs(target));
      return runtime && (runtime === jvm || !followsDelivery) ? { target, runtime } : [];
    });
  const known = new Map<string, string | undefined>();
  const fileOf = (runtime: Runtime, frame: Frame): string => {
    const file = runtime.fileOf(frame, sources);
    // A file that is too short for this line merely shares its name with a library's file.
    return file && frame.line <= linesOf(file).length ? file : '';
  };
  const all = targets.flatMap(({ target, runtime }) =>
    (followsDelivery ? stacksAtWrites(target) : runtime.stacksOf(target)).map((frames) =>
      frames.map((one) => ({
        ...one,
        file: getOrCreate(known, `${one.path}:${one.line}`, () => fileOf(runtime, one)),
      })),
    ),
  );
  const has = (wanted: unknown): boolean => targets.some(({ runtime }) => runtime === wanted);
  const own = all.flat().filter(({ file }) => file);
  const problems: [boolean, string][] = [
    [targets.length === 0, 'Ordeal reads the stacks of Go, Python, Node and the JVM only'],
    [
      all.length === 0,
      'it printed no stacks: do not redirect its output, and remove -Xrs or GOTRACEBACK=none',
    ],
    [
      own.length > 0 && own.every(({ line }) => line === 0),
      'it was built without line numbers: compile it with -g',
    ],
    [
      sources.outdated !== undefined && own.length === 0,
      `its image has another version of ${sources.outdated}: build the image again`,
    ],
    [
      sources.rewritten !== undefined && own.length === 0,
      `a loader has moved the lines of ${basename(sources.rewritten ?? '')}: run it with node alone, which strips types in place`,
    ],
    [
      has(go) && own.length === 0,
      `its sources are not in the project: ${sources.areCopied ? 'set cwd to their folder' : 'run go build there, or build it with -trimpath'}`,
    ],
  ];
  const problem = problems.find(([applies]) => applies)?.[1] ?? null;
  return { stacks: all.flatMap(userStackOf), canFollow: has(jvm), problem };
}

function userStackOf(frames: readonly Located[]): UserStack[] {
  const [inner, outer] = frames.filter(({ file, line }) => file && line > 0);
  if (inner === undefined) return [];
  const callees = frames.slice(0, frames.indexOf(inner)).map(({ name }) => name);
  // A framework's loop between two lines makes the outer one no caller.
  const isCaller = outer && frames.indexOf(outer) === frames.indexOf(inner) + 1;
  const site = { ...siteOf(inner), ...(isCaller && { caller: siteOf(outer) }) };
  return [{ site, callees: callees.reverse() }];
}

const linesOf = (file: string): string[] => readFileSync(file, 'utf8').split('\n');

function siteOf({ file, line }: Located): SourceSite {
  const text = linesOf(file!)[line - 1]!;
  return { file: file!, line, column: 1, text: text.trim().slice(0, mostColumns) };
}
