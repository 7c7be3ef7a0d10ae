import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { foreignProgramProblem } from '../../../src/processes/container/foreign-program.ts';
import { checkCommands } from '../../../src/processes/launch.ts';
import { elfFor, folderWith } from './kit.ts';

const problemOf = (content: string | Buffer): string | undefined =>
  foreignProgramProblem(join(folderWith({ program: content }), 'program'));
const [own, other] = process.arch === 'x64' ? [62, 183] : [183, 62];

describe('a program in the container of --in-container', () => {
  it.each([
    ['macOS', Buffer.from('cffaedfe', 'hex')],
    ['macOS', Buffer.from('cafebabe', 'hex')],
    ['Windows', 'MZ'],
    [`Linux on ${other === 62 ? 'x86-64' : 'arm64'}`, elfFor(other)],
    ['Linux on 32-bit x86', elfFor(3)],
  ])('is rejected if it is for %s, with `image` as a remedy', (system, content) => {
    expect(problemOf(content)).toMatch(new RegExp(`^is a program for ${system},.*\`image\``));
  });

  it.each([
    ["a program for the container's processor", elfFor(own)],
    ['a script', '#!/bin/sh\n'],
    ['an Actually Portable Executable', "MZqFpD='"],
    ['an empty file', ''],
  ])('is accepted if it is %s', (_, content) => {
    expect(problemOf(content)).toBeUndefined();
  });
});

it('a program for another processor is accepted without the flag', () => {
  const cwd = folderWith({ program: elfFor(other) });
  expect(() =>
    checkCommands({ machines: { a: { command: ['./program'], args: [], cwd } } }),
  ).not.toThrow();
});
