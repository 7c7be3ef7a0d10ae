/** The messages about files. native/disk/disk.h describes their fields. */

export const fileCallKinds = [
  ...(['write', 'resize', 'create', 'link', 'remove', 'rename', 'exchange'] as const),
  ...(['sync', 'sync-all', 'read', 'close', 'zero', 'attributes'] as const),
];

/** The flags of the message `disk`. */
export const [asks, asksForReads, reportsPaths] = [1, 2, 4];

export interface Attributes {
  readonly mode: number;
  readonly user: number;
  readonly group: number;
}

export interface FileCall extends Attributes {
  readonly kind: (typeof fileCallKinds)[number];
  readonly path: string;
  readonly source: string;
  readonly position: number;
  readonly length: number;
  readonly size: number;
  readonly inode: bigint;
  readonly links: number;
  readonly sourceMode: number;
}

/** A change that the supervisor is to make. */
export type Edit = Pick<FileCall, 'kind'> & Partial<FileCall> & { readonly bytes?: Uint8Array };

/** What no piece covers has zeros. */
export interface Piece {
  readonly position: number;
  readonly bytes: Uint8Array;
}

const headerBytes = 56;
const types = { 4: 'directory', 8: 'file', 10: 'link' } as const;

/** Undefined for a socket, a FIFO and a device. */
export const typeOf = (mode: number): (typeof types)[keyof typeof types] | undefined =>
  types[(mode >> 12) as keyof typeof types];

/** A name need not be UTF-8, so each character of a path in these messages is one byte. */
export const readable = (path: string): string => Buffer.from(path, 'latin1').toString();
export const inBytes = (path: string): string => Buffer.from(path).toString('latin1');

export function fileCallIn(bytes: Buffer): FileCall {
  const [path = '', source = ''] = bytes.toString('latin1', headerBytes).split('\0');
  return {
    path,
    source,
    position: Number(bytes.readBigInt64LE(0)),
    length: Number(bytes.readBigInt64LE(8)),
    size: Number(bytes.readBigInt64LE(16)),
    inode: bytes.readBigInt64LE(24),
    mode: bytes.readUInt32LE(32),
    user: bytes.readUInt32LE(36),
    group: bytes.readUInt32LE(40),
    links: bytes.readUInt32LE(44),
    sourceMode: bytes.readUInt32LE(48),
    kind: fileCallKinds[bytes.readUInt32LE(52)]!,
  };
}

export function bytesOfEdit(edit: Edit): Buffer {
  const { kind, path, source = '', bytes = new Uint8Array(), length = bytes.length } = edit;
  const header = Buffer.alloc(headerBytes);
  header.writeBigInt64LE(BigInt(edit.position ?? 0), 0);
  header.writeBigInt64LE(BigInt(length), 8);
  header.writeUInt32LE(edit.mode ?? 0, 32);
  header.writeUInt32LE(edit.user ?? 0, 36);
  header.writeUInt32LE(edit.group ?? 0, 40);
  header.writeUInt32LE(edit.sourceMode ?? 0, 48);
  header.writeUInt32LE(fileCallKinds.indexOf(kind), 52);
  return Buffer.concat([header, Buffer.from(`${path}\0${source}\0`, 'latin1'), bytes]);
}
