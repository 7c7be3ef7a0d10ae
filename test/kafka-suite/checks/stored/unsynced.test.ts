import { expect, it } from 'vitest';
import { findUnsynced } from '../../../../src/kafka-suite/model/stored/unsynced.ts';
import { FileContent } from '../../../../src/sim/disk-file.ts';

it('finds an unsynced batch, and none where damaged bytes stand in place of its header', () => {
  const found = (header) => {
    const file = Object.create(FileContent.prototype, {
      unsyncedFrom: { value: 0 },
      writtenTo: { value: header.length },
      read: { value: () => header },
    });
    const entries = new Map([[`${'0'.repeat(20)}.log`, file]]);
    return findUnsynced({ entries, durable: entries }, { from: 0, to: 10 })?.offset;
  };
  const header = new Uint8Array(100);
  expect([found(header.with(7, 3)), found(header.with(0, 0x7f))]).toEqual([3, undefined]);
});
