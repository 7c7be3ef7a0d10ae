import { describe, expect, it } from 'vitest';
import { writeAside } from '../../src/sweep/files/write-aside.ts';
import { runFolder } from '../../src/sweep/results/output.ts';
import { escapeOutput, verbatim } from '../../src/sweep/safe-output.ts';
import { captured } from './captured.ts';

function written(chunk: string | Uint8Array, isTTY = false): string {
  const parts: unknown[] = [];
  const write = (given: unknown): boolean => parts.push(given) > 0;
  const stream = { isTTY, write };
  escapeOutput(stream);
  stream.write(chunk);
  return parts.join('');
}

describe('standard output and standard error', () => {
  it.each([
    ['a\u001b]0;title\u0007b\rc\n', 'a\\u001b]0;title\\u0007b\\u000dc\n'],
    ['a\r\n  ::stop-commands::x\n', 'a\n  : :stop-commands::x\n'],
    ['\r\u001b[K', '\\u000d\\u001b[K'],
    ['postgres://app:s3/c@ret@db:5432/shop', 'postgres://***@db:5432/shop'],
    ['redis://queue?db=1&password=secret', 'redis://queue?db=1&password=***'],
  ])('escape %j', (given, shown) => {
    expect(written(given)).toBe(shown);
  });

  it.each(['a\tb ✗\n\n', 'file:///a/node_modules/@b/c.js:1:2', 'http://localhost:80/@me'])(
    'keep %j',
    (text) => expect(written(text)).toBe(text),
  );

  it('keep the value of JSON', () => {
    const value = { said: '##[error]\u009b\u2028\u001b[31m\n::error::' };
    const text = written(JSON.stringify(value, null, 2));
    expect(text).not.toMatch(/##\[|\u009b/);
    expect(JSON.parse(text)).toEqual(value);
  });

  it('keep progress lines and annotations', () => {
    expect(written('\r\u001b[K3 runs', true)).toBe('\r\u001b[K3 runs');
    expect(written(verbatim('::error::x\n'))).toBe('::error::x\n');
  });
});

describe('a malformed queue address', () => {
  it.each([
    'rediss//:secret@localhost',
    'redis://:secret%zz@localhost',
    'redis://a:secret/b@localhost',
  ])('is not printed: %s', async (address) => {
    const { code, stderr } = await captured('worker', '--queue', address);
    expect([code, stderr]).toEqual([64, expect.stringContaining('not a Redis address')]);
    expect(stderr).not.toContain('secret');
  });
});

describe('a name that is a path', () => {
  it('names no result directory and no file', () => {
    expect(() => runFolder('reports', '..', '1')).toThrow('it is a path');
    expect(() => runFolder('reports', 'steady', '../../x')).toThrow('it is a path');
    expect(writeAside('reports', { '../x': '' })).toContain('is not a file name');
  });
});
