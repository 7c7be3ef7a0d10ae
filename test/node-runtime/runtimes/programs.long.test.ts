/**
 * Each program in deno/ and bun/ prints in a trial what it prints on the real runtime. Its `.out`
 * file is the recording, which `--update` writes when the tests run on that runtime.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { outcome } from '../conformance/programs.ts';
import { Stage } from '../stage.ts';

const env = { GIVEN: 'machine', NO_COLOR: '1' };

describe.each([
  ['deno', 'Deno', ['run', '-A', '--no-lock']],
  ['bun', 'Bun', ['run']],
] as const)('%s', (runtime, global, command) => {
  const cwd = join(import.meta.dirname, runtime);
  const names = readdirSync(cwd).filter((name) => name.endsWith('.ts'));
  const recording = (name: string): string => join(cwd, name.replace(/ts$/, 'out'));

  it.runIf(global in globalThis).each(names)('%s on the real runtime', async (name) => {
    const options = { cwd, env, encoding: 'utf8', timeout: 60_000 } as const;
    const { stdout, stderr, status } = spawnSync(process.execPath, [...command, name], options);
    await expect(outcome(stdout, status), stderr).toMatchFileSnapshot(recording(name));
  });

  it.each(names)('%s in a trial', async (name) => {
    const stage = new Stage({ tieBreak: 'random', splitWrites: true });
    const text = { stdout: '', stderr: '' };
    const entry = join(cwd, name);
    stage.startEntry('app', {
      entry,
      cwd,
      env,
      runtime,
      onOutput: (to, more) => (text[to] += more),
    });
    await stage.run(20);
    const code = Number.parseInt(stage.exits.app?.[0] ?? '', 10);
    expect(outcome(text.stdout, code), text.stderr).toBe(readFileSync(recording(name), 'utf8'));
  });
});
