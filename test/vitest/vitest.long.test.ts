import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parsePlan } from '../../src/trial/scenario/plan.ts';

const root = resolve(import.meta.dirname, '../..');
const attachments = mkdtempSync(join(tmpdir(), 'ordeal-attachments-'));
const junit = join(attachments, 'junit.xml');

interface Outcome {
  readonly fullName: string;
  readonly status: 'passed' | 'failed';
  readonly failureMessages: readonly string[];
}

let outcomes: readonly Outcome[];

beforeAll(() => {
  const config = join(import.meta.dirname, 'project/vitest.config.ts');
  const json = join(attachments, 'results');
  const { stderr } = spawnSync(
    process.execPath,
    [
      ...[join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--config', config],
      ...['--reporter=json', `--outputFile.json=${json}`],
      // What it says of a test that timed out stands in this one alone.
      ...['--reporter=junit', `--outputFile.junit=${junit}`],
    ],
    { cwd: root, encoding: 'utf8', env: { ...process.env, ATTACHMENTS: attachments } },
  );
  expect(existsSync(json), stderr).toBe(true);
  const report = JSON.parse(readFileSync(json, 'utf8')) as {
    testResults: { assertionResults: Outcome[] }[];
  };
  outcomes = report.testResults.flatMap(({ assertionResults }) => assertionResults);
});
afterAll(() => rmSync(attachments, { recursive: true }));

const named = (name: string): Outcome => outcomes.find(({ fullName }) => fullName === name)!;

describe('a scenario as tests of vitest', () => {
  it('passes once for each seed where its promises hold', () => {
    expect(named('quiet seed 1').status).toBe('passed');
    expect(named('quiet seed 2').status).toBe('passed');
  });

  it('fails with the story and the command that runs the seed again, its plan attached', () => {
    const { status, failureMessages } = named('too-slow seed 1');
    expect(status).toBe('failed');
    expect(failureMessages[0]).toMatch(
      /acknowledged-promptly.*\n.*waited for more than five seconds/,
    );
    expect(failureMessages[0]).toContain(
      'reproduce: npx vitest run test/vitest/project/orders.trials.ts -t "too-slow (> )?seed 1$"',
    );
    const [file] = readdirSync(attachments).filter((name) => name.endsWith('.json'));
    const plan = parsePlan(readFileSync(join(attachments, file!), 'utf8'), file!);
    expect(plan.scenario).toBe('too-slow');
  });

  it('ends a trial with its test', () => {
    expect(named('endless seed 1').status).toBe('failed');
    expect(readFileSync(junit, 'utf8')).toMatch(
      /name="endless &gt; seed 1"[^>]*>\s*<failure message="Test timed out in 500ms/,
    );
  });
});
