/**
 * A Python virtual environment records its own path. The length of that path shifts the heap,
 * OpenSSL mixes a heap address into its generator, and librdkafka then picks another broker.
 */

import * as fs from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { isFolder } from '../files/root.ts';

/** The weights of a model can end in .pth too, and a program in `bin` can be a binary. */
const mostTextBytes = 65_536;

export const isEnvironment = (folder: string): boolean => fs.existsSync(join(folder, 'pyvenv.cfg'));

export const environmentOf = (program: string): string | undefined =>
  [dirname(dirname(program))].find(isEnvironment);

/** Writes to `patch` those files of `environment` that have paths, as `inside` changes them. */
export function relocate(
  environment: string,
  patch: string,
  inside: (text: string) => string,
): void {
  const list = (folder: string): string[] =>
    isFolder(join(environment, folder))
      ? fs.readdirSync(join(environment, folder)).map((name) => join(folder, name))
      : [];
  const packages = list('lib').flatMap((folder) => list(`${folder}/site-packages`));
  const finders = packages.filter((name) => /\.pth$|__editable__.*\.py$/.test(name));
  for (const name of ['pyvenv.cfg', ...list('bin'), ...finders]) {
    const [from, to] = [join(environment, name), join(patch, name)];
    const file = fs.lstatSync(from);
    fs.mkdirSync(dirname(to), { recursive: true });
    if (file.isSymbolicLink()) {
      fs.rmSync(to, { force: true });
      fs.symlinkSync(inside(resolve(dirname(from), fs.readlinkSync(from))), to);
    }
    if (!file.isFile() || file.size > mostTextBytes) continue;
    const text = fs.readFileSync(from, 'utf8');
    if (/[\0\ufffd]/.test(text)) continue;
    const kept = name === 'pyvenv.cfg' ? text.replace(/^(command|prompt) *=.*\n/gm, '') : text;
    fs.writeFileSync(to, inside(kept), { mode: file.mode });
  }
}
