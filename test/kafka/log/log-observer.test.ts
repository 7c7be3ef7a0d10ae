import { expect, it } from 'vitest';
import { DiskError } from '../../../src/host/disk.ts';
import type { LogObservation } from '../../../src/kafka/observation.ts';
import { crc } from '../../../src/kafka/records/batch.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import { batchOf, openLog, replica, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

it('an observer hears of all that happens to a log, and of nothing else', () => {
  const disk = new MemoryDisk();
  const observations: LogObservation[] = [];
  const settings = { segmentBytes: 250 };
  const log = openLog(disk, { observations, settings, producerIdExpirationMs: 1000 });
  const begin = (producerId: number) => {
    const bytes = batchOf(['t'], {
      producerId,
      producerEpoch: 2,
      baseSequence: 0,
      transactional: true,
    });
    log.append(bytes, 3, { origin: 'client', verifiedAt: 'any' });
  };
  const hears = (act: () => unknown, ...expected: object[]) => {
    observations.length = 0;
    act();
    expect(observations).toEqual(expected.map((fields) => ({ ...replica, ...fields })));
  };
  const write = (bytes: Uint8Array) => () => log.append(bytes, 3, { origin: 'coordinator' });
  const appended = (bytes: Uint8Array, offset: number) => {
    const place = { baseOffset: offset, lastOffset: offset, leaderEpoch: 3 };
    return { kind: 'batch-appended', ...place, crc: crc(bytes) };
  };
  begin(7);
  const marker = buildEndMarker(7, 2, { type: 'abort', coordinatorEpoch: 0, timestamp: startMs });
  const ended = {
    kind: 'marker-appended',
    outcome: 'abort',
    coordinatorEpoch: 0,
    offset: 1,
    producerId: 7,
    producerEpoch: 2,
  };
  hears(
    write(marker),
    {
      ...appended(marker, 1),
      producerId: 7,
      producerEpoch: 2,
      inTransaction: 'abort',
      producer: {
        producerId: 7,
        producerEpoch: 2,
        firstSequence: -1,
        lastSequence: -1,
        maxTimestamp: startMs,
      },
    },
    ended,
  );
  begin(8);
  const control = batchOf(['c'], { control: true });
  hears(write(control), { kind: 'segment-rolled', baseOffset: 3 }, appended(control, 3));
  hears(() => log.read(1, 1, 4), { kind: 'log-read', from: 1, baseOffset: 1, crc: crc(marker) });
  hears(() => log.read(4, 1, 4));
  hears(() => log.advanceLogStart(0));
  hears(() => log.expireProducers(), { kind: 'producers-expired', untilMs: startMs - 1000 });
  const producer = { producerEpoch: 2, lastSequence: 0, remembered: 1 };
  const knowledge = {
    epochs: [{ epoch: 3, startOffset: 0 }],
    producers: [7, 8].map((producerId) => ({ producerId, ...producer })),
    firstOpen: 2,
    aborted: [{ producerId: 7, firstOffset: 0, lastOffset: 1, lastStableOffset: 2 }],
    forgetsUntilMs: startMs - 1000,
  };
  hears(() => log.truncateTo(3, 1), { kind: 'log-truncated', to: 3, highWatermark: 1, knowledge });
  hears(() => log.advanceLogStart(1), { kind: 'log-start-moved', start: 1, nowMs: startMs });
  disk.failing = { kind: 'open', code: 'EIO' };
  const startOver = () => expect(() => log.truncateFullyAndStartAt(9)).toThrow(DiskError);
  hears(startOver, { kind: 'log-cut-failed', to: 1 });
  expect(log.hasFailed).toBe(true);
});
