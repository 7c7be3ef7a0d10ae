/** Recognizes a program that was built for another system or processor. */

import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs';

/** By ELF machine number, the name and the values of `process.arch` that can run it. */
const processors: Readonly<Record<number, readonly string[]>> = {
  3: ['x86', 'x64', 'ia32'],
  40: ['32-bit Arm', 'arm64', 'arm'],
  62: ['x86-64', 'x64'],
  183: ['arm64', 'arm64'],
};
const handlers = '/proc/sys/fs/binfmt_misc';

/** For example `macOS` or `Linux on arm64`. Undefined if this host may be able to run it. */
export function foreignSystemOf(
  path: string,
  { platform, arch }: { readonly platform: string; readonly arch: string } = process,
): string | undefined {
  const head = headOf(path);
  const magic = head.toString('hex', 0, 4);
  if (hasEmulator(head)) return undefined;
  if (/^(c[ef]faedfe|cafebab[ef])$/.test(magic)) return platform === 'darwin' ? undefined : 'macOS';
  // Shells run an Actually Portable Executable as a script.
  if (/^MZ(?!qFpD)/.test(head.toString('latin1'))) return 'Windows';
  if (magic !== '7f454c46') return undefined;
  const [name = 'another processor', ...runsOn] = processors[head.readUInt16LE(18)] ?? [];
  const isOther = arch === 'x64' || arch === 'arm64' ? !runsOn.includes(arch) : runsOn.length > 0;
  return platform === 'darwin' || isOther ? `Linux on ${name}` : undefined;
}

function headOf(path: string): Buffer {
  const head = Buffer.alloc(128);
  try {
    const file = openSync(path, 'r');
    readSync(file, head, 0, head.length, 0);
    closeSync(file);
  } catch {
    // A program need not be readable.
  }
  return head;
}

/** Whether the kernel passes such a file to QEMU, Rosetta or WSL. */
function hasEmulator(head: Buffer): boolean {
  const matches = (name: string): boolean => {
    const text = readFileSync(`${handlers}/${name}`, 'utf8');
    const [, magic, mask = ''] =
      /^enabled.*offset 0\nmagic (\w+)(?:\nmask (\w+))?/s.exec(text) ?? [];
    if (magic === undefined) return false;
    const bits = Buffer.from(mask, 'hex');
    return Buffer.from(magic, 'hex').every((byte, at) => !((byte ^ head[at]!) & (bits[at] ?? 255)));
  };
  try {
    return readdirSync(handlers).some((name) => name !== 'register' && matches(name));
  } catch {
    return false;
  }
}
