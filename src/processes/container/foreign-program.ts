/**
 * Recognizes a program that was built for another system or processor than the container's. Outside
 * the container of `--in-container`, Ordeal leaves that to the kernel, which may have an emulator.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { architecture } from '../virtual/architecture.ts';

/** By ELF machine number. The container's seccomp profile allows no 32-bit program. */
const processors: Readonly<Record<number, string>> = {
  3: '32-bit x86',
  40: '32-bit Arm',
  62: 'x86-64',
  183: 'arm64',
};

/** A sentence without its subject. Undefined for a script, and for a program that can run. */
export function foreignProgramProblem(path: string): string | undefined {
  const [system, own] = [systemOf(headOf(path)), `Linux on ${architecture()}`];
  if (system === undefined || system === own || architecture() === undefined) return undefined;
  const remedy = 'build it for the container, or give the machine an `image` (ordeal docs images)';
  return `is a program for ${system}, and the container is ${own}: ${remedy}`;
}

function systemOf(head: Buffer): string | undefined {
  const magic = head.toString('hex', 0, 4);
  if (/^(c[ef]faedfe|cafebab[ef])$/.test(magic)) return 'macOS';
  // Shells run an Actually Portable Executable as a script.
  if (/^MZ(?!qFpD)/.test(head.toString('latin1'))) return 'Windows';
  if (magic !== '7f454c46') return undefined;
  return `Linux on ${processors[head.readUInt16LE(18)] ?? 'another processor'}`;
}

function headOf(path: string): Buffer {
  const head = Buffer.alloc(20);
  try {
    const file = openSync(path, 'r');
    readSync(file, head, 0, head.length, 0);
    closeSync(file);
  } catch {
    // A program need not be readable.
  }
  return head;
}
