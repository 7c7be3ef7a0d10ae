/**
 * Signatures and RSA encryption. The runtime would take the nonce of ECDSA and the padding of RSA
 * from the real machine's randomness, so those two steps are done here.
 */
import type * as Crypto from 'node:crypto';
import type * as Modular from '@noble/curves/abstract/modular.js';
import type { ECDSA } from '@noble/curves/abstract/weierstrass.js';
import { RefusedError } from '../../loader/refused.ts';
import type { ModuleContext } from '../context.ts';
import { runtimeModule } from '../runtime.ts';
import { oaepPadding, pkcs1Padding, pssPadding } from './padding.ts';

type Callback = (error: unknown, result?: unknown) => void;
interface KeyOptions {
  readonly key?: unknown;
  readonly padding?: number;
  readonly saltLength?: number;
  readonly dsaEncoding?: string;
  readonly oaepHash?: string;
  readonly oaepLabel?: Uint8Array;
}

const real = runtimeModule('crypto') as unknown as typeof Crypto;
const paddings = { pkcs1: 1, none: 3, oaep: 4, pss: 6 };
/** By OpenSSL's name of a curve: the file of `@noble/curves`, and its export. */
const curves: Readonly<Record<string, readonly [string, string]>> = {
  prime256v1: ['nist', 'p256'],
  secp384r1: ['nist', 'p384'],
  secp521r1: ['nist', 'p521'],
  secp256k1: ['secp256k1', 'secp256k1'],
};

function keyOf(given: unknown, parse: (key: never) => Crypto.KeyObject): Crypto.KeyObject {
  const inner = (given as KeyOptions).key ?? given;
  return inner instanceof real.KeyObject ? inner : parse(given as never);
}

const hashOf = (algorithm: string): string =>
  algorithm
    .replace(/^(RSA-|ecdsa-with-)|WithRSA.*|(?<=SHA1)-2$/gi, '')
    .replace('/', '-')
    .toLowerCase();

export function signatures({ chance, realm, own }: ModuleContext): object {
  const random = (size: number): Uint8Array => {
    const bytes = new Uint8Array(size);
    chance.fill(bytes);
    return bytes;
  };
  /** Deno has no RSA without padding. `exponent` is its name in a JSON Web Key. */
  const rawRsa = (padded: Buffer, key: Crypto.KeyObject, exponent: 'd' | 'e'): Buffer => {
    const { pow } = own('@noble/curves/abstract/modular.js') as typeof Modular;
    const numbers = key.export({ format: 'jwk' });
    const [base, power, modulus] = [
      padded.toString('base64url'),
      numbers[exponent]!,
      numbers.n!,
    ].map((text) => BigInt(`0x${Buffer.from(text, 'base64url').toString('hex')}`));
    return Buffer.from(
      pow(base!, power!, modulus!)
        .toString(16)
        .padStart(2 * padded.length, '0'),
      'hex',
    );
  };
  /** Null if the signature needs no randomness. `digest` hashes the message. */
  const randomized = (hash: string, digest: () => Buffer, given: unknown): Buffer | null => {
    const key = keyOf(given, real.createPrivateKey);
    const { padding, saltLength, dsaEncoding } = given as KeyOptions;
    const { namedCurve = '', modulusLength = 0 } = key.asymmetricKeyDetails ?? {};
    const type = key.asymmetricKeyType;
    if (type === 'ed25519' || type === 'ed448' || (type === 'rsa' && padding !== paddings.pss))
      return null;
    if (type === 'rsa') {
      const padded = pssPadding(hash, digest(), modulusLength, saltLength, random);
      return rawRsa(padded, key, 'd');
    }
    const [file, name = ''] = curves[namedCurve] ?? [];
    if (file === undefined) {
      const advice = 'use a key of type rsa or ed25519, or one on a curve such as P-256';
      throw new RefusedError(`signing with a key of type ${namedCurve || type}`, advice);
    }
    const curve = (own(`@noble/curves/${file}.js`) as Record<string, ECDSA>)[name]!;
    const secret = Buffer.from(key.export({ format: 'jwk' }).d!, 'base64url');
    const format = dsaEncoding === 'ieee-p1363' ? 'compact' : 'der';
    const options = { prehash: false, lowS: false, format, extraEntropy: random(32) } as const;
    return Buffer.from(curve.sign(digest(), secret, options));
  };
  const sign = (algorithm: string | null | undefined, data: Buffer, key: unknown): Buffer => {
    const hash = hashOf(algorithm ?? 'sha256');
    const digest = (): Buffer => real.createHash(hash).update(data).digest();
    return randomized(hash, digest, key) ?? real.sign(algorithm, data, key as never);
  };
  function Sign(algorithm: string, options?: object): Crypto.Sign {
    const [signer, hash] = [
      real.createSign(algorithm, options),
      real.createHash(hashOf(algorithm)),
    ];
    const [update, finish] = [signer.update.bind(signer), signer.sign.bind(signer)];
    return Object.assign(signer, {
      update(...values: [string]) {
        hash.update(...values);
        return update(...values);
      },
      _write(chunk: Buffer, _encoding: string, done: () => void) {
        signer.update(chunk);
        done();
      },
      sign(key: unknown, encoding?: BufferEncoding | 'buffer') {
        const bytes =
          randomized(hashOf(algorithm), () => hash.digest(), key) ?? finish(key as never);
        return encoding && encoding !== 'buffer' ? bytes.toString(encoding) : bytes;
      },
    }) as never;
  }
  Sign.prototype = real.Sign.prototype;
  const publicEncrypt = (given: unknown, data: Uint8Array | string): Buffer => {
    const key = keyOf(given, real.createPublicKey);
    const { padding = paddings.oaep, oaepHash = 'sha1', oaepLabel } = given as KeyOptions;
    const size = Math.ceil((key.asymmetricKeyDetails?.modulusLength ?? 0) / 8);
    // The runtime checks the arguments and the message's length.
    const checked = real.publicEncrypt(given as never, data);
    if (padding === paddings.none) return checked;
    const padded =
      padding === paddings.pkcs1
        ? pkcs1Padding(Buffer.from(data), size, random)
        : oaepPadding(oaepHash, Buffer.from(data), Buffer.from(oaepLabel ?? ''), size, random);
    return rawRsa(padded, key, 'e');
  };
  /** With a callback, the runtime would work on its threads. */
  const callingBack =
    (run: (...values: never[]) => unknown) =>
    (...values: unknown[]): unknown => {
      if (typeof values.at(-1) !== 'function') return run(...(values as never[]));
      const callback = values.pop() as Callback;
      const result = run(...(values as never[]));
      return realm.later(() => callback(null, result));
    };
  return {
    Sign,
    createSign: Sign,
    publicEncrypt,
    sign: callingBack(sign),
    verify: callingBack(real.verify),
    diffieHellman: callingBack(real.diffieHellman),
  };
}
