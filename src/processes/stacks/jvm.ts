/**
 * The JVM prints its platform threads at SIGQUIT, and goes on.
 * native/agent/virtual-threads.c prints the virtual ones.
 */

import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { addressOf } from './elf.ts';
import type { Mapping } from './isolated-program.ts';
import type { Frame, Runtime, Target } from './runtime.ts';

const sigquit = 3;
const frame = /^\tat (([\w.$]*\.)?[^.\s]+\.[^.\s(]+)\((?:[^()]*\/)?([^:()]+)(?::(\d+))?\)/gm;
/** The supervisor replaces this address. */
const agentEntry = 0n;
const mostWrites = 24;
const writesWithinUs = 5_000;

const isJvm = ({ path }: Mapping): boolean => path.endsWith('/libjvm.so');

const framesIn = (text: string): Frame[] =>
  [...text.matchAll(frame)].map(([, name, folder = '', file, line = 0]) => {
    const source = file === 'Unknown Source' ? `${name!.split('.').at(-2)}.java` : file;
    return { name: name!, path: folder.replaceAll('.', '/') + source, line: Number(line) };
  });

function platformStacks({ program, pid, thread }: Target): Frame[][] {
  program.send('signal', pid, sigquit);
  const [, ...threads] = program.readUntil(/^JNI global ref/m).split(/^"/m);
  const isWanted = (text: string): boolean => Number(/ nid=(\w+)/.exec(text)?.[1]) === thread;
  return (thread === undefined ? threads : threads.filter(isWanted)).map(framesIn);
}

/** In the agent's lines, a frame starts with its loader and module, as in `app//shop.Api.run(`. */
export const virtualStacksIn = (text: string): Frame[][] =>
  [...text.matchAll(/ordeal-virtual-thread:\[(.+)\]$/gm)].map(([, frames]) =>
    framesIn(frames!.replace(/(?:^|(?<=\)), )(?:[^(]*\/)?/g, '\n\tat ')),
  );

function virtualStacks({ program, pid, mappings, bytesOf }: Target): Frame[][] {
  const library = mappings.find(isJvm)!;
  const bytes = bytesOf(library);
  const [ofVirtualThreads, harmless, listJvms] = [
    'JVM_CurrentCarrierThread',
    'JVM_NanoTime',
    'JNI_GetCreatedJavaVMs',
  ].map((name) => addressOf(name, bytes, library.address));
  if (!ofVirtualThreads || !harmless || !listJvms) return [];
  // The supervisor calls two functions, and the agent needs only the second.
  const words = BigUint64Array.of(harmless, agentEntry, listJvms);
  program.send('execute', pid, 0, new Uint8Array(words.buffer));
  return virtualStacksIn(program.readUntil(/ordeal-virtual-threads-end/));
}

export const jvm: Runtime = {
  runs: ({ mappings }) => mappings.some(isJvm),

  // A virtual thread that is running is printed with its carrier.
  stacksOf: (target) => [
    ...platformStacks(target),
    ...(target.thread === undefined ? virtualStacks(target) : []),
  ],

  /** The folders of a source file need not follow its package. */
  fileOf({ path }, sources) {
    const packageOf = (file: string): string =>
      /^\s*package\s+([\w.]+)/m.exec(readFileSync(file, 'utf8'))?.[1]?.replaceAll('.', '/') ?? '.';
    const [file, another] = sources
      .endingIn(basename(path))
      .filter((one) => packageOf(one) === dirname(path));
    return another ? undefined : file;
  },
};

/**
 * The stacks before each of the next writes. A listener that does not wait for its send is on no
 * stack when the request leaves, but it writes to a descriptor to wake the producer's thread.
 */
export const stacksAtWrites = (target: Target): Frame[][] =>
  Array.from({ length: mostWrites }, () => {
    target.program.readUntil(null, 0, writesWithinUs);
    const stacks = jvm.stacksOf(target);
    target.program.send('hold', 0);
    return stacks;
  }).flat();
