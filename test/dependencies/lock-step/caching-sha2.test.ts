import { generateKeyPairSync, privateDecrypt } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { logIn } from '../../../src/dependencies/mysql/real/login.ts';
import { greeting, ok, packet } from '../../../src/dependencies/mysql/wire.ts';

const nonce = Buffer.from('0123456789abcdefghij');
const password = 'longer than the nonce of the server';

/** Returns the packets of a client to which the server sends `responses` after its proof. */
async function sentFor(...responses) {
  const switches = packet(2, [0xfe], 'caching_sha2_password\0', nonce, [0]);
  const unread = [greeting('8.4.0', 1, false), switches, ...responses];
  const sent = [];
  const exchange = async (request, parse) => {
    if (request.length > 0) sent.push(request);
    return parse(unread.shift()).value;
  };
  await logIn({ exchange }, { password });
  expect(unread).toEqual([]);
  return sent.slice(1);
}

describe('caching_sha2_password', () => {
  it('sends the proof that mysql2 calculates', async () => {
    const { default: plugin } = await import(
      '../../../node_modules/mysql2/lib/auth_plugins/caching_sha2_password.js'
    );
    const proof = plugin()({ connection: { config: { password } } })(nonce);
    expect(await sentFor(packet(4, [1, 3]), ok(5))).toEqual([packet(3, proof)]);
  });

  it("encrypts the password with the server's key, to the same bytes each time", async () => {
    const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const pem = publicKey.export({ type: 'spki', format: 'pem' });
    const responses = [packet(4, [1, 4]), packet(6, [1], pem), ok(8)];
    const [, request, secret] = await sentFor(...responses);
    expect([request, secret[3]]).toEqual([packet(5, [2]), 7]);
    const plain = privateDecrypt(privateKey, secret.subarray(4));
    expect(String(plain.map((byte, at) => byte ^ nonce[at % 20]))).toBe(`${password}\0`);
    expect((await sentFor(...responses))[2]).toEqual(secret);
  });
});
