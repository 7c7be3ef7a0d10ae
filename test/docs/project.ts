/** A temporary project as `ordeal init` leaves it, in which the manual's samples run. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { init } from '../../src/init/init.ts';
import { root } from './pages.ts';

export interface Project {
  readonly path: string;
  write(file: string, text: string): void;
}

/** The project is the working directory while the tests of the calling file run. */
export function temporaryProject(): Project {
  const path = mkdtempSync(join(tmpdir(), 'ordeal-manual-'));
  const write = (file: string, text: string): void => {
    mkdirSync(dirname(join(path, file)), { recursive: true });
    writeFileSync(join(path, file), text);
  };
  write('package.json', '{ "name": "shop" }');
  symlinkSync(join(root, 'node_modules'), join(path, 'node_modules'));
  init(path);
  beforeAll(() => process.chdir(path));
  afterAll(() => {
    process.chdir(root);
    rmSync(path, { recursive: true, force: true });
  });
  return { path, write };
}
