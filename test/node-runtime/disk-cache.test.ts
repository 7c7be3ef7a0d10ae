import * as fs from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { addEntry } from '../../src/node-runtime/loader/disk-cache.ts';
import { writePackage } from './stage.ts';

const folderWith = (text) => (aside) => {
  fs.mkdirSync(join(aside, 'made'));
  fs.writeFileSync(join(aside, 'made/file'), text);
  return join(aside, 'made');
};

it('keeps the entry of the process that finishes first, and nothing of one that fails', () => {
  const cache = join(writePackage({}), 'cache');
  addEntry(join(cache, 'raced'), (aside) => {
    addEntry(join(cache, 'raced'), folderWith('first'));
    return folderWith('second')(aside);
  });
  const failing = (aside) => `${folderWith('half')(aside)}/missing`;
  expect(() => addEntry(join(cache, 'failed'), failing)).toThrow('ENOENT');
  expect(fs.readdirSync(cache)).toEqual(['raced']);
  expect(fs.readFileSync(join(cache, 'raced/file'), 'utf8')).toBe('first');
});
