/**
 * Accepts any user and password. SCRAM makes a server prove that it knows the password, so this
 * takes the key that the client has just derived from it. For a real process, it tries the
 * passwords in the scenario. The real server sees no credentials.
 */
import { hmac } from '@noble/hashes/hmac.js';
import { md5, sha1 } from '@noble/hashes/legacy.js';
import { pbkdf2 } from '@noble/hashes/pbkdf2.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { Binary } from 'bson';
import { ServerError } from '../../services/context/real-server.ts';
import type { Document } from './bson.ts';

export const salt = Buffer.from('ordeal-mongodb-salt-00000000');

/** Returns the handler of `saslStart` and `saslContinue` for one connection. */
export function login(
  keys: ReadonlySet<string>,
  passwords: () => readonly string[],
): (command: Document) => Document {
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
    const user = /^n=([^,]*)/.exec(transcript)?.[1];
    const derived = passwords().map((password) => {
      const digest = Buffer.from(md5(Buffer.from(`${user}:mongo:${password}`))).toString('hex');
      return pbkdf2(hash, hash === sha1 ? digest : password, salt, {
        c: 4096,
        dkLen: hash.outputLen,
      });
    });
    for (const key of [...[...keys].map((hex) => Buffer.from(hex, 'hex')), ...derived]) {
      const clientKey = sign(key, 'Client Key');
      const expected = sign(hash(clientKey)).map((byte, at) => byte ^ clientKey[at]!);
      if (Buffer.from(proof, 'base64').equals(expected))
        return reply(`v=${sign(sign(key, 'Server Key')).toString('base64')}`, true);
    }
    throw new ServerError(
      'a real process must have its password in env or envFiles, in a mongodb:// URL or in a variable with PASS or PWD in its name, or log in without one (ORDEAL_UNSUPPORTED)',
    );
  };
}
