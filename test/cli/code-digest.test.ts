import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { scenarioDigest } from '../../src/sweep/code-digest.ts';
import { scenario } from '../../src/trial/scenario/validate.ts';

const root = mkdtempSync(join(tmpdir(), 'ordeal-digest-'));
afterAll(() => rmSync(root, { recursive: true }));

const project: Record<string, string> = {
  'package.json': '{ "type": "module" }',
  'scenarios/orders.ts': "import { scenario } from 'ordeal';\nimport './shared.js';",
  'scenarios/shared.ts': '',
  'service/main.js': "import 'client';\nawait import('./late.cjs');\nread('config/app.yaml');",
  'service/late.cjs': "if (process.env.X) require('./lazy');",
  'service/lazy.js': '',
  'config/app.yaml': '',
  'node_modules/client/package.json':
    '{ "name": "client", "version": "1.0.0", "dependencies": { "deep": "*" } }',
  'node_modules/client/index.js': '',
  'node_modules/deep/package.json': '{ "name": "deep", "version": "1.0.0" }',
};

/** Each call checks the project out in another directory. */
function digestWith(changes: Record<string, string>, env = {}): string {
  const folder = mkdtempSync(join(root, 'project-'));
  for (const [name, text] of Object.entries({ ...project, ...changes })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const machines = { billing: { entry: join(folder, 'service/main.js'), env } };
  const value = scenario({ name: 'orders', description: 'Orders are paid.', machines });
  return scenarioDigest(join(folder, 'scenarios/orders.ts'), value);
}

describe('the digest of a scenario', () => {
  const original = digestWith({});

  it('does not depend on the directory or on unrelated files', () => {
    expect(digestWith({ 'README.md': 'new', 'service/unused.js': 'new' })).toBe(original);
  });

  it.each(Object.keys(project).filter((name) => !name.endsWith('package.json')))(
    'changes with %s',
    (name) => expect(digestWith({ [name]: `${project[name]}\n// edited` })).not.toBe(original),
  );

  it('changes with the version of an indirect dependency, and with a value', () => {
    const deep = { 'node_modules/deep/package.json': '{ "name": "deep", "version": "1.0.1" }' };
    expect(digestWith(deep)).not.toBe(original);
    expect(digestWith({}, { MODE: 'fast' })).not.toBe(original);
  });
});
