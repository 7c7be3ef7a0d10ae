import { expect, it } from 'vitest';
import { otherToolchain } from '../../src/services/commands/toolchain.ts';

const before = {
  kernel: '6.1',
  processor: 'Xeon',
  isProcessorFixed: true,
  userId: 0,
  variables: {},
  files: { python3: 'a', libc: 'b' },
  ownFiles: { 'main.py': 'c' },
};

it.each([
  [{ kernel: '6.8' }, 'the kernel is 6.8, and was 6.1'],
  [{ processor: 'EPYC', isProcessorFixed: false }, "the processor is EPYC, and was Ordeal's own"],
  [{ architecture: 'x86-64', kernel: '6.8' }, 'the kernel is 6.8, and was 6.1'],
  [{ userId: 1000 }, 'the user id is 1000, and was 0'],
  [{ variables: { PYTHONPATH: '/lib' } }, 'PYTHONPATH is /lib, and was not set'],
  [{ files: { python3: 'a', libc: 'x' } }, 'there is another version of libc'],
  [{ files: { pypy: 'x', libc: 'b' } }, 'pypy ran, and python3 did not'],
])('names the difference %o', (change, words) => {
  expect(otherToolchain(before, { ...before, ...change })).toBe(`the toolchain differs: ${words}`);
});

it.each([
  ['another processor behind the fixed one', { processor: 'Core' }],
  ["an edit of the project's code", { ownFiles: { 'main.py': 'x' } }],
  ['one more library', { files: { ...before.files, libz: 'x' } }],
])('finds the same toolchain after %s', (_, change) => {
  expect(otherToolchain(before, { ...before, ...change })).toBeNull();
});

it('names only the architecture if that differs, and takes a missing one for x86-64', () => {
  const now = { ...before, architecture: 'arm64', kernel: '6.8', files: { libc: 'x' } };
  expect(otherToolchain(before, now)).toBe('the architecture is arm64, and was x86-64');
});

it('does not take an unrecorded toolchain for the same one', () => {
  expect(otherToolchain(undefined, before)).toContain('not known');
  expect(otherToolchain(undefined, undefined)).toBeNull();
});
