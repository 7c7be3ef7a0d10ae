// @slowest
/** The @platformatic/kafka lines of scenarios/client-bugs/README.md, on the affected release. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '..');
const page = readFileSync(join(root, 'scenarios/client-bugs/README.md'), 'utf8');
const lines = page.matchAll(
  /^\| platformatic.*\| `([a-z-]+)` \| `npx ordeal replay (?:scenarios\/)?([\w/-]+)\S* --seed (\d+) --plan (\S+)`/gm,
);
const [release] = /@platformatic\/kafka@[\d.]+\d/.exec(page);

// A copy of the checkout finds that release first, and every other package further up.
const top = mkdtempSync(join(tmpdir(), 'platformatic-1-'));
const [older, clone] = [join(top, 'older'), join(top, 'older/clone')];
beforeAll(() => {
  // With their times, the built files are not built again.
  for (const part of ['bin', 'src', 'scenarios', 'package.json', 'dist/src', 'dist/scenarios'])
    if (existsSync(join(root, part)))
      cpSync(join(root, part), join(clone, part), { recursive: true, preserveTimestamps: true });
  const flags = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', '--prefix', older, ...flags, release]);
  symlinkSync(join(root, 'node_modules'), join(top, 'node_modules'));
});
afterAll(() => rmSync(top, { recursive: true }));

// One process runs all plans, because a cold trial costs several warm ones.
const script = `
  await (await import('./bin/build-sources.js')).buildSources();
  const { readPlan, trial } = await import('./dist/src/index.js');
  for (const [, name, seed, file] of JSON.parse(process.argv[1])) {
    const { default: given } = await import('./dist/scenarios/' + name + '.js');
    const { result } = await trial(given, { seed, plan: await readPlan(file) });
    console.log(JSON.stringify(result.violations.map((one) => one.property)));
  }`;

it('each plan breaks the property that its line names', () => {
  const plans = [...lines].map(([, ...told]) => told);
  expect(plans).toHaveLength(page.match(/^\| platformatic/gm).length);
  const words = ['--input-type=module', '--eval', script, JSON.stringify(plans)];
  const output = execFileSync('node', words, { cwd: clone, encoding: 'utf8' });
  const broken = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line));
  expect(broken).toEqual(plans.map(([property]) => expect.arrayContaining([property])));
});
