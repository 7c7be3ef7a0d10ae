/**
 * A Python virtual environment records its own path. The length of that path shifts the heap,
 * OpenSSL mixes a heap address into its generator, and librdkafka then picks another broker.
 */

import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { cachePath } from '../workspace.ts';

/** The types of ASCII strings in Python's marshal format, whose length has one byte. */
const shortStrings = /([zZ\xfa\xda])(.)/;

export const environmentOf = (program: string): string | undefined =>
  [dirname(dirname(program))].find((folder) => fs.existsSync(join(folder, 'pyvenv.cfg')));

/** A cached folder with the files of `environment` that have `from`, with `to` in its place. */
export function relocated(environment: string, from: string, to: string): string | undefined {
  try {
    const libraries = fs
      .readdirSync(join(environment, 'lib'))
      .map((one) => `lib/${one}/site-packages`);
    const times = ['pyvenv.cfg', ...libraries].map((one) =>
      Math.floor(fs.statSync(join(environment, one)).mtimeMs),
    );
    const key = createHash('sha256')
      .update(String([environment, from, to, times]))
      .digest('hex');
    const path = cachePath(`python-${key.slice(0, 16)}`);
    if (fs.existsSync(path)) return path;
    const draft = `${path}.${process.pid}`;
    const names = libraries.flatMap((folder) =>
      fs
        .readdirSync(join(environment, folder), { recursive: true })
        .map((one) => `${folder}/${one}`),
    );
    for (const name of ['pyvenv.cfg', ...names.filter((one) => /\.(pyc|pth)$/.test(one))]) {
      const { size, mtime } = fs.statSync(join(environment, name));
      // The weights of a model can end in .pth too.
      if (name.endsWith('.pth') && size > 4_096) continue;
      const text = fs.readFileSync(join(environment, name), 'latin1');
      const changed = name.endsWith('.pyc')
        ? inBytecode(text, from, to)
        : text.replaceAll(`${from}/`, `${to}/`);
      fs.mkdirSync(dirname(join(draft, name)), { recursive: true });
      fs.writeFileSync(join(draft, name), changed, 'latin1');
      fs.utimesSync(join(draft, name), mtime, mtime);
    }
    try {
      fs.renameSync(draft, path);
    } catch {
      // Another worker was first.
      fs.rmSync(draft, { recursive: true });
    }
    return path;
  } catch {
    // In a read-only installation, a seed replays only at the same path.
    return undefined;
  }
}

function inBytecode(text: string, from: string, to: string): string {
  const pattern = new RegExp(`${shortStrings.source}${from.replace(/[^\w/]/g, '\\$&')}/`, 'gs');
  return text.replace(pattern, (whole, type: string, length: string, at: number) => {
    const before = length.charCodeAt(0);
    const after = before + to.length - from.length;
    const isFileName = text.endsWith('.py', at + 2 + before);
    return isFileName && after < 256 ? `${type}${String.fromCharCode(after)}${to}/` : whole;
  });
}
