/** What users get without `--strict`. The other tests run with `ORDEAL_STRICT=1`. */
import { afterAll, describe, expect, it, vi } from 'vitest';
import { property, trial } from '../../src/index.ts';
import { ScenarioFolder, scenarios } from './scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

vi.stubEnv('ORDEAL_STRICT', '');
const folder = new ScenarioFolder();
afterAll(() => folder.remove());

const named = { name: 'small', description: 'A small trial.' };
const workload = { producers: 1, consumers: 1, recordsPerSecond: 20 };
const crash = scenarios.unhealed.faults.script[0];
/** The broker is back in about 10 s, when its old session has expired. */
const late = {
  ...named,
  workload,
  phases: { ...scenarios.unhealed.phases, healWithinMs: 3_000 },
  faults: { script: [crash] },
};
const resultOf = async (given, input?) => (await trial(given, input)).result;
const write = (name, fields) =>
  folder.write(`${name}.ts`, `export default ${JSON.stringify({ ...fields, name })};\n`);

describe('a missed deadline', () => {
  it('is a suspicion if the cluster recovers within ten times as long', async () => {
    expect(await resultOf(late)).toMatchObject({
      verdict: 'pass',
      violations: [],
      suspicions: [{ property: 'converges' }],
    });
  });

  it('fails if it does not', async () => {
    const cluster = { settings: { brokerSessionTimeoutMs: 60_000 } };
    const result = await resultOf({ ...late, cluster });
    expect(result).toMatchObject({ verdict: 'fail', violations: { 0: { property: 'converges' } } });
    expect(result.strict).toBeUndefined();
  });

  it('fails at once where the broker is under test', async () => {
    const wrongRules = ['first-batches-together'];
    for (const [given, input] of [
      [late, { strict: true }],
      [{ ...late, brokerChecks: true }],
      [{ ...late, workload: { ...workload, wrongRules } }],
    ])
      expect(await resultOf(given, input)).toMatchObject({ verdict: 'fail', strict: true });
  });

  it('is the violation that breaks expects', async () => {
    const result = await resultOf({ ...late, breaks: 'converges' });
    expect(result).toMatchObject({ verdict: 'pass', violations: [{ property: 'converges' }] });
  });
});

it('a diagnostic that throws is a gap, and a guarantee that throws is never a pass', async () => {
  const withTier = (tier) => ({
    ...named,
    ...scenarios.calm,
    workload,
    checks: {
      properties: [property({ name: 'own', sentence: 'it is violated', say: String, tier })],
      checkers: [() => JSON.parse('{')],
    },
  });
  const result = await resultOf(withTier('diagnostic'));
  expect(result).toMatchObject({ incomplete: true, failedChecks: [{ isDiagnostic: true }] });
  const lax = (tier, strict) => resultOf(withTier(tier), { strict, complete: false });
  expect((await lax('diagnostic', true)).verdict).toBe('inconclusive');
  expect((await lax('guarantee', false)).verdict).toBe('inconclusive');
});

describe('ordeal run', () => {
  const run = (...words) =>
    capturedIn(folder, 'run', 'late.ts', '-j', '1', '--no-shrink', ...words);
  write('late', late);

  it('prints a suspicion with its replay command, keeps it, and passes', async () => {
    const { code, stdout } = await run('--reporter', 'default', '--reporter', 'junit=junit.xml');
    expect(code).toBe(0);
    expect(stdout).toMatch(/! suspicion: converges[\s\S]*reproduce: .* replay late\.ts --seed 1/);
    expect(stdout).toContain('1 passed (1 with suspicions), 0 did not');
    expect(folder.read('junit.xml')).toMatch(/failures="0"[\s\S]*<system-out>suspicion: converges/);
    const [{ suspicions }] = JSON.parse(folder.read('reports/latest/results.json')).runs;
    expect(suspicions).toMatchObject([{ property: 'converges' }]);
  });

  it('fails with --strict, and prints commands that fail again', async () => {
    const { code, stdout } = await run('--strict');
    expect(code).toBe(1);
    const [, again] = /reproduce: .* (replay .*)/.exec(stdout)!;
    expect((await capturedIn(folder, ...again.split(' '))).code).toBe(1);
    const shrunk = await capturedIn(folder, 'shrink', 'reports/late/1', '--runs', '1', '-j', '1');
    expect(shrunk.stdout).toContain('✗ converges');
  });

  it('does not fail on the stored failure of a strict run', async () => {
    const { code, stdout } = await run();
    expect([code, stdout]).toEqual([0, expect.stringMatching(/still fails .*only with --strict/)]);
    expect(stdout).not.toContain('edited');
  });

  it("says that a stored failure is from before the scenario's faults were edited", async () => {
    write('late', { ...late, faults: {} });
    const { code, stdout } = await run('--strict');
    expect([code, stdout]).toEqual([1, expect.stringMatching(/still fails .*have been edited/)]);
  });
});

it('an injected bug fails without --strict', async () => {
  const words = ['replay', 'swarm', '--seed', '7000001', '--bug', 'KIP-101'];
  const { code, stdout } = await capturedIn(folder, ...words);
  expect([code, stdout]).toEqual([1, expect.stringContaining('✗ truncates-only-divergent')]);
});
