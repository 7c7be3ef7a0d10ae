import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { writeText } from '../../../src/kafka/log/durable-file.ts';
import {
  doomedName,
  formatMetadata,
  kindOfDirectory,
  moveAside,
  parseMetadata,
} from '../../../src/kafka/replication/directories/replica-directory.ts';
import { MemoryDisk } from '../log/memory-disk.ts';

const topicId = 'dG9waWMtb3JkZXJzLS0wMQ';

/** Every name that a topic may have, the longest above all. */
const topics = fc.oneof(
  fc.constant('x'.repeat(249)),
  fc.string({
    unit: fc.constantFrom('a', 'Z', '0', '.', '_', '-'),
    minLength: 1,
    maxLength: 249,
  }),
);

describe('the directory of a replica that goes', () => {
  it('has a name that file systems take and that is known again, however long the topic’s', async () => {
    await fc.assert(
      fc.property(topics, fc.nat(99_999), (topic, index) => {
        const name = doomedName(`${topic}-${index}`, topicId);
        expect(name.length).toBeLessThanOrEqual(255);
        const disk = new MemoryDisk();
        expect(kindOfDirectory(disk, '', name)).toEqual({ kind: 'doomed' });
        for (let times = 0; times < 2; times++) {
          disk.makeDirectory(`${topic}-${index}`);
          const aside = moveAside(disk, `${topic}-${index}`, topicId);
          expect(aside.length).toBeLessThanOrEqual(255);
          expect(kindOfDirectory(disk, '', aside)).toEqual({ kind: 'stray' });
        }
      }),
    );
  });
});

describe('a directory', () => {
  const known = { id: topicId, index: 12, moves: 10 };
  const text = `version: 0\ntopic_id: ${topicId}\npartition: 12\nmoves: 10\n`;

  it.each([
    ['a-b-12', 'partition.metadata', { kind: 'replica', topic: 'a-b', ...known }],
    ['a-12', 'partition.metadata.unfinished', { kind: 'unfinished', topic: 'a', ...known }],
    ['a-13', 'partition.metadata', { kind: 'nameless' }],
    ['a-12', 'notes', { kind: 'nameless' }],
    ['a-12.old', 'partition.metadata', { kind: 'other' }],
    ['__cluster_metadata-0', 'partition.metadata', { kind: 'other' }],
    ['a-12.short-delete', 'partition.metadata', { kind: 'other' }],
    [`a-12.${topicId}-delete.kept`, 'partition.metadata', { kind: 'other' }],
    ['a-12.x-stray.kept', 'partition.metadata', { kind: 'other' }],
  ])('%s is known by its name and its %s', async (name, file, kind) => {
    const disk = new MemoryDisk();
    disk.makeDirectory(name);
    await writeText(disk, name, file, text);
    expect(kindOfDirectory(disk, '', name)).toEqual(kind);
  });

  it('whose partition.metadata is a directory is nameless; one that cannot be read throws', () => {
    const disk = new MemoryDisk();
    disk.makeDirectory('a-12/partition.metadata');
    expect(kindOfDirectory(disk, '', 'a-12')).toEqual({ kind: 'nameless' });
    disk.failing = { kind: 'open', code: 'EIO' };
    expect(() => kindOfDirectory(disk, '', 'a-12')).toThrow('EIO');
  });

  it('says whose it is in a text that counts only when whole', () => {
    expect(formatMetadata(known)).toBe(text);
    expect(parseMetadata(text.replace('moves: 10\n', ''))).toEqual({ ...known, moves: 0 });
    for (const other of [` ${text}`, `${text} `, text.trim()])
      expect(parseMetadata(other)).toBeNull();
  });
});
