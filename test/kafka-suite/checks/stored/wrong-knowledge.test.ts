import { expect, it } from 'vitest';
import { wrongProducer } from '../../../../src/kafka-suite/checks/storage/wrong-knowledge.ts';
import type { StoredBatch } from '../../../../src/kafka-suite/model/stored/storage.ts';

const marker: StoredBatch = {
  baseOffset: 33,
  lastOffset: 33,
  leaderEpoch: 1,
  crc: 0,
  producerId: 7,
  producerEpoch: 2,
  lastSequence: -1,
  maxTimestamp: 0,
  isEmpty: false,
  size: 78,
  inTransaction: 'commit',
  isSound: true,
};
const known = (producerEpoch: number, start: number, compactedTo = 0) =>
  wrongProducer([{ producerId: 7, producerEpoch, lastSequence: 3 }], [marker], {
    start,
    compactedTo,
    forgetsUntilMs: -1,
  });

it('a log knows how far a producer came of whom only the marker is left', () => {
  expect(known(2, 33)).toBeNull();
  expect(known(1, 33)).toMatchObject({ producer: 7, written: 'epoch 2 up to sequence -1' });
  expect(known(2, 0)).toMatchObject({ producer: 7, known: 'epoch 2 up to sequence 3' });
});

it('a compaction leaves out what later batches replace, and those may be cut off', () => {
  expect(known(2, 0, 40)).toBeNull();
  expect(known(3, 0, 40)).toBeNull();
  expect(known(1, 0, 40)).toMatchObject({ known: 'epoch 1 up to sequence 3' });
});

it('one that was forgotten before its marker came is known by that alone', () => {
  const records: StoredBatch = { ...marker, lastSequence: 3, inTransaction: 'records' };
  const byMarker = { producerId: 7, producerEpoch: 2, lastSequence: -1 };
  const wrong = (forgetsUntilMs: number) =>
    wrongProducer([byMarker], [records, { ...marker, maxTimestamp: 9 }], {
      start: 0,
      compactedTo: 0,
      forgetsUntilMs,
    });
  expect(wrong(0)).toBeNull();
  expect(wrong(-1)).toMatchObject({ written: 'epoch 2 up to sequence 3' });
});
