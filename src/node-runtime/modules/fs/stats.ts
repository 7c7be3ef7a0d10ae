/** What node:fs reports about a file. */
import type { Attributes } from './attributes.ts';

type Kind = 'file' | 'directory' | 'device';

const modes = { file: 0o100_644, directory: 0o040_755, device: 0o020_666 };

class Entry {
  readonly #kind: Kind;

  constructor(kind: Kind) {
    this.#kind = kind;
  }

  isFile(): boolean {
    return this.#kind === 'file';
  }

  isDirectory(): boolean {
    return this.#kind === 'directory';
  }

  isSymbolicLink(): boolean {
    return false;
  }

  isFIFO(): boolean {
    return false;
  }

  isSocket(): boolean {
    return false;
  }

  isBlockDevice(): boolean {
    return false;
  }

  isCharacterDevice(): boolean {
    return this.#kind === 'device';
  }
}

export class Stats extends Entry {
  [field: string]: unknown;

  /** `OwnDate` is the `Date` of the process. */
  constructor(kind: Kind, size: number, attributes: Attributes, OwnDate: DateConstructor) {
    super(kind);
    const mode = (modes[kind] & ~0o7777) | (attributes.mode ?? modes[kind]);
    const blocks = Math.ceil(size / 4096) * 8;
    Object.assign(this, {
      dev: 1,
      nlink: 1,
      rdev: 0,
      blksize: 4096,
      ...attributes,
      mode,
      size,
      blocks,
    });
    for (const name of times) this[name] = new OwnDate(Math.round(attributes[`${name}Ms`]));
  }
}

const times = ['atime', 'mtime', 'ctime', 'birthtime'] as const;
for (const name of times) {
  Object.defineProperty(Stats.prototype, `${name}Instant`, {
    get() {
      return Temporal.Instant.fromEpochMilliseconds(this[name].getTime());
    },
  });
}

export function withOptions(stats: Stats, options?: { bigint?: boolean }): Stats {
  if (!options?.bigint) return stats;
  for (const [name, value] of Object.entries(stats)) {
    if (typeof value === 'number') stats[name] = BigInt(Math.floor(value));
  }
  for (const name of times) stats[`${name}Ns`] = (stats[`${name}Ms`] as bigint) * 1_000_000n;
  return stats;
}

export class Dirent extends Entry {
  readonly name: string;
  readonly parentPath: string;
  readonly path: string;

  constructor(name: string, parentPath: string, kind: Kind) {
    super(kind);
    this.name = name;
    this.parentPath = parentPath;
    this.path = parentPath;
  }
}
