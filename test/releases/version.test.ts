import { expect, test } from 'vitest';
import { NewerFormatError, readFormatVersion } from '../../src/stored/version.ts';

test('returns a supported version, and undefined for data without one', () => {
  expect(readFormatVersion({ version: 2 }, 'a.json', 2)).toBe(2);
  expect(readFormatVersion({}, 'a.json', 2)).toBeUndefined();
  expect(readFormatVersion(null, 'a.json', 2)).toBeUndefined();
});

test('rejects a newer version and names the file, both versions and the remedy', () => {
  const read = () => readFormatVersion({ version: 3 }, 'a.json', 2);
  expect(read).toThrow(NewerFormatError);
  expect(read).toThrow(/a\.json has format version 3.* up to 2\. Upgrade Ordeal/);
});

test.each(['2', 1.5, -1, null])('rejects the version %j', (version) => {
  expect(() => readFormatVersion({ version }, 'a.json', 2)).toThrow('a.json: "version" must be');
});
