/**
 * Accepts any user and password. SCRAM makes a server prove that it knows the password, so this
 * takes the key that the client has just derived from it. The real server sees no credentials.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { Binary } from 'bson';
import { ServerError } from '../../services/lock-step/real-server.ts';
import type { Document } from './wire.ts';

export const salt = Buffer.from('ordeal-mongodb-salt-00000000');

/** Returns the handler of `saslStart` and `saslContinue` for one connection. */
export function login(keys: ReadonlySet<string>): (command: Document) => Document {
  let [hash, transcript] = [sha256 as typeof sha256 | typeof sha1, ''];
  const reply = (text: string, done: boolean): Document => ({
    conversationId: 1,
    done,
    payload: new Binary(Buffer.from(text)),
    ok: 1,
  });
  return ({ saslStart, mechanism, payload }) => {
    const text = payload instanceof Binary ? payload.toString('utf8') : '';
    if (saslStart !== undefined) {
      if (mechanism === 'PLAIN') return reply('', true);
      if (!/^SCRAM-SHA-(1|256)$/.test(mechanism))
        throw new ServerError(
          `${mechanism} is not supported: log in with a password (ORDEAL_UNSUPPORTED)`,
        );
      const challenge = `r=${/,r=([^,]*)/.exec(text)?.[1]}ordeal,s=${salt.toString('base64')},i=4096`;
      [hash, transcript] = [
        mechanism === 'SCRAM-SHA-1' ? sha1 : sha256,
        `${text.slice(3)},${challenge}`,
      ];
      return reply(challenge, false);
    }
    const [last, proof] = text.split(',p=');
    if (proof === undefined) return reply('', true);
    const sign = (key: Uint8Array, data = `${transcript},${last}`): Buffer =>
      Buffer.from(hmac(hash, key, Buffer.from(data)));
    for (const hex of keys) {
      const key = Buffer.from(hex, 'hex');
      const clientKey = sign(key, 'Client Key');
      const expected = sign(hash(clientKey)).map((byte, at) => byte ^ clientKey[at]!);
      if (Buffer.from(proof, 'base64').equals(expected))
        return reply(`v=${sign(sign(key, 'Server Key')).toString('base64')}`, true);
    }
    throw new ServerError(
      'only a simulated service can log in with a password: remove it from the URL (ORDEAL_UNSUPPORTED)',
    );
  };
}
