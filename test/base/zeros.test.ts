import { expect, it } from 'vitest';
import { isAllZeros } from '../../src/base/bytes.ts';

it('a byte that is no zero is found wherever it stands in a view, and not beside it', () => {
  for (let at = 0; at < 13; at++) {
    const bytes = new Uint8Array(13);
    bytes[at] = 128;
    expect(isAllZeros(bytes.subarray(1, 12))).toBe(at === 0 || at === 12);
  }
});
