import { execFileSync } from 'node:child_process';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

const root = new URL('../../', import.meta.url);

it('leaves dist/ alone when npx runs in a checkout, because other commands may use it', () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'ordeal-prepare-')));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  const checkout = join(folder, 'checkout');
  for (const name of ['bin', 'package.json'])
    cpSync(new URL(name, root), join(checkout, name), { recursive: true });
  symlinkSync(new URL('node_modules', root), join(checkout, 'node_modules'));
  mkdirSync(join(checkout, 'dist'));
  writeFileSync(join(checkout, 'dist/in-use.js'), '');
  writeFileSync(join(checkout, 'bin/ordeal.js'), "#!/usr/bin/env node\nconsole.log('started');\n");
  const env = { PATH: process.env.PATH, HOME: folder };
  const output = execFileSync('npx', ['--offline', 'ordeal'], { cwd: checkout, env });
  expect([String(output), existsSync(join(checkout, 'dist/in-use.js'))]).toEqual([
    'started\n',
    true,
  ]);
});
