/** The keys and signatures of SCRAM (RFC 5802). */
import { hmac } from '@noble/hashes/hmac.js';
import { pbkdf2 } from '@noble/hashes/pbkdf2.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import type { RandomStream } from '../../../host/random.ts';
import type { Verifier } from '../config.ts';
import { utf8 } from './encoding.ts';

/** Kafka's ids of the mechanisms. */
export const scramMechanisms = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const;
export const minIterations = 4096;
export const maxIterations = 16_384;

export const isScramMechanism = (id: number): boolean => id === 1 || id === 2;

const hashOf = (mechanism: number): typeof sha256 | typeof sha512 =>
  mechanism === 1 ? sha256 : sha512;

export const hash = (mechanism: number, bytes: Uint8Array): Uint8Array => hashOf(mechanism)(bytes);

export const sign = (mechanism: number, key: Uint8Array, text: string): Uint8Array =>
  hmac(hashOf(mechanism), key, utf8(text));

export const xor = (left: Uint8Array, right: Uint8Array): Uint8Array =>
  Uint8Array.from(left, (byte, i) => byte ^ (right[i] ?? 0));

/** Takes the same time wherever the bytes differ. */
export function equalInConstantTime(left: Uint8Array, right: Uint8Array): boolean {
  let difference = left.length ^ right.length;
  for (let i = 0; i < left.length; i++) difference |= left[i]! ^ (right[i] ?? 0);
  return difference === 0;
}

export type Salting = Pick<Verifier, 'mechanism' | 'salt' | 'iterations'>;

export function saltPassword(
  password: string,
  { mechanism, salt, iterations }: Salting,
): Uint8Array {
  const algorithm = hashOf(mechanism);
  return pbkdf2(algorithm, utf8(password), salt, { c: iterations, dkLen: algorithm.outputLen });
}

export function verifierOf(salted: Uint8Array, { mechanism, salt, iterations }: Salting): Verifier {
  const storedKey = hash(mechanism, sign(mechanism, salted, 'Client Key'));
  const serverKey = sign(mechanism, salted, 'Server Key');
  return { mechanism, salt, iterations, storedKey, serverKey };
}

export const passwordVerifier = (password: string, salting: Salting): Verifier =>
  verifierOf(saltPassword(password, salting), salting);

export const isPasswordOf = (verifier: Verifier, password: string): boolean =>
  equalInConstantTime(passwordVerifier(password, verifier).storedKey, verifier.storedKey);

export const randomBytes = (random: RandomStream, length: number): Uint8Array =>
  Uint8Array.from({ length }, () => random.int(256));

/** The cluster's secret is long and random, so it needs no iterations. */
export const nodeSalting: Salting = { mechanism: 1, salt: utf8('ordeal node'), iterations: 1 };
/** SCRAM-SHA-256 with the cluster's secret. Every listener accepts it, and none lists it. */
export const nodeMechanism = 'ORDEAL-NODE';
