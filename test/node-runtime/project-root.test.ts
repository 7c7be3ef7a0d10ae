import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { projectRoot } from '../../src/node-runtime/project-root.ts';
import { writePackage } from './stage.ts';

it.each([
  ['the nearest Git repository', ['.git/HEAD', 'a/.git', 'a/b/pnpm-workspace.yaml'], 'a'],
  ['the outermost package', ['a/package.json', 'a/b/package.json'], 'a'],
  ['a folder with a Compose file', ['a/compose.yaml', 'a/b/c/package.json'], 'a'],
  ['the folder itself', [], 'a/b/c'],
  ['not HOME, if that has only a repository of dotfiles', ['.git/HEAD', 'a/package.json'], 'a'],
  ['a HOME that is a repository with a package', ['.git/HEAD', 'package.json', 'a/nx.json'], ''],
  ['not HOME, if that has only a stray package', ['package.json', 'a/b/nx.json'], 'a/b'],
])('the root of a project is %s', (_, files, expected) => {
  const home = writePackage(Object.fromEntries(files.map((name) => [name, ''])));
  vi.stubEnv('HOME', home);
  expect(projectRoot(join(home, 'a/b/c'))).toBe(join(home, expected));
});
