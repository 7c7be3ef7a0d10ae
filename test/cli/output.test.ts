import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { UsageError } from '../../src/sweep/exit.ts';
import { makeFolder } from '../../src/sweep/files/make-folder.ts';
import { writeAside } from '../../src/sweep/files/write-aside.ts';
import { claimFolder } from '../../src/sweep/results/folder-claim.ts';
import { checkLatest, saveLatest } from '../../src/sweep/results/output.ts';
import { openTraceFile } from '../../src/sweep/results/trace-file.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'ordeal-output-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

describe('files written aside', () => {
  it('replace those of the same names', () => {
    writeFileSync(join(folder, 'a'), 'old');
    expect(writeAside(folder, { a: 'new', b: 'other' })).toBeNull();
    expect([read('a'), read('b')]).toEqual(['new', 'other']);
    expect(readdirSync(folder).sort()).toEqual(['a', 'b']);
  });

  it('leave what was there where one of them cannot be written', () => {
    writeFileSync(join(folder, 'a'), 'old');
    const names = { a: 'new', ['x'.repeat(300)]: 'x' };
    expect(writeAside(folder, names)).toContain('ENAMETOOLONG');
    expect(read('a')).toBe('old');
    expect(readdirSync(folder)).toEqual(['a']);
  });
});

describe('the latest results', () => {
  it('hold nothing of an earlier sweep once the new ones stand', () => {
    saveLatest(folder, { 'results.json': '1', 'junit.xml': '1' });
    expect(saveLatest(folder, { 'results.json': '2' })).toBeNull();
    expect(readdirSync(join(folder, 'latest'))).toEqual(['results.json']);
    expect(read('latest/results.json')).toBe('2');
  });

  it('never take the place of a file', () => {
    checkLatest(folder);
    writeFileSync(join(folder, 'latest'), 'mine');
    expect(() => checkLatest(folder)).toThrow(UsageError);
    expect(saveLatest(folder, { 'results.json': '1' })).toContain('latest');
    expect(read('latest')).toBe('mine');
  });
});

describe('a folder of results', () => {
  it('is for one sweep at a time', () => {
    const first = claimFolder(folder);
    expect(() => claimFolder(folder)).toThrow(`another run is writing to ${folder}`);
    first.release();
    claimFolder(folder).release();
  });

  it.each(['', `${process.pid}\n`])(
    'ignores a lock file %j that an older release left',
    (claim) => {
      writeFileSync(join(folder, '.running'), claim);
      const { problem, release } = claimFolder(folder);
      release();
      expect(problem).toBeNull();
    },
  );

  it.each(['file/below', 'file'])('cannot be %s', (name) => {
    writeFileSync(join(folder, 'file'), '');
    expect(() => claimFolder(join(folder, name))).toThrow('--output-dir: ');
  });

  it('is made with those above it, and refused at once where none can be made', () => {
    makeFolder(join(folder, 'a/b/c'));
    expect(existsSync(join(folder, 'a/b/c'))).toBe(true);
    makeFolder(join(folder, 'a/b/c'));
    if (existsSync('/proc/self'))
      expect(() => makeFolder('/proc/nobody/reports')).toThrow('ENOENT');
  });
});

describe('a trace that cannot be written', () => {
  it('is told at the end, and does not stop who writes it', () => {
    if (!existsSync('/dev/full')) return;
    const trace = openTraceFile('/dev/full', {
      is: 'trace',
      version: 1,
      scenario: 'calm',
      seed: '1',
    });
    for (let event = 0; event < 3_000; event++)
      trace.write({ event, time: event, machine: 'b1', fact: { is: 'process', change: 'start' } });
    expect(trace.close()).toContain('--trace: /dev/full: ENOSPC');
    expect(trace.close()).toContain('ENOSPC');
  });
});
