import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';

/** A temporary folder with these files, all of them executable. */
export function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const top = fs.realpathSync(fs.mkdtempSync(join(tmpdir(), 'ordeal-flag-')));
  onTestFinished(() => fs.rmSync(top, { recursive: true }));
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(dirname(join(top, name)), { recursive: true });
    fs.writeFileSync(join(top, name), content, { mode: 0o755 });
  }
  return top;
}

/** The start of an ELF file for that machine number. */
export const elfFor = (machine: number): Buffer =>
  Buffer.from([0x7f, ...Buffer.from('ELF'), ...Buffer.alloc(14), machine, 0]);
