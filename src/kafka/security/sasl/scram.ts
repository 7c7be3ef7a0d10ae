/** The server side of SCRAM (RFC 5802), without channel binding. */
import type { RandomStream } from '../../../host/random.ts';
import type { Verifier } from '../config.ts';
import { fromBase64, quoted, textOf, toBase64, utf8 } from './encoding.ts';
import { type Exchange, otherAuthorizationId, type Step } from './exchange.ts';
import { equalInConstantTime, hash, randomBytes, type Salting, sign, xor } from './scram-keys.ts';

export interface ScramUser extends Salting {
  /** Called for the client's final message. A string says why there is no verifier. */
  verifier(): Verifier | string;
}

const clientFirst = /^[ny],(?:a=([^,]+))?,(n=([^,]+),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/s;
const clientFinal = /^(c=[^,]+,r=([^,]+)(?:,[^p][^,]*)*),p=([^,]+)$/;
const maxMessageBytes = 8192;

const unescaped = (name: string): string => name.replaceAll('=2C', ',').replaceAll('=3D', '=');
const failure = (reason: string): Step => ({ kind: 'failure', reason });

export const scramNonce = (random: RandomStream): string => toBase64(randomBytes(random, 18));

export function scramExchange(
  find: (user: string) => ScramUser | undefined,
  random: RandomStream,
): Exchange {
  let next = (text: string): Step => {
    const [, authorizationId, bare, name = '', clientNonce] = clientFirst.exec(text) ?? [];
    if (bare === undefined) return failure('its first SCRAM message is malformed');
    const user = unescaped(name);
    const found = find(user);
    if (found === undefined) return failure(`unknown user ${quoted(user)}`);
    if (authorizationId !== undefined && unescaped(authorizationId) !== user) {
      return otherAuthorizationId;
    }
    const nonce = `${clientNonce}${scramNonce(random)}`;
    const serverFirst = `r=${nonce},s=${toBase64(found.salt)},i=${found.iterations}`;
    // librdkafka before 2.6.1 repeats its own nonce. Kafka accepted that until 3.8.0.
    const nonces = [nonce, `${clientNonce}${nonce}`];
    next = (last) => verifyProof(last, { user, found, nonces, said: `${bare},${serverFirst}` });
    return { kind: 'challenge', token: utf8(serverFirst) };
  };
  return (token) =>
    token.length > maxMessageBytes ? failure('its SCRAM message is too long') : next(textOf(token));
}

interface Challenged {
  readonly user: string;
  readonly found: ScramUser;
  readonly nonces: readonly string[];
  /** The first two messages, as they are signed. */
  readonly said: string;
}

function verifyProof(text: string, { user, found, nonces, said }: Challenged): Step {
  const [, withoutProof, nonce = '', encoded = ''] = clientFinal.exec(text) ?? [];
  const proof = fromBase64(encoded);
  if (withoutProof === undefined || proof === null) {
    return failure('its final SCRAM message is malformed');
  }
  if (!nonces.includes(nonce)) return failure('its final SCRAM message has another nonce');
  const verifier = found.verifier();
  if (typeof verifier === 'string') return failure(verifier);
  const { mechanism, storedKey, serverKey } = verifier;
  const message = `${said},${withoutProof}`;
  const clientKey = xor(proof, sign(mechanism, storedKey, message));
  if (!equalInConstantTime(hash(mechanism, clientKey), storedKey)) {
    return failure(`wrong password for ${quoted(user)}`);
  }
  const token = utf8(`v=${toBase64(sign(mechanism, serverKey, message))}`);
  return { kind: 'success', token, user };
}
