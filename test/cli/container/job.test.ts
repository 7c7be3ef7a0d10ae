import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { sharedFolders } from '../../../src/cli/container/folders.ts';
import { installations } from '../../../src/cli/container/packages.ts';
import { variablesFor } from '../../../src/cli/container/variables.ts';
import { folderWith } from './kit.ts';

describe('the folders that a container sees', () => {
  it('include the whole repository around a path', () => {
    const top = folderWith({ '.git/HEAD': '', 'app/package.json': '{}' });
    expect(sharedFolders([join(top, 'app/new/reports')])).toContain(top);
  });

  it('include the target of a link that leaves the project', () => {
    const [top, elsewhere] = [folderWith({ 'package.json': '{}' }), folderWith({})];
    symlinkSync(elsewhere, join(top, 'reports'));
    expect(sharedFolders([join(top, 'reports')])).toContain(elsewhere);
  });

  it("never hide the image's own files", () => {
    expect(() => sharedFolders(['/etc/a.ts'])).toThrow('/etc cannot be shared');
  });
});

describe('the variables of a container', () => {
  it("are the shell's, without its toolchains and the files that are not shared", () => {
    const top = folderWith({ 'shop/.env': '', 'key.pem': '' });
    const kept = { BUG: '1', SETTINGS: join(top, 'shop/.env'), npm_config_registry: 'a' };
    const left = { PATH: '/bin', JAVA_HOME: 'a', KEY: join(top, 'key.pem'), npm_config_cache: 'a' };
    expect(variablesFor({ ...kept, ...left }, [join(top, 'shop')], false)).toEqual(kept);
  });
});

describe("the installation of Linux's packages", () => {
  it.each([
    ['package-lock.json', '', 'npm ci'],
    ['pnpm-lock.yaml', '', '--package pnpm@9.1.0 pnpm install --frozen-lockfile'],
    ['yarn.lock', '', '--package yarn@latest yarn install --frozen-lockfile'],
    ['yarn.lock', '__metadata:', '@yarnpkg/cli-dist@latest yarn install --immutable'],
  ])('for %s with "%s" runs "%s"', (lockFile, text, command) => {
    const top = folderWith({ [lockFile]: text, 'package.json': '{"packageManager":"pnpm@9.1.0"}' });
    const [only] = installations(top, join(top, 'node_modules/ordeal'));
    expect(only!.command.join(' ')).toContain(command);
  });

  it('replaces the node_modules of each member of a workspace', () => {
    const top = folderWith({
      'package-lock.json': '',
      'package.json': '{"workspaces":["apps/*"]}',
      'apps/shop/package.json': '{}',
    });
    const all = installations(join(top, 'apps/shop'), join(top, 'node_modules/ordeal'));
    expect(all.flatMap(({ targets }) => targets)).toEqual([
      join(top, 'node_modules'),
      join(top, 'apps/shop/node_modules'),
    ]);
  });

  it('needs a lock file that has Ordeal', () => {
    const top = folderWith({});
    expect(() => installations(top, top)).toThrow('npm install --save-dev ordeal');
  });
});
