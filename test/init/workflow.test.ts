import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { parse } from 'yaml';
import { templateFiles, writeFiles } from '../../src/init/write/project-files.ts';

function projectWith(files) {
  const project = join(mkdtempSync(join(tmpdir(), 'ordeal-workflow-')), 'project');
  onTestFinished(() => rmSync(dirname(project), { recursive: true }));
  for (const [name, text] of Object.entries({ 'package.json': '{}', ...files })) {
    mkdirSync(dirname(join(project, name)), { recursive: true });
    writeFileSync(join(project, name), text);
  }
  return project;
}

const installs = (project, folders = []) =>
  parse(templateFiles(project, folders).get('.github/workflows/ordeal.yml'))
    .jobs.trials.steps.slice(2, -2)
    .map((step) => Object.values(step).join(' in '));

it('installs each package with the manager of its lock file', () => {
  const project = projectWith({
    'package-lock.json': '',
    'a/pnpm-lock.yaml': "lockfileVersion: '6.0'",
    'b/package.json': '{ "packageManager": "yarn@1.22.0", "workspaces": ["*"] }',
    'b/package-lock.json': '',
    'b/yarn.lock': '',
    'b/member/package.json': '{}',
    'c/package.json': '{}',
    'd/bun.lock': '',
  });
  expect(installs(project, ['src', 'a/src', 'b/member', 'c', join(project, 'd')])).toEqual([
    'oven-sh/setup-bun@v2',
    'npm ci',
    'npx --yes pnpm@8 install --frozen-lockfile in a',
    'npx --yes yarn@1 install --frozen-lockfile in b',
    'npm install in c',
    'bun install --frozen-lockfile in d',
  ]);
});

it('keeps a copy of a tarball from outside the project, and says so', () => {
  const project = projectWith({
    'package.json': '{ "devDependencies": { "ordeal": "file:../o.tgz" } }',
    '../o.tgz': 'packed',
  });
  expect(installs(project)[0]).toBe('npm pkg set devDependencies.ordeal=file:./.github/ordeal.tgz');
  expect(writeFiles(project, templateFiles(project))).toContain('ordeal.tgz. Commit it');
  expect(readFileSync(join(project, '.github/ordeal.tgz'), 'utf8')).toBe('packed');
});
