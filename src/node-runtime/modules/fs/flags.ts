/** The flags, modes and constants of node:fs, with Linux's values. */
import { checkInteger, invalidValue } from '../arguments.ts';

export const constants = {
  ...{ F_OK: 0, R_OK: 4, W_OK: 2, X_OK: 1, COPYFILE_EXCL: 1, COPYFILE_FICLONE: 2 },
  ...{ O_RDONLY: 0, O_WRONLY: 1, O_RDWR: 2, O_CREAT: 64, O_EXCL: 128, O_TRUNC: 512 },
  ...{ O_APPEND: 1024, O_NONBLOCK: 2048, O_DSYNC: 4096, O_DIRECTORY: 65_536, O_SYNC: 1_052_672 },
  ...{ S_IFMT: 61_440, S_IFREG: 32_768, S_IFDIR: 16_384, S_IFLNK: 40_960, S_IFCHR: 8192 },
  ...{ S_IFBLK: 24_576, S_IFIFO: 4096, S_IFSOCK: 49_152, COPYFILE_FICLONE_FORCE: 4 },
  ...{ O_NOCTTY: 256, O_DIRECT: 16_384, O_NOFOLLOW: 131_072, O_NOATIME: 262_144 },
  ...{ S_IRWXU: 0o700, S_IRUSR: 0o400, S_IWUSR: 0o200, S_IXUSR: 0o100, S_IRWXG: 0o70 },
  ...{
    S_IRGRP: 0o40,
    S_IWGRP: 0o20,
    S_IXGRP: 0o10,
    S_IRWXO: 7,
    S_IROTH: 4,
    S_IWOTH: 2,
    S_IXOTH: 1,
  },
};

export type Flags = Readonly<
  Record<
    | 'reads'
    | 'writes'
    | 'creates'
    | 'truncates'
    | 'appends'
    | 'syncs'
    | 'isExclusive'
    | 'needsDirectory',
    boolean
  >
>;

export function flagsOf(flags: string | number): Flags {
  const isNumber = typeof flags === 'number';
  if (!isNumber && !/^(rs?|sr|wx?|xw|a[xs]?|[xs]a)\+?$/.test(flags))
    throw invalidValue('flags', flags);
  const has = (bits: number, letters: RegExp): boolean =>
    isNumber ? (flags & bits) !== 0 : letters.test(flags);
  return {
    reads: !has(constants.O_WRONLY, /^[^r+]+$/),
    writes: has(constants.O_WRONLY | constants.O_RDWR, /[wa+]/),
    creates: has(constants.O_CREAT, /[wa]/),
    truncates: has(constants.O_TRUNC, /w/),
    appends: has(constants.O_APPEND, /a/),
    syncs: has(constants.O_DSYNC, /s/),
    isExclusive: has(constants.O_EXCL, /x/),
    needsDirectory: isNumber && (flags & constants.O_DIRECTORY) !== 0,
  };
}

/** Takes a number or an octal string. */
export function modeOf(mode: unknown): number {
  if (typeof mode !== 'string') return checkInteger('mode', mode, 0, 2 ** 32 - 1) & 0o7777;
  if (/^[0-7]+$/.test(mode)) return Number.parseInt(mode, 8) & 0o7777;
  throw invalidValue('mode', mode, 'must be a 32-bit unsigned integer or an octal string');
}
