/**
 * Fails when a name of a release disappears, or a type becomes `any`, optional or narrower, or gains
 * a required member. `surface/record.ts` wrote each release's `names.json`, `types.json` and
 * `shapes.json.br` from its checkout. Each `program.ts` and
 * `implementations.ts` was written against its release: never edit one to make this test pass.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { scenario } from 'ordeal';
import { cluster } from 'ordeal/cluster';
import { afterAll, describe, expect, it } from 'vitest';
import { captured } from '../cli/captured.ts';
import { keepWorkersWarm } from '../cli/warm-workers.ts';
import { mockErrors, notAdmitted } from './surface/admitted.ts';
import {
  commandNames,
  jsonFields,
  rejection,
  routeNames,
  scenarioNames,
  uses,
} from './surface/names.ts';
import { shapeChanges } from './surface/shape-changes.ts';
import { readShapes } from './surface/shapes.ts';
import { Types } from './surface/types.ts';

keepWorkersWarm();

const fixtures = resolve(import.meta.dirname, '../fixtures/released');
const commits = readdirSync(fixtures).filter((name) =>
  existsSync(join(fixtures, name, 'names.json')),
);
const programOf = (commit: string): string => join(fixtures, commit, 'program.ts');
const implementationsOf = (commit: string): string => join(fixtures, commit, 'implementations.ts');
const recorded = (commit: string, file: string) =>
  JSON.parse(readFileSync(join(fixtures, commit, file), 'utf8'));

const release = { ordeal: captured, cluster };
const commands = await commandNames(release);
const today = {
  commands,
  scenarios: await scenarioNames(release),
  fields: await jsonFields(release, commands),
  routes: await routeNames(release),
};
const typedMock = join(fixtures, '../mock-trial-types.ts');
const types = new Types(
  resolve(import.meta.dirname, '../..'),
  [typedMock, ...commits.map(programOf), ...commits.map(implementationsOf)].filter(existsSync),
);
afterAll(() => types.close());
const shapes = types.shapes();

/**
 * Names to which 2ca0dccc gave another meaning. The meaning of 2ca8315d is checked under the name
 * that `docs/upgrading.md` gives for it.
 */
function renamed(commit: string, name: string): string {
  if (commit !== '2ca8315d') return name;
  return name
    .replace(/^ordeal: type FaultKind$/, 'ordeal: type FaultKindName')
    .replace('.evidence[]', '.evidenceText[]');
}

it('covers every release so far', () => {
  expect(commits).toEqual(
    expect.arrayContaining([
      '2ca8315d',
      '2ca0dccc',
      'c3e5548e',
      '7b1d7bca',
      '29b77c07',
      'aa27e856',
      '6bb45ef1',
    ]),
  );
});

describe.each(commits)('release %s', (commit) => {
  const names: Record<string, string[]> = recorded(commit, 'names.json');

  it.each(['commands', 'scenarios', 'fields', 'routes'] as const)('keeps its %s', (kind) => {
    expect(names[kind]!.filter((name) => !today[kind].includes(renamed(commit, name)))).toEqual([]);
  });

  it.each(['faultKinds', 'properties'] as const)('keeps the names of its %s', (kind) => {
    expect(names[kind]!.length).toBeGreaterThan(10);
    expect(names[kind]!.flatMap((name) => rejection(scenario, uses[kind](name)) ?? [])).toEqual([]);
  });

  it('keeps its exports, and their members, parameters and literals, and requires no more', () => {
    const [{ edges }, ...nodes] = recorded(commit, 'types.json');
    const exports = Object.entries(edges).map(([name, node]) => [renamed(commit, name), node]);
    const breaks = types.breaksOf([{ edges: Object.fromEntries(exports) }, ...nodes]);
    expect(notAdmitted(commit, breaks)).toEqual([]);
  });

  it('has no type that became any, optional or narrower, or gained a required member', () => {
    const [first, ...others] = readShapes(join(fixtures, commit));
    const exports = Object.entries(first.parts).map(([name, one]) => [renamed(commit, name), one]);
    const released = [{ ...first, parts: Object.fromEntries(exports) }, ...others];
    expect(notAdmitted(commit, shapeChanges(released, shapes))).toEqual([]);
  });

  it.runIf(existsSync(implementationsOf(commit)))(
    'has implementations with only the admitted compile errors',
    () => {
      const errors = (mockErrors[commit] ?? []).map((one) => expect.stringMatching(one));
      expect(types.errorsIn(implementationsOf(commit))).toEqual(errors);
    },
  );

  it.runIf(existsSync(programOf(commit)))(
    'has a program that still compiles and runs',
    async () => {
      expect(types.errorsIn(programOf(commit))).toEqual([]);
      const program = await import(programOf(commit));
      await program.main(captured);
    },
  );
});

it('types a mock of a trial and its overrides', () => {
  expect(types.errorsIn(typedMock)).toEqual([]);
});

it('notices an export, a member and a literal that are gone', () => {
  const graph = [
    { edges: { 'ordeal: value gone': -1, 'ordeal: type TrialResult': 1 } },
    { edges: { '.lost': -1, '.verdict': 2 } },
    { literals: ['pass', 'maybe'] },
  ];
  expect(types.breaksOf(graph).filter((one) => !one.endsWith('required'))).toEqual([
    'ordeal: value gone',
    'ordeal: type TrialResult.lost',
    "ordeal: type TrialResult.verdict 'maybe'",
  ]);
});

it('notices a required member that is new or was optional', () => {
  const graph = [
    { edges: { 'ordeal: type RunningDependency': 1 } },
    { edges: { '.isReady': -1 }, optional: ['.isReady'] },
  ];
  expect(types.breaksOf(graph)).toEqual([
    'ordeal: type RunningDependency.program is required',
    'ordeal: type RunningDependency.isReady is required',
  ]);
});
