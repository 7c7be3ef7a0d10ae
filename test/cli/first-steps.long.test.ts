import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { docs } from '../../src/cli/commands/docs.ts';
import { init } from '../../src/init/init.ts';

let project: string;

beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'ordeal-init-'));
});
afterEach(() => rmSync(project, { recursive: true }));

const read = (file: string): string => readFileSync(join(project, file), 'utf8');

describe('ordeal init', () => {
  it('writes a scenario, a test, a workflow and a section for agents', () => {
    writeFileSync(join(project, 'package.json'), '{ "devDependencies": { "vitest": "4" } }');
    const said = init(project);
    for (const file of ['.github/workflows/ordeal.yml', 'AGENTS.md', 'test/orders.test.ts']) {
      expect(said).toMatch(new RegExp(`^written +${file}$`, 'm'));
    }
    expect(read('scenarios/orders.ts')).toContain("name: 'orders'");
    expect(said).toContain('npx vitest run');
  });

  it('overwrites nothing, and adds its section once to an AGENTS.md that is there', () => {
    writeFileSync(join(project, 'package.json'), '{ "devDependencies": { "vitest": "4" } }');
    writeFileSync(join(project, 'AGENTS.md'), '# My project\n');
    mkdirSync(join(project, 'scenarios'));
    writeFileSync(join(project, 'scenarios/orders.ts'), 'mine');
    const said = init(project);
    expect(said).toMatch(/^left as it is +scenarios\/orders.ts$/m);
    expect(read('scenarios/orders.ts')).toBe('mine');
    expect(read('AGENTS.md')).toMatch(/^# My project\n\n## Ordeal: /);
    const before = read('AGENTS.md');
    init(project);
    expect(read('AGENTS.md')).toBe(before);
  });

  it.each([
    [{ devDependencies: { mocha: '11' } }, 'mocha test/orders.test.js'],
    [
      { devDependencies: { vitest: '4' }, scripts: { test: 'jest --ci' } },
      'jest test/orders.test.js',
    ],
    [{ scripts: { test: 'tsx --test' } }, 'node --test test/orders.test.js'],
    [
      { scripts: { test: 'jest' }, jest: { rootDir: 'src', testRegex: '.*\\.spec\\.ts$' } },
      'jest src/orders.ordeal.spec.ts',
    ],
  ])('writes the test for the runner of %j', (manifest, command) => {
    writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
    const said = init(project);
    expect(said).toContain(command);
    expect(said).not.toMatch(/vitest|orders\.test\.ts/);
    expect(read(command.split(' ').at(-1)!)).toContain("assertPasses('scenarios/orders.ts'");
  });

  it('names the file that it cannot write', () => {
    writeFileSync(join(project, 'package.json'), '{}');
    writeFileSync(join(project, 'scenarios'), 'a file where the folder would be');
    expect(() => init(project)).toThrow('init: scenarios/orders.ts cannot be written: E');
  });

  it('wants a project', () => {
    expect(() => init(project)).toThrow('run npm init there first');
  });
});

describe('ordeal docs', () => {
  it('lists the pages, and prints one', () => {
    expect(docs(undefined)).toMatch(/^ordeal docs reference\/scenario +Scenario fields$/m);
    expect(docs('reference/scenario')).toMatch(/^# Scenario fields\n/);
    expect(docs('docs/reference/scenario.md')).toBe(docs('scenario'));
    expect(docs('faults')).not.toMatch(/<!--|\n{3}/);
    expect(() => docs('../README')).toThrow('is not one of ');
  });

  it('accepts a name without its folder', () => {
    for (const name of ['api', 'ci', 'clients', 'data-directory'])
      expect(docs(name)).toMatch(/^# /);
  });
});
