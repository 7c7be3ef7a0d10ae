/** What Node has, and Deno or Bun lacks. CI runs this file on all three. */
import { expect, it } from 'vitest';
import { linesOf } from '../stage.ts';

const runtime = ['Deno', 'Bun'].find((name) => name in globalThis) ?? 'Node';
const argon2 = `{ message: 'm', nonce: 'a'.repeat(8), parallelism: 1, tagLength: 4, memory: 8, passes: 1 }`;

it.each([
  ['node:crypto.argon2Sync', ['Deno'], `crypto.argon2Sync('argon2id', ${argon2}).length`, '4'],
  ['node:crypto.getMacs', ['Deno', 'Bun'], `crypto.getMacs().includes('hmac')`, 'true'],
  [
    'node:crypto.createCipheriv with aria-128-ecb',
    ['Deno', 'Bun'],
    `crypto.createCipheriv('aria-128-ecb', Buffer.alloc(16), null).final().length`,
    '16',
  ],
  ['node:v8.serialize', ['Bun'], `require('v8').serialize(1).toString('hex').slice(4)`, '4902'],
])('%s works, or is refused by name on %j', async (call, lacking, source, result) => {
  const [line] = await linesOf(
    `const crypto = require('crypto');
    try { console.log(${source}) } catch (error) { console.log(error.code, error.call) }`,
  );
  expect(line).toBe(lacking.includes(runtime) ? `ERR_ORDEAL_REFUSED ${call}` : result);
});
