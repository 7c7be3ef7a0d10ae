import { expect, it } from 'vitest';
import { CancelKeys } from '../../../src/dependencies/postgres/cancel-keys.ts';

const hex = (text) => Buffer.from(text.replaceAll(' ', ''), 'hex');
const startUp = hex('0000000c 00030000 75007500');
const loggedIn = (key) => hex(`52 00000008 00000000 4b 0000000c ${key} 5a 00000005 49`);
const cancel = (key) => hex(`00000010 04d2162e ${key}`);

function logIn(key) {
  const keys = new CancelKeys();
  keys.sent(1, startUp);
  return { keys, received: keys.received(1, loggedIn(key)) };
}

it('gives a client the same key at each start, and the server its own key back', () => {
  const [first, second] = [logIn('0000002a 01020304'), logIn('0000002b 05060708')];
  expect(first.received).toEqual(second.received);
  const alias = second.received.toString('hex', 14, 22);
  expect(second.keys.sent(2, cancel(alias))).toEqual(cancel('0000002b 05060708'));
});

it('leaves other keys, other protocols and parts of a message as they are', () => {
  const { keys } = logIn('0000002a 01020304');
  const [other, part] = [
    loggedIn('0000002c 01010101'),
    loggedIn('0000002d 02020202').subarray(0, 18),
  ];
  expect(keys.sent(2, cancel('00000063 01020304'))).toEqual(cancel('00000063 01020304'));
  expect(keys.received(3, other)).toEqual(other);
  keys.sent(4, startUp);
  expect(keys.received(4, part)).toEqual(part);
});
