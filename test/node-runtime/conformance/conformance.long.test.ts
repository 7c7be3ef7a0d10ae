/** Each program prints in a trial what it prints on real Node. See programs.ts. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { Stage } from '../stage.ts';
import { outcome, programs, runOnNode } from './programs.ts';

const isNode20 = !('Deno' in globalThis || 'Bun' in globalThis) && /^v20\./.test(process.version);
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

describe.runIf(isNode20)('on real Node', () => {
  it.each(cases)('%s', (_name, program) => {
    const { output, stderr } = runOnNode(program);
    expect(output, stderr).toBe(readFileSync(program.recording, 'utf8'));
  });
});
