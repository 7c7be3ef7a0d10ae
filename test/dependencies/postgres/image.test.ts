import { expect, it } from 'vitest';
import { dataFilesOf } from '../../../src/dependencies/postgres/pglite/files.ts';

it('gives a new image the same bytes as one from the cache', () => {
  const file = { contents: Int8Array.of(7, -1, 2, 9).subarray(1), usedBytes: 2 };
  const fs = { isDir: () => false, lookupPath: () => ({ node: { contents: { file } } }) };
  expect(dataFilesOf(fs).get('file')).toEqual(Uint8Array.of(255, 2));
});
