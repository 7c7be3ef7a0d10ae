import { expect, it } from 'vitest';
import { linesOf } from './stage.ts';

it.each([
  [':/etc/localtime', '0'],
  ['Nowhere/Land', '0'],
  [':Asia/Tokyo', '9'],
])('TZ=%s gives the local hour %s at midnight UTC', async (TZ, hour) => {
  expect((await linesOf('console.log(new Date(0).getHours())', { env: { TZ } })).at(-1)).toBe(hour);
});
