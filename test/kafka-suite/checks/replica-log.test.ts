import { expect, it } from 'vitest';
import { ReplicaLog } from '../../../src/kafka-suite/model/replica-log.ts';

it('lets a segment that an opening has removed come back until the next flush', () => {
  const [removed, kept] = [0, 1].map((at) => ({
    baseOffset: at,
    lastOffset: at,
    leaderEpoch: 0,
    crc: at,
  }));
  const log = new ReplicaLog(1, 'orders-0');
  log.append(removed);
  log.append(kept);
  log.reopen(1, 2, { batches: [kept], brokenAt: null }, { losses: 0, damages: 0, replacements: 0 });
  expect([log.wasCut(removed), log.wasCut(kept)]).toEqual([true, false]);
  log.flushed(2, true);
  expect(log.wasCut(removed)).toBe(false);
});
