/** Each program prints in a trial what it prints on real Node. See programs.ts. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import { Stage } from '../stage.ts';
import { outcome, programs, runOnNode } from './programs.ts';

const isNode = !('Deno' in globalThis || 'Bun' in globalThis);
const cases = programs.map((program) => [program.name, program] as const);

describe('in a trial', () => {
  it.each(cases)('%s', async (_name, { entry, cwd, env, recording }) => {
    const stage = new Stage({ tieBreak: 'random', splitWrites: true });
    const text = { stdout: '', stderr: '' };
    stage.startEntry('app', { entry, cwd, env, onOutput: (to, more) => (text[to] += more) });
    await stage.run(60);
    const [exit] = stage.exits.app ?? [];
    const code = exit === undefined ? 'missing: still running' : Number.parseInt(exit, 10);
    expect(outcome(text.stdout, code), text.stderr).toBe(readFileSync(recording, 'utf8'));
  });
});

// CI runs this file on Node, Deno and Bun, so all three must give the digests of one file.
it('has the pinned digests in two runs at once that differ in zone, locale and colours', async () => {
  const words = [
    ...('Deno' in globalThis ? ['run', '-A'] : []),
    `${import.meta.dirname}/digests.ts`,
  ];
  const hosts = [
    { TZ: 'UTC', LANG: 'C', LC_ALL: 'C', FORCE_COLOR: '0' },
    { TZ: 'America/Sao_Paulo', LANG: 'tr_TR.UTF-8', LC_ALL: 'tr_TR.UTF-8', FORCE_COLOR: '3' },
  ];
  const [first, second] = await Promise.all(
    hosts.map((host) =>
      promisify(execFile)(process.execPath, words, { env: { ...process.env, ...host } }),
    ),
  );
  expect(second.stdout).toBe(first.stdout);
  await expect(first.stdout).toMatchFileSnapshot('digests.txt');
});

describe.runIf(isNode)('on real Node', () => {
  it.each(cases)('%s', (_name, program) => {
    const { output, stderr } = runOnNode(program);
    expect(output, stderr).toBe(readFileSync(program.recording, 'utf8'));
  });
});
