/** The files of a memoised start-up: those that it reads, changes, and leaves in /tmp. */

import { dirname, normalize } from 'node:path';
import { bytesOfEdit, type Edit, fileCallIn, type Piece } from '../disk/messages.ts';
import { upFrom } from '../files/root.ts';
import type { Link, Message } from '../virtual/link.ts';
import type { Outcome } from './step.ts';

const versionDigits = 16;
/** A path in a temporary folder, up to a name with a random long, as the JDK generates it. */
const randomName = /^\/(?:ordeal\/)?tmp\/.*?(?<!\d)[1-9]\d{16}[^/]*/;

const pathOf = ({ bytes }: Message): string => bytes.toString('latin1', versionDigits);

/** The supervisor's `version` messages for those files, as they are now. */
function versionsOf(link: Link, files: readonly { id: number; path: string }[]): Message[] {
  if (files.length === 0) return [];
  for (const { id, path } of files) link.send('version', id, 0, Buffer.from(`${path}\0`, 'latin1'));
  return link.flush().filter(({ type }) => type === 'version');
}

export function areCurrent(link: Link, reads: readonly Message[]): boolean {
  const now = versionsOf(
    link,
    reads.map((one) => ({ id: one.id, path: pathOf(one) })),
  );
  return reads.every(({ bytes }, at) => now[at]?.bytes.equals(bytes));
}

/** Tells the reads that depend on the state before the start-up from those that it has caused. */
export class Reads {
  readonly #named = new Set<string>();
  readonly #created = new Set<string>();

  /** Call it for each step, in order. */
  add({ outputs, reads }: Outcome): Message[] {
    for (const { type, bytes } of outputs) {
      const call = type === 'changed' ? fileCallIn(bytes) : undefined;
      if (call?.kind === 'create') this.#created.add(call.path);
    }
    return reads.filter((one) => {
      const path = normalize(pathOf(one));
      const isOwn = upFrom(one.id ? path : dirname(path)).some((it) => this.#created.has(it));
      const isNew = !this.#named.has(`${one.id}${path}`);
      this.#named.add(`${one.id}${path}`);
      return isNew && !isOwn;
    });
  }
}

/** The edits that change the files as that step did. */
export function editsOf({ outputs }: Outcome): Buffer[] {
  const edits: Edit[] = [];
  let pieces: Piece[] = [];
  for (const { type, value, bytes } of outputs) {
    if (type === 'new') pieces.push({ position: value, bytes });
    if (type === 'begin') pieces = [];
    if (type !== 'changed') continue;
    const call = fileCallIn(bytes);
    const isWhole = pieces.reduce((sum, one) => sum + one.bytes.length, 0) === call.length;
    if (call.kind === 'write') {
      if (!isWhole) edits.push({ ...call, kind: 'zero' });
      for (const piece of pieces) edits.push({ kind: 'write', path: call.path, ...piece });
    } else if (call.kind !== 'close') edits.push(call);
    pieces = [];
  }
  const attributes = outputs.flatMap(({ type, bytes }) => (type === 'touched' ? [bytes] : []));
  return [...edits.map(bytesOfEdit), ...attributes];
}

/**
 * Each memoised start-up of a machine generates the same random names for its temporary files,
 * where real ones would generate new names. So the files of earlier start-ups are renamed, as if
 * they had.
 */
export class Leftovers {
  /** By path, the mode. */
  readonly #modes = new Map<string, number>();
  #renamed = 0;

  add({ outputs }: Outcome): void {
    for (const { type, bytes } of outputs) {
      const call = type === 'changed' ? fileCallIn(bytes) : undefined;
      if (call?.kind === 'create' && randomName.exec(call.path)?.[0] === call.path)
        this.#modes.set(call.path, call.mode);
    }
  }

  /** Returns the messages that tell the simulated disk. */
  rename(link: Link): Message[] {
    const paths = [...this.#modes.keys()].map((path) => ({ id: 0, path }));
    const edits = versionsOf(link, paths)
      .filter(({ value: exists }) => exists)
      .map(pathOf)
      .map((source) => {
        const count = String(++this.#renamed);
        const path = source.replace(/\d{17,}(?=[^/]*$)/, (digits) => digits + count);
        return bytesOfEdit({ kind: 'rename', path, source, sourceMode: this.#modes.get(source)! });
      });
    this.#modes.clear();
    const failures = link.edit(edits).filter(({ type }) => type === 'failure');
    return [
      ...edits.map((bytes): Message => ({ type: 'changed', id: 0, value: 0, bytes })),
      ...failures,
    ];
  }
}
