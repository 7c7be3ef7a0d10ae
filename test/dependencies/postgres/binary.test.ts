import { expect, it } from 'vitest';
import { messageOf, parametersOf } from '../../../src/dependencies/postgres/wire.ts';

it.each([
  [20, '00000000000f4241', '1000001'],
  [23, 'ffffffff', '-1'],
  [701, '3ff8000000000000', '1.5'],
  [16, '01', 'true'],
  [1700, '0002000000000002000c0d48', '12.34'],
  [1184, '0000000000000000', '2000-01-01T00:00:00.000Z'],
  [2950, '00112233445566778899aabbccddeeff', '00112233-4455-6677-8899-aabbccddeeff'],
  [3802, '017b7d', '{}'],
  [25, '6f34', 'o4'],
  [17, '00ff', '\\x00ff'],
])('decodes a binary parameter of type %i', (type, hex, text) => {
  const value = Buffer.from(hex, 'hex');
  const bind = messageOf('B', '', '', Uint8Array.of(0, 1, 0, 1, 0, 1), value.length, value);
  expect(parametersOf(bind, [type])).toEqual([text]);
});
