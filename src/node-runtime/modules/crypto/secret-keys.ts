/** The part of `crypto.subtle` that a SCRAM client needs: raw keys for HMAC and PBKDF2. */
import type * as Crypto from 'node:crypto';
import type { Realm } from '../../process/realm.ts';
import { refusedCall } from '../refusals.ts';

type Named = string | { readonly name: string };
type Bytes = ArrayBuffer | ArrayBufferView;
interface Key {
  readonly algorithm: { readonly name: string; readonly hash?: Named };
}

const refuse = (call: string): never => (refusedCall('crypto', `subtle.${call}`) as () => never)();
const nameOf = (given: Named): string => (typeof given === 'string' ? given : given.name);
const hashOf = (given: Named): string => nameOf(given).replace('-', '').toLowerCase();
const bytesOf = (given: Bytes): Uint8Array =>
  ArrayBuffer.isView(given)
    ? new Uint8Array(given.buffer, given.byteOffset, given.byteLength)
    : new Uint8Array(given);

export function secretKeys(realm: Realm, members: object): object {
  const crypto = members as typeof Crypto;
  const secrets = new WeakMap<Key, Uint8Array>();
  const secretOf = async (key: Key, use: string, call: string): Promise<Uint8Array> => {
    if (!secrets.has(key) || key.algorithm.name !== use) refuse(call);
    await realm.passed();
    return secrets.get(key)!;
  };
  const sign = async (_: Named, key: Key, data: Bytes): Promise<ArrayBuffer> => {
    const secret = await secretOf(key, 'HMAC', 'sign');
    const hmac = crypto.createHmac(hashOf(key.algorithm.hash!), secret).update(bytesOf(data));
    return Uint8Array.from(hmac.digest()).buffer;
  };
  return {
    importKey(format: string, data: Bytes, given: Named, extractable: boolean, usages: string[]) {
      const name = nameOf(given).toUpperCase();
      if (format !== 'raw' || !/^(HMAC|PBKDF2)$/.test(name)) refuse('importKey');
      const { hash } = given as Key['algorithm'];
      const algorithm = { name, ...(hash && { hash: { name: nameOf(hash) } }) };
      const key = {
        type: 'secret',
        algorithm,
        extractable,
        usages,
        [Symbol.toStringTag]: 'CryptoKey',
      };
      secrets.set(key, Uint8Array.from(bytesOf(data)));
      return Promise.resolve(key);
    },
    sign,
    verify: async (algorithm: Named, key: Key, signature: Bytes, data: Bytes): Promise<boolean> =>
      String(bytesOf(await sign(algorithm, key, data))) === String(bytesOf(signature)),
    async deriveBits(
      given: { hash: Named; salt: Bytes; iterations: number },
      key: Key,
      bits: number,
    ) {
      const { hash, salt, iterations } = given;
      const secret = await secretOf(key, 'PBKDF2', 'deriveBits');
      const derived = crypto.pbkdf2Sync(secret, bytesOf(salt), iterations, bits / 8, hashOf(hash));
      return Uint8Array.from(derived).buffer;
    },
  };
}
