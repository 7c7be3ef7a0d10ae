/** RSA-OAEP with SHA-1 (RFC 8017), in which MySQL takes a password on a connection without TLS. */

import { sha1 } from '@noble/hashes/legacy.js';
import { xor } from '../../../services/servers/login.ts';

const [integerTag, bitStringTag] = [2, 3];
/** A constant keeps the trial deterministic, and the bytes never leave it. */
const seed = new Uint8Array(sha1.outputLen);

const numberOf = (bytes: Buffer): bigint => BigInt(`0x${bytes.toString('hex')}`);

/** The contents of the elements of DER, with their tags. */
function elementsOf(der: Buffer): { tag: number; content: Buffer }[] {
  if (der.length === 0) return [];
  const lengthBytes = der[1]! > 0x80 ? der[1]! - 0x80 : 0;
  const end = 2 + lengthBytes + (lengthBytes > 0 ? der.readUIntBE(2, lengthBytes) : der[1]!);
  const content = der.subarray(2 + lengthBytes, end);
  return [{ tag: der[0]!, content }, ...elementsOf(der.subarray(end))];
}

/** A public key has two integers: its modulus and its exponent. */
const integersIn = (der: Buffer): bigint[] =>
  elementsOf(der).flatMap(({ tag, content }) => {
    if (tag === integerTag) return numberOf(content);
    if (tag === bitStringTag) return integersIn(content.subarray(1));
    return tag & 0x20 ? integersIn(content) : [];
  });

/** MGF1. The counter has one byte, which is enough for keys of 40,960 bits. */
function maskOf(from: Uint8Array, length: number): Buffer {
  const blocks = Array.from({ length: Math.ceil(length / sha1.outputLen) }, (_, counter) =>
    sha1(Buffer.concat([from, Buffer.of(0, 0, 0, counter)])),
  );
  return Buffer.concat(blocks, length);
}

export function encrypt(message: Uint8Array, pem: string): Buffer {
  const der = Buffer.from(pem.replace(/-----.*?-----/g, ''), 'base64');
  const [modulus, exponent] = integersIn(der) as [bigint, bigint];
  const size = Math.ceil(modulus.toString(16).length / 2);
  const padding = size - message.length - 2 * sha1.outputLen - 2;
  if (padding < 0) throw new Error("server.login.password is too long for the server's RSA key");
  const block = Buffer.concat([sha1(Buffer.of()), Buffer.alloc(padding), Buffer.of(1), message]);
  const masked = xor(block, maskOf(seed, block.length));
  const base = numberOf(Buffer.concat([xor(seed, maskOf(masked, seed.length)), masked]));
  let power = 1n;
  for (const bit of exponent.toString(2))
    power = (power * power * (bit === '1' ? base : 1n)) % modulus;
  return Buffer.from(power.toString(16).padStart(2 * size, '0'), 'hex');
}
