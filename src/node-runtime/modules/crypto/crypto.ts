/**
 * node:crypto and the global `crypto`: hashes, ciphers and signatures are the runtime's own, since
 * they compute; chance is the process's, and what would work off the thread is done at once and
 * told in a later event.
 */

import type { ECDH as NodeEcdh } from 'node:crypto';
import { memoize } from '../../../base/memoize.ts';
import { RefusedError } from '../../loader/refused.ts';
import { codedError, type MakeModule, type ModuleContext } from '../context.ts';
import { refusedMethods } from '../refusals.ts';
import { copyOf, lackingAdvice } from '../runtime.ts';
import { secretKeys } from './secret-keys.ts';
import { signatures } from './signatures.ts';

type Callback = (error: Error | null, value?: unknown) => void;
type AnyFunction = (...values: unknown[]) => unknown;

/** These use the real machine's randomness or show its state. Those not simulated are refused. */
const usesHost =
  /^(random|generate|getRandomValues|checkPrime|(en|de)capsulate|secureHeapUsed|set)|DiffieH/;
/** What has a form that waits and one that calls back. */
const derivations = ['pbkdf2', 'scrypt', 'hkdf', 'argon2'];
const isSimulated = (key: string): boolean =>
  usesHost.test(key) || derivations.includes(key) || /^(webcrypto|subtle)$/.test(key);

const slotOf = memoize((): { key?: Buffer } => ({}), 64);

/** A SCRAM client derives the same key for each of its connections. */
function derivedOnce(derive: (...values: unknown[]) => Buffer, values: unknown[]): Buffer {
  const isPlain = (one: unknown): boolean =>
    typeof one === 'string' || typeof one === 'number' || one instanceof Uint8Array;
  if (!values.every(isPlain)) return derive(...values);
  const slot = slotOf(JSON.stringify(values));
  slot.key ??= derive(...values);
  return Buffer.from(new Uint8Array(slot.key).buffer);
}

export const makeCrypto: MakeModule = (context) => {
  const members = copyOf('crypto', isSimulated);
  if ('Deno' in globalThis || 'Bun' in globalThis) refuseLackingAlgorithms(members);
  const web = makeWebCrypto(context, members);
  const { randomUUID } = web;
  Object.assign(members, chanceOf(context), signatures(context), keyAgreement(context, members), {
    webcrypto: web,
    subtle: web.subtle,
    randomUUID,
  });
  const pbkdf2 = members.pbkdf2Sync as (...values: unknown[]) => Buffer;
  members.pbkdf2Sync = (password: unknown, salt: unknown, ...rest: unknown[]) => {
    const key = derivedOnce(pbkdf2, [password, salt, ...rest]);
    if (salt instanceof Uint8Array) context.realm.onKeyDerived?.(salt, key);
    return key;
  };
  for (const name of derivations) {
    const derive = members[`${name}Sync`] as AnyFunction;
    members[name] = (...values: unknown[]) => {
      const callback = values.pop() as Callback;
      const derived = derive(...values);
      context.realm.later(() => callback(null, derived));
    };
  }
  return members;
};

/** Deno and Bun have fewer algorithms than Node, which is no fault of the service. */
function refuseLackingAlgorithms(members: Record<string, unknown>): void {
  for (const name of ['createHash', 'createHmac', 'hash', 'createCipheriv', 'createDecipheriv']) {
    const create = members[name] as AnyFunction;
    const list = (name.endsWith('iv') ? members.getCiphers : members.getHashes) as () => string[];
    members[name] = (algorithm: unknown, ...values: unknown[]) => {
      try {
        return create(algorithm, ...values);
      } catch (error) {
        if (typeof algorithm !== 'string' || list().includes(algorithm.toLowerCase())) throw error;
        throw new RefusedError(
          `node:crypto.${name} with ${algorithm}`,
          `check the name, or else ${lackingAdvice}`,
        );
      }
    };
  }
}

/** ECDH whose `generateKeys` takes the private key from the process's random stream. */
function keyAgreement({ chance }: ModuleContext, members: Record<string, unknown>): object {
  const Real = members.ECDH as { new (curve: string): NodeEcdh; convertKey: unknown };
  function ECDH(curve: string): NodeEcdh {
    const ecdh = new Real(curve);
    const generateKeys = (...format: []): Buffer => {
      // Shorter than the curve's order, and so always a valid key.
      const secret = new Uint8Array(Math.floor((Number(/\d{3}/.exec(curve)?.[0] ?? 160) - 2) / 8));
      chance.fill(secret);
      ecdh.setPrivateKey(secret);
      return ecdh.getPublicKey(...format);
    };
    return Object.assign(ecdh, { generateKeys });
  }
  Object.assign(ECDH, { prototype: Real.prototype, convertKey: Real.convertKey });
  return { ECDH, createECDH: ECDH };
}

function chanceOf({ chance, realm }: ModuleContext) {
  const bytes = (size: number): Buffer => {
    const generated = Buffer.alloc(size);
    chance.fill(generated);
    return generated;
  };
  const randomBytes = (size: number, callback?: Callback): Buffer | undefined => {
    const generated = bytes(size);
    if (callback === undefined) return generated;
    realm.later(() => callback(null, generated));
    return undefined;
  };
  const fill = (target: ArrayBufferView, offset = 0, size = target.byteLength - offset) => {
    chance.fill(new Uint8Array(target.buffer, target.byteOffset + offset, size));
    return target;
  };
  return {
    randomBytes,
    randomUUIDv7() {
      const time = Math.floor(realm.readClock().wallMs()).toString(16).padStart(12, '0');
      return `${time.slice(0, 8)}-${time.slice(8)}-7${chance.uuid().slice(15)}`;
    },
    pseudoRandomBytes: randomBytes,
    prng: randomBytes,
    rng: randomBytes,
    randomFillSync: fill,
    randomFill(target: ArrayBufferView, ...values: unknown[]) {
      const callback = values.pop() as Callback;
      fill(target, ...(values as number[]));
      realm.later(() => callback(null, target));
    },
    randomInt(low: number, high?: number | Callback, callback?: Callback) {
      const bounds = typeof high === 'number' ? [low, high] : [0, low];
      const generated = chance.integer(bounds[0] as number, bounds[1] as number);
      const told = typeof high === 'function' ? high : callback;
      if (told === undefined) return generated;
      realm.later(() => told(null, generated));
      return undefined;
    },
    getRandomValues: (target: ArrayBufferView) => fill(target),
  };
}

const refusedOfSubtle = [
  'encrypt decrypt generateKey deriveKey exportKey wrapKey unwrapKey getPublicKey',
  'encapsulateBits encapsulateKey decapsulateBits decapsulateKey',
].join(' ');

/**
 * The global `crypto`. `subtle` has digests, HMAC and PBKDF2. The rest of it is refused.
 */
function makeWebCrypto({ chance, realm }: ModuleContext, members: Record<string, unknown>) {
  const createHash = members.createHash as (name: string) => {
    update(data: unknown): { digest(): Buffer };
  };
  const digest = async (algorithm: string | { name: string }, data: ArrayBuffer) => {
    const name = typeof algorithm === 'string' ? algorithm : algorithm.name;
    await realm.passed();
    const made = createHash(name.replace('-', '').toLowerCase())
      .update(new Uint8Array(data))
      .digest();
    return Uint8Array.from(made).buffer;
  };
  const subtle: Record<string, unknown> = { digest, ...secretKeys(realm, members) };
  Object.assign(subtle, refusedMethods('crypto', 'subtle', refusedOfSubtle));
  return {
    subtle,
    randomUUID: chance.uuid,
    getRandomValues<T extends ArrayBufferView>(target: T): T {
      if (target.byteLength > 65_536) {
        throw codedError(
          'ERR_OUT_OF_RANGE',
          'The requested length exceeds 65,536 bytes',
          {},
          RangeError,
        );
      }
      chance.fill(new Uint8Array(target.buffer, target.byteOffset, target.byteLength));
      return target;
    },
  };
}
