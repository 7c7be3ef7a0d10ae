// @slowest
import { existsSync, readFileSync } from 'node:fs';
import { afterAll, describe, expect, it } from 'vitest';
import { historicalBugs } from '../../src/kafka-suite/bugs/registry.ts';
import { parseBudget } from '../../src/sweep/budget.ts';
import { UsageError } from '../../src/sweep/exit.ts';
import { parsePlan } from '../../src/trial/scenario/plan.ts';
import { captured } from './captured.ts';
import { ScenarioFolder } from './scenario-folder.ts';
import { keepWorkersWarm } from './warm-workers.ts';

keepWorkersWarm();

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

describe('a budget', () => {
  it('is a time or a number of trials', () => {
    expect(parseBudget('500t').trials).toBe(500);
    expect(parseBudget('90s').wallMs).toBe(90_000);
    expect(parseBudget('10m').wallMs).toBe(600_000);
    for (const wrong of ['', '10', '0t', 'm', '1.5m', '-1t', '10 m'])
      expect(() => parseBudget(wrong), wrong).toThrow(UsageError);
  });
});

describe('ordeal hunt', () => {
  const hunt = (name: string, workers: string) =>
    captured(
      'hunt',
      folder.file(`${name}.ts`),
      ...['--budget', '6t', '-j', workers, '--no-shrink', '--output-dir', folder.file('hunts')],
    );

  it('is the same with any number of workers, and tells how coverage grew', async () => {
    const [one, two] = [await hunt('calm', '1'), await hunt('calm', '2')];
    expect(one.code).toBe(0);
    expect(one.stderr).toMatch(/^1\/6 runs, 0 failed, /);
    expect(one.stdout).toMatch(
      /^6 trials, \d+ coverage features reached \(by trial number, 1: \d+.*, 0 distinct/m,
    );
    expect(two.stdout).toBe(one.stdout);
  });

  it('tells each distinct failure once, with a plan that replays', async () => {
    const { code, stdout } = await hunt('unhealed', '2');
    expect(code).toBe(1);
    expect(stdout.match(/^✗ converges/gm)).toHaveLength(1);
    expect(stdout).toContain('1 distinct failure\n');
    expect(stdout).toMatch(/^converges-\w+ +new +\d+ +unhealed \d+ /m);
    const file = /--plan (\S+plan\.json)/.exec(stdout)![1]!;
    expect(existsSync(file)).toBe(true);
    const plan = parsePlan(readFileSync(file, 'utf8'), file);
    const replayed = await captured(
      ...['replay', folder.file('unhealed.ts'), '--seed', plan.seed, '--plan', file],
      ...['--output-dir', folder.file('replays')],
    );
    expect(replayed.code).toBe(1);
  });

  it('does not end well where its corpus is lost', async () => {
    const words = ['hunt', folder.file('calm.ts'), '--budget', '1t', '-j', '1', '--corpus'];
    const file = await captured(...words, folder.file('calm.ts'));
    expect(file).toMatchObject({ code: 64, stdout: '' });
    expect(file.stderr).toContain('--corpus: EEXIST');
    const lost = await captured(...words, '/proc');
    expect(lost.code).toBe(70);
    expect(lost.stderr).toContain('could not save the corpus: ');
  });

  it('refuses what it cannot do', async () => {
    expect(await captured('hunt', '--budget', 'soon')).toMatchObject({ code: 64 });
    expect(await captured('hunt', 'no-such-scenario')).toMatchObject({ code: 64 });
  });
});

describe('ordeal bugs', () => {
  it('lists every bug with its sentence', async () => {
    const { code, stdout } = await captured('bugs');
    expect(code).toBe(0);
    for (const { id, sentence } of historicalBugs) {
      expect(stdout).toContain(id);
      expect(stdout).toContain(sentence);
    }
  });

  it('searches for one blind, and writes its page', async () => {
    const page = folder.file('catalogue.md');
    // The first plan of this seed has a light load.
    const flags = [
      '--hunt',
      '--seed',
      '9',
      '--trials',
      '1',
      '-j',
      '1',
      '--no-shrink',
      '--page',
      page,
    ];
    const { code, stdout } = await captured('bugs', 'kip-101', ...flags);
    expect(code).toBe(0);
    expect(stdout).toMatch(/^KIP-101: random seeds, .+\nKIP-101: guided search, .+$/m);
    expect(stdout).toMatch(/ trial 1 \(\S+\)/);
    expect(readFileSync(page, 'utf8')).toContain('| KIP-101 | 0.11 |');
  });

  it('knows only what is in the catalogue', async () => {
    expect(await captured('bugs', 'KAFKA-1')).toMatchObject({ code: 64 });
    const words = ['replay', folder.file('calm.ts'), '--seed', '1', '--bug', 'KAFKA-1'];
    expect(await captured(...words, '--output-dir', folder.file('none'))).toMatchObject({
      code: 64,
    });
  });
});

describe('the catalogue', () => {
  it('has each bug once, each with a rule that differs', () => {
    expect(new Set(historicalBugs.map(({ id }) => id)).size).toBe(historicalBugs.length);
    for (const { rules } of historicalBugs) expect(Object.values(rules).length).toBeGreaterThan(0);
  });
});
