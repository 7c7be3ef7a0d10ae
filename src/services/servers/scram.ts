/**
 * The client's side of SCRAM (RFC 5802). The trial has started the server itself, so the nonce is a
 * constant, and the server's signature is not verified.
 */

import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { pbkdf2 } from '@noble/hashes/pbkdf2.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { memoize } from '../../base/memoize.ts';
import { xor } from './login.ts';

const hashes = { 'SCRAM-SHA-1': sha1, 'SCRAM-SHA-256': sha256 };

export type ScramMechanism = keyof typeof hashes;

const bareFirst = (user: string): string =>
  `n=${user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=ordeal-client-nonce`;

/** Each connection and each repeated attempt needs the same key, which is slow to derive. */
const saltedPassword = memoize((key) => {
  const [mechanism, password, salt, c]: [ScramMechanism, string, string, number] = JSON.parse(key);
  const hash = hashes[mechanism];
  return pbkdf2(hash, password, Buffer.from(salt, 'base64'), { c, dkLen: hash.outputLen });
}, 16);

/** The mappings of SASLprep (RFC 4013). */
const prepared = (password: string): string =>
  password
    .replace(/[\p{Zs}\u200b]/gu, ' ')
    .replace(/[\xad\u1806\u2060\ufeff]|\u034f|\p{Join_Control}|\p{Variation_Selector}/gu, '')
    .normalize('NFKC');

export const clientFirst = (user: string): string => `n,,${bareFirst(user)}`;

/** `challenge` is the server's response to `clientFirst(user)`. */
export function clientFinal(
  mechanism: ScramMechanism,
  { user, password }: { readonly user: string; readonly password: string },
  challenge: string,
): string {
  const { r, s, i } = Object.fromEntries(challenge.split(',').map((one) => [one[0], one.slice(2)]));
  const hash = hashes[mechanism];
  const salted = saltedPassword(JSON.stringify([mechanism, prepared(password), s, Number(i)]));
  const key = hmac(hash, salted, Buffer.from('Client Key'));
  const final = `c=biws,r=${r}`;
  const signature = hmac(hash, hash(key), Buffer.from(`${bareFirst(user)},${challenge},${final}`));
  return `${final},p=${Buffer.from(xor(key, signature)).toString('base64')}`;
}
