/** The randomized paddings of RSA (RFC 8017). Each result is as long as the key's modulus. */
import { createHash } from 'node:crypto';
import { outOfRange } from '../arguments.ts';

type Random = (size: number) => Uint8Array;

const digestOf = (hash: string, ...parts: Uint8Array[]): Buffer =>
  createHash(hash).update(Buffer.concat(parts)).digest();

/** `bytes` xor MGF1 of `seed`. */
function masked(hash: string, seed: Uint8Array, bytes: Uint8Array): Uint8Array {
  let mask = Buffer.alloc(0);
  for (const counter = Buffer.alloc(4); mask.length < bytes.length; counter[3]!++)
    mask = Buffer.concat([mask, digestOf(hash, seed, counter)]);
  return bytes.map((byte, at) => byte ^ mask[at]!);
}

/** Section 7.2.1. */
export function pkcs1Padding(message: Uint8Array, size: number, random: Random): Buffer {
  const filler = random(size - message.length - 3).map((byte) => byte || 1);
  return Buffer.concat([Uint8Array.of(0, 2), filler, Uint8Array.of(0), message]);
}

/** Section 7.1.1. */
export function oaepPadding(
  hash: string,
  message: Uint8Array,
  label: Uint8Array,
  size: number,
  random: Random,
): Buffer {
  const labelHash = digestOf(hash, label);
  const zeros = new Uint8Array(size - message.length - 2 * labelHash.length - 2);
  const seed = random(labelHash.length);
  const block = masked(hash, seed, Buffer.concat([labelHash, zeros, Uint8Array.of(1), message]));
  return Buffer.concat([Uint8Array.of(0), masked(hash, block, seed), block]);
}

/** Section 9.1.1. As in OpenSSL, `saltLength` -1 is the digest's length, and the default the most. */
export function pssPadding(
  hash: string,
  digest: Uint8Array,
  modulusBits: number,
  saltLength: number | undefined,
  random: Random,
): Buffer {
  const size = Math.ceil((modulusBits - 1) / 8);
  const most = size - digest.length - 2;
  const wanted = saltLength === -1 ? digest.length : (saltLength ?? -2);
  if (wanted > most) throw outOfRange('options.saltLength', `<= ${most}`, wanted);
  const salt = random(wanted < 0 ? most : wanted);
  const seed = digestOf(hash, new Uint8Array(8), digest, salt);
  const zeros = new Uint8Array(most - salt.length);
  const block = masked(hash, seed, Buffer.concat([zeros, Uint8Array.of(1), salt]));
  block[0]! &= 0xff >> (8 * size - modulusBits + 1);
  const leading = new Uint8Array(Math.ceil(modulusBits / 8) - size);
  return Buffer.concat([leading, block, seed, Uint8Array.of(0xbc)]);
}
