/** MySQL's packets. A result set ends with EOF packets, because the greeting offers nothing newer. */

export const command = {
  quit: 0x01,
  use: 0x02,
  query: 0x03,
  ping: 0x0e,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  reset: 0x1f,
  /** Ordeal's own: an error number, then the request that fails with it. */
  fail: 0xee,
} as const;

export const capability = { database: 0x8, tls: 0x800, multipleStatements: 0x1_0000 } as const;
/** Protocol 4.1 with plugins, multiple results and session tracking, without compression. */
export const capabilities = 0x008f_a70f;

export class Reader {
  at: number;
  readonly bytes: Buffer;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  take(length: number): Buffer {
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  integer(length: number): number {
    return this.take(length).reduceRight((sum, byte) => sum * 256 + byte, 0);
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    return first < 0xfc ? first : this.integer([2, 3, 8][first - 0xfc] ?? 0);
  }

  /** A length-encoded string. */
  text(): string {
    return this.take(this.count()).toString();
  }

  /** A string that ends with a zero byte. */
  name(): string {
    const end = this.bytes.indexOf(0, this.at);
    return this.take((end < 0 ? this.bytes.length : end) + 1 - this.at)
      .toString()
      .replace(/\0$/, '');
  }
}

/** The length of the packet at `at`, with its header; null while it is incomplete. */
export function lengthOf(bytes: Buffer, at = 0): number | null {
  const length = bytes.length < at + 4 ? Infinity : 4 + bytes.readUIntLE(at, 3);
  return bytes.length < at + length ? null : length;
}

export function packetsOf(response: Buffer): Buffer[] {
  const packets: Buffer[] = [];
  for (let at = 0; at < response.length; at += packets.at(-1)!.length)
    packets.push(response.subarray(at, at + lengthOf(response, at)!));
  return packets;
}

/** The statement that a request names. In MariaDB, the id -1 is the one that was prepared last. */
export function preparedIn<T>(request: Buffer, statements: readonly T[]): T | undefined {
  const id = request.length < 9 ? 0 : request.readInt32LE(5);
  return id === -1 ? statements.at(-1) : statements[id - 1];
}

export function littleEndian(value: number, length: number): Buffer {
  const bytes = Buffer.alloc(length);
  bytes.writeUIntLE(value, 0, length);
  return bytes;
}

export function packet(sequence: number, ...parts: (Uint8Array | string | number[])[]): Buffer {
  const payload = Buffer.concat(parts.map((part) => Buffer.from(part)));
  return Buffer.concat([littleEndian(payload.length, 3), Buffer.of(sequence), payload]);
}

export const query = (sql: string | Buffer): Buffer => packet(0, [command.query], sql);

export const ok = (sequence: number): Buffer => packet(sequence, [0, 0, 0, 2, 0, 0, 0]);

export function greeting(version: string, id: number, offersTls: boolean): Buffer {
  const flags = littleEndian(capabilities | (offersTls ? capability.tls : 0), 4);
  return packet(
    0,
    ...[[10], `${version}\0`, littleEndian(id, 4), 'ordeal-s\0', flags.subarray(0, 2), [45, 2, 0]],
    ...[flags.subarray(2), [21], Buffer.alloc(10), 'alt-00000000\0', 'mysql_native_password\0'],
  );
}

export interface Login {
  readonly flags: number;
  readonly collation: number;
  readonly database: string;
}

/** Null for the request to start TLS. */
export function readLogin(request: Buffer): Login | null {
  if (request.length <= 36) return null;
  const reader = new Reader(request, 36);
  const flags = request.readUInt32LE(4);
  reader.name();
  reader.text();
  return {
    flags,
    collation: request[12]!,
    database: flags & capability.database ? reader.name() : '',
  };
}

/** `proof` is empty for a user without a password. */
export function loginPacket(
  user: string,
  { flags, collation, database }: Login,
  proof: Uint8Array = new Uint8Array(),
): Buffer {
  const own = (flags & capabilities) | 0x8_8208;
  const head = [littleEndian(own, 4), littleEndian(1 << 24, 4), [collation], Buffer.alloc(23)];
  const account = [`${user}\0`, [proof.length], proof];
  return packet(1, ...head, ...account, `${database}\0mysql_native_password\0`);
}

export const quoted = (name: string): string => `\`${name.replaceAll('`', '``')}\``;
