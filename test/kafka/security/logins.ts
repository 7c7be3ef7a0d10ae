/** Clients of the SASL mechanisms, for a `Peer`. */
import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';

const text = (bytes) => Buffer.from(bytes).toString();

/** A SCRAM client on node:crypto, independent of the broker's code. */
export async function scram(peer, bits, user, given, nonceOf = (nonce) => nonce) {
  const hash = `sha${bits}`;
  const hmac = (key, message) => createHmac(hash, key).update(message).digest();
  await peer.handshake(`SCRAM-SHA-${bits}`);
  const first = `n=${user},r=abc`;
  const challenge = await peer.token(`n,,${first}`);
  if (challenge.errorCode !== 0) return challenge;
  const [, nonce, salt, rounds] = /^r=(.*),s=(.*),i=(\d+)$/.exec(text(challenge.authBytes));
  const salted = pbkdf2Sync(given, Buffer.from(salt, 'base64'), Number(rounds), bits / 8, hash);
  const last = `c=biws,r=${nonceOf(nonce)}`;
  const message = `${first},${text(challenge.authBytes)},${last}`;
  const key = hmac(salted, 'Client Key');
  const signature = hmac(createHash(hash).update(key).digest(), message);
  const proof = Buffer.from(key.map((byte, i) => byte ^ signature[i])).toString('base64');
  const response = await peer.token(`${last},p=${proof}`);
  const expected = `v=${hmac(hmac(salted, 'Server Key'), message).toString('base64')}`;
  return { ...response, isServerProven: text(response.authBytes) === expected };
}

export const jwt = (claims, alg = 'none', signature = '') =>
  [{ alg }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .concat(signature)
    .join('.');

export async function bearer(peer, token) {
  await peer.handshake('OAUTHBEARER');
  const response = await peer.token(`n,,\x01auth=Bearer ${token}\x01\x01`);
  return response.authBytes.length === 0 ? response : peer.token('\x01');
}
