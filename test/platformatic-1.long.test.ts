// @slowest
/** The lines of docs/clients.md about @platformatic/kafka, on the release in which they were found. */
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';

const root = resolve(import.meta.dirname, '..');
const page = readFileSync(join(root, 'docs/clients.md'), 'utf8');
const lines = page.matchAll(/^\| platformatic.*\| `([a-z-]+)` \| `npx ordeal (replay [^`]+)`/gm);
const [release] = /@platformatic\/kafka@[\d.]+\d/.exec(page);

// A copy of the checkout finds that release first, and every other package further up.
const top = mkdtempSync(join(tmpdir(), 'platformatic-1-'));
const [older, clone] = [join(top, 'older'), join(top, 'older/clone')];
beforeAll(() => {
  for (const part of ['bin', 'src', 'scenarios', 'package.json'])
    cpSync(join(root, part), join(clone, part), { recursive: true });
  const flags = ['--prefer-offline', '--ignore-scripts', '--no-audit', '--no-fund'];
  execFileSync('npm', ['install', '--prefix', older, ...flags, release]);
  symlinkSync(join(root, 'node_modules'), join(top, 'node_modules'));
});
afterAll(() => rmSync(top, { recursive: true }));

it.each([...lines].map(([, ...told]) => told))('shows %s with %s', (property, command) => {
  const words = ['bin/ordeal.js', ...command.split(' ')];
  const { stdout, stderr } = spawnSync('node', words, { cwd: clone, encoding: 'utf8' });
  expect(stdout + stderr).toContain(`✗ ${property} `);
});
