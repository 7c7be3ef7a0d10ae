/**
 * Compiles and runs the code samples of the README and the guides. A sample is either an excerpt of
 * a file in examples/ or templates/, which have their own tests, or a whole file whose first line
 * is `// <path>`. Of those, a scenario must pass seed 1, a test file runs as part of this one, and
 * a program that is followed by a `text` block must print it. Any other file must be used by one of
 * these.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { type Scenario, trial } from '../../src/index.ts';
import { fencesOf, filesIn, guides, read, root } from './pages.ts';
import { temporaryProject } from './project.ts';

const project = temporaryProject();
// The guides come after Getting started, in which the reader fixes the example's bug.
const service = readFileSync(join(project.path, 'service/billing.ts'), 'utf8');
project.write('service/billing.ts', service.replace(/(.*commitOffsets.*\n)(.*\n)/, '$2$1'));

const samples = ['README.md', 'docs/getting-started.md', ...guides].flatMap((page) =>
  fencesOf(read(page)).flatMap(({ language, code }, index, all) => {
    if (language !== 'ts' && language !== 'js') return [];
    const next = all[index + 1];
    const path = /^\/\/ (\S+\.\w+)\n/.exec(code)?.[1] ?? '';
    return [{ page, path, code, prints: next?.language === 'text' ? next.code : null }];
  }),
);

const unindented = (code: string): string => code.replaceAll(/^ +/gm, '');
const shipped = filesIn('examples', 'templates').map((file) => unindented(read(file)));
const files = samples.filter(({ path }) => path !== '');
for (const { path, code } of files) project.write(path, code);

const scenarios = files.filter(({ path }) => path.startsWith('scenarios/'));
const tests = files.filter(({ path }) => path.endsWith('.test.ts'));
const programs = files.filter(({ prints }) => prints !== null);

/** Longer scenarios are shortened to this. */
const mostChaosMs = 15_000;

describe('a code sample of the manual', () => {
  it('is an excerpt of a shipped file, or a file that runs', () => {
    const run = [...scenarios, ...tests, ...programs];
    const untested = samples.filter((sample) =>
      sample.path === ''
        ? !shipped.some((file) => file.includes(unindented(sample.code)))
        : !run.includes(sample) && !run.some(({ code }) => code.includes(basename(sample.path))),
    );
    expect(untested.map(({ page, code }) => `${page}: ${code.slice(0, 80)}`)).toEqual([]);
  });

  it('compiles against the types of the package', () => {
    const typed = files.map(({ path }) => path).filter((path) => path.endsWith('.ts'));
    const config = {
      extends: join(root, 'tsconfig.json'),
      compilerOptions: { module: 'preserve', moduleResolution: 'bundler' },
      include: [join(root, 'src/**/*.d.ts')],
      files: typed,
    };
    project.write('samples.tsconfig.json', JSON.stringify(config));
    const tsc = join(root, 'node_modules/.bin/tsc');
    const { stdout, status } = spawnSync(tsc, ['--noEmit', '-p', 'samples.tsconfig.json']);
    expect([String(stdout), status]).toEqual(['', 0]);
  });

  it.each(scenarios)('is a scenario that passes under its faults: $path', async ({ path }) => {
    const { default: given } = (await import(join(project.path, path))) as { default: Scenario };
    const phases = { ...given.phases, chaosMs: Math.min(given.phases.chaosMs, mostChaosMs) };
    const { result } = await trial({ ...given, phases }, { seed: 1 });
    expect(result).toMatchObject({ verdict: 'pass', violations: [] });
    expect(result.faults.some(({ tookEffect }) => tookEffect)).toBe(true);
  });

  it.each(programs)('prints what the page says: $path', async ({ path, prints }) => {
    const log = vi.spyOn(console, 'log').mockImplementation(() => {});
    await import(join(project.path, path));
    const lines = log.mock.calls.map((words) => `${words.join(' ')}\n`);
    log.mockRestore();
    expect(lines.join('')).toBe(prints);
  });
});

for (const { path } of tests) await import(join(project.path, path));
