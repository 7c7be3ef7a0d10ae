/** Logs in to MySQL or MariaDB, with `mysql_native_password` or `caching_sha2_password`. */

import { sha1 } from '@noble/hashes/legacy.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { LoginError, type ServerLogin, xor } from '../../../services/servers/login.ts';
import type { OwnLine, ParseResponse } from '../../../services/servers/reader.ts';
import { capabilities, lengthOf, loginPacket, packet, Reader } from '../wire.ts';
import { encrypt } from './rsa.ts';

const [utf8mb4, nonceBytes] = [45, 20];
const [hasMoreData, switchesPlugin] = [1, 0xfe];
const [requestsKey, isCached] = [2, 3];
/** MySQL's and MariaDB's error numbers for a denied login. */
const denied = [1045, 1698];

const onePacket: ParseResponse<Buffer> = (bytes) => {
  const length = lengthOf(bytes);
  return length === null ? null : { length, value: bytes.subarray(0, length) };
};

function proofOf(plugin: string, password: string, nonce: Buffer): Uint8Array {
  if (password === '') return new Uint8Array();
  const isNative = plugin === 'mysql_native_password';
  if (!isNative && plugin !== 'caching_sha2_password')
    throw new Error(
      `${plugin} is not supported: set server.login.user to a user with caching_sha2_password or mysql_native_password`,
    );
  const hash = isNative ? sha1 : sha256;
  const key = hash(Buffer.from(password));
  return xor(key, hash(Buffer.concat(isNative ? [nonce, hash(key)] : [hash(key), nonce])));
}

function nonceOf(greeting: Buffer): Buffer {
  const at = greeting.indexOf(0, 5) + 5;
  return Buffer.concat([greeting.subarray(at, at + 8), greeting.subarray(at + 27)], nonceBytes);
}

/** Throws LoginError, or an Error if the server rejects the connection for another reason. */
export async function logIn(line: OwnLine, login: ServerLogin): Promise<void> {
  const { user = 'root', password = '', database = '' } = login;
  let response: Buffer;
  const send = async (request: Uint8Array = new Uint8Array()): Promise<Buffer> => {
    const next = await line.exchange(request, onePacket);
    if (next[4] !== 0xff) return next;
    const message = next.toString('utf8', 7).replace(/^#\w{5}/, '');
    throw denied.includes(next.readUInt16LE(5))
      ? new LoginError(login, message)
      : new Error(message);
  };
  const reply = (data: Uint8Array): Promise<Buffer> => send(packet(response[3]! + 1, data));
  let nonce = nonceOf(await send());
  const proof = proofOf('mysql_native_password', password, nonce);
  const settings = { flags: capabilities, collation: utf8mb4, database };
  response = await send(loginPacket(user, settings, proof));
  if (response[4] === switchesPlugin) {
    const reader = new Reader(response, 5);
    const plugin = reader.name();
    nonce = reader.take(nonceBytes);
    response = await reply(proofOf(plugin, password, nonce));
  }
  if (response[4] !== hasMoreData) return;
  if (response[5] === isCached) await send();
  else {
    // After each start, the server needs the password itself once.
    response = await reply(Uint8Array.of(requestsKey));
    await reply(encrypt(xor(Buffer.from(`${password}\0`), nonce), response.toString('utf8', 5)));
  }
}
