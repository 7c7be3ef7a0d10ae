import { describe, expect, it } from 'vitest';
import { encodeCheckpoint } from '../../../src/kafka/log/checkpoint.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { kafkaLogRules } from '../../../src/kafka/log/rules.ts';
import { errorCode, KafkaError } from '../../../src/kafka/protocol/errors.ts';
import { maxSequence } from '../../../src/kafka/records/batch.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';
import { batchOf, contents, fileOf, filesOf, ofTimes, openLog, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const { outOfOrderSequenceNumber, invalidProducerEpoch, invalidTxnState } = errorCode;

function send(log: Log, sequence: number, producerEpoch = 0, count = 1, producerId = 7): string {
  const values = Array.from({ length: count }, (_, index) => `${sequence + index}`);
  const batch = batchOf(values, { producerId, producerEpoch, baseSequence: sequence });
  return outcome(() => log.append(batch, 0));
}

function outcome(append: () => { duplicate: boolean; baseOffset: number }): string {
  try {
    const result = append();
    return `${result.duplicate ? 'duplicate of' : 'at'} ${result.baseOffset}`;
  } catch (error) {
    if (error instanceof KafkaError) return `error ${error.code}`;
    throw error;
  }
}

describe('an idempotent producer', () => {
  it('gets the first offsets again for a retry of one of its last five batches', () => {
    const log = openLog(new MemoryDisk());
    for (let sequence = 0; sequence < 6; sequence++) send(log, sequence);
    expect(send(log, 5)).toBe('duplicate of 5');
    expect(send(log, 1)).toBe('duplicate of 1');
    expect(send(log, 0)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(log.logEndOffset).toBe(6);
    expect(send(log, 6)).toBe('at 6');
  });

  it('is one with an id: any negative one is none, and its sequences are not looked at', () => {
    const log = openLog(new MemoryDisk());
    expect(send(log, 5, 0, 1, -2)).toBe('at 0');
    expect(send(log, 5, 0, 1, -2)).toBe('at 1');
    expect(send(log, -1, 0, 1, -2)).toBe('at 2');
  });

  it('is refused when it leaves a gap or repeats a part', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 0, 3);
    expect(send(log, 4)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(log, 1, 0, 2)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(log, 3)).toBe('at 3');
  });

  it('starts each epoch at 0 and may not go back to an older one', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0);
    expect(send(log, 1, 1)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(log, 0, 1)).toBe('at 1');
    expect(send(log, 1, 0)).toBe(`error ${invalidProducerEpoch}`);
    expect(send(log, 0, 0)).toBe(`error ${invalidProducerEpoch}`);
  });

  it('may start anywhere where nothing is known of it', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 0, 1, 8);
    expect(send(log, 41)).toBe('at 1');
    expect(send(log, 43)).toBe(`error ${outOfOrderSequenceNumber}`);
  });

  it('may continue its sequence in an empty log, as after its topic was created again', () => {
    const log = openLog(new MemoryDisk());
    expect(send(log, 41)).toBe('at 0');
    expect(send(log, 0)).toBe(`error ${outOfOrderSequenceNumber}`);
  });

  it('wraps its sequence behind 2^31 − 1', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 0, 1, 8);
    expect(send(log, maxSequence - 1, 0, 4)).toBe('at 1');
    expect(send(log, maxSequence - 1, 0, 4)).toBe('duplicate of 1');
    expect(send(log, 2)).toBe('at 5');
    send(log, maxSequence, 0, 1, 9);
    expect(send(log, 0, 0, 1, 9)).toBe('at 7');
  });

  it('does not disturb another one', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 0, 1, 7);
    expect(send(log, 0, 0, 1, 8)).toBe('at 1');
    expect(send(log, 1, 0, 1, 7)).toBe('at 2');
  });

  it('sends one batch at a time', () => {
    const log = openLog(new MemoryDisk());
    const one = batchOf(['a'], { producerId: 7, producerEpoch: 0, baseSequence: 0 });
    const twice = new Uint8Array([...one, ...one]);
    expect(outcome(() => log.append(twice, 0))).toBe(`error ${errorCode.invalidRecord}`);
  });

  it('duplicates where the rule is taken away (KIP-98)', () => {
    const rules = {
      ...kafkaLogRules,
      recognisesDuplicates: () => false,
      checkSequence: () => 'in-order' as const,
    };
    const log = openLog(new MemoryDisk(), { rules });
    send(log, 0);
    expect(send(log, 0)).toBe('at 1');
  });
});

describe('producer state', () => {
  it.each([true, false])('survives reopening (clean: %s)', async (cleanShutdown) => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 300 } });
    for (let sequence = 0; sequence < 9; sequence++) send(log, sequence);
    if (cleanShutdown) await log.close();
    const again = openLog(disk, { cleanShutdown });
    expect(send(again, 5)).toBe('duplicate of 5');
    expect(send(again, 10)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(again, 9)).toBe('at 9');
  });

  it('survives reopening where all its records are deleted, by the snapshot at the start', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (let sequence = 0; sequence < 3; sequence++) send(log, sequence);
    log.advanceLogStart(3);
    expect(log.deleteOldSegments(3)).toBe(1);
    await log.close();
    expect(send(openLog(disk, { cleanShutdown: true }), 2)).toBe('duplicate of 2');
  });

  it('goes back with a truncation', () => {
    const log = openLog(new MemoryDisk(), { settings: { segmentBytes: 200 } });
    for (let sequence = 0; sequence < 9; sequence++) send(log, sequence);
    log.truncateTo(4);
    expect(send(log, 8)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(log, 3)).toBe('duplicate of 3');
    expect(send(log, 4)).toBe('at 4');
    log.truncateFullyAndStartAt(0);
    expect(log.activeProducers()).toEqual([]);
  });

  it('is kept from a damaged snapshot by reading the log', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (let sequence = 0; sequence < 3; sequence++) send(log, sequence);
    await log.close();
    disk.bytes('data/orders-0/00000000000000000003.snapshot').fill(0x20, 9, 14);
    const again = openLog(disk, { cleanShutdown: true });
    expect(send(again, 1)).toBe('duplicate of 1');
    expect(send(again, 3)).toBe('at 3');
  });

  it('is not that of a snapshot of records that the log has lost', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    for (let sequence = 0; sequence < 3; sequence++) send(log, sequence);
    await log.close();
    const file = disk.open('data/orders-0/00000000000000000000.log');
    file.truncate((file.size() / 3) * 2);
    expect(send(openLog(disk, { cleanShutdown: false }), 2)).toBe('at 2');
  });

  it('is none of a log that was begun anew, whatever a power loss brings back of the old one', async () => {
    for (let kept = 0; kept < 256; kept++) {
      const disk = new MemoryDisk();
      const log = openLog(disk);
      for (let sequence = 0; sequence < 3; sequence++) send(log, sequence);
      await log.close();
      openLog(disk, { cleanShutdown: true }).truncateFullyAndStartAt(500);
      let choice = kept;
      const after = disk.powerLoss((below) => {
        const picked = below === 2 ? choice % 2 : below - 1;
        choice >>= 1;
        return picked;
      });
      const again = openLog(after);
      // Its records up to 500 are not here: the producer is far beyond what was known of it.
      if (again.logEndOffset === 500) expect(send(again, 400)).toBe('at 500');
    }
  });

  it('outlives the records, also where a process was killed', async () => {
    const disk = new MemoryDisk();
    const settings = { segmentBytes: 200, retentionBytes: 200 };
    const log = openLog(disk, { settings });
    for (let sequence = 0; sequence < 3; sequence++) send(log, sequence);
    for (let sequence = 0; sequence < 9; sequence++) send(log, sequence, 0, 1, 8);
    log.deleteOldSegments(12);
    await log.flush();
    expect(log.logStartOffset).toBeGreaterThan(3);
    const again = openLog(disk, { settings, cleanShutdown: false, recoveryPoint: 0 });
    expect(send(again, 2)).toBe('duplicate of 2');
    expect(send(again, 3)).toBe('at 12');
  });

  it('expires with the producer’s last activity, of which a marker is one (KAFKA-9144)', () => {
    let now = startMs;
    const options = { wallMs: () => now, producerIdExpirationMs: 1000 };
    const expireAt = (log: Log, ms: number) => {
      now = ms;
      log.expireProducers();
      now = startMs;
      return log.activeProducers().length;
    };
    const plain = openLog(new MemoryDisk(), options);
    send(plain, 0);
    expect(expireAt(plain, startMs + 999)).toBe(1);
    expect(expireAt(plain, startMs + 1000)).toBe(0);
    const marked = (rules = kafkaLogRules) => {
      const log = openLog(new MemoryDisk(), { ...options, rules });
      begin(log, 7, 0);
      end(log, 7, 'commit', startMs + 500);
      return expireAt(log, startMs + 1200);
    };
    expect(marked()).toBe(1);
    expect(marked({ ...kafkaLogRules, ...wrongRulesOf('KAFKA-9144', 'log') })).toBe(0);
  });
});

function begin(log: Log, producerId: number, baseSequence: number): string {
  const options = { producerId, producerEpoch: 0, baseSequence, transactional: true };
  const batch = batchOf(['t'], options);
  const verifiedAt = log.logEndOffset;
  return outcome(() => log.append(batch, 0, { origin: 'client', verifiedAt }));
}

function end(log: Log, producerId: number, type: 'abort' | 'commit', timestamp = startMs) {
  const marker = buildEndMarker(producerId, 0, { type, coordinatorEpoch: 1, timestamp });
  return outcome(() => log.append(marker, 0, { origin: 'coordinator' }));
}

describe('open transactions', () => {
  it.each([
    ['in the same process', false],
    ['in the next one, whose snapshot does not have it', true],
  ])('are open again where a cut takes the marker of who has expired, %s', async (_, reopens) => {
    let now = startMs;
    const disk = new MemoryDisk();
    const options = { wallMs: () => now, producerIdExpirationMs: 1000 };
    let log = openLog(disk, options);
    begin(log, 7, 0);
    end(log, 7, 'commit');
    // Only once its marker has counted is nothing left of the transaction.
    expect(log.lastStableOffset(2)).toBe(2);
    now += 1000;
    log.expireProducers();
    if (reopens) {
      await log.close();
      log = openLog(disk, { ...options, cleanShutdown: true });
    }
    log.truncateTo(1);
    expect(log.lastStableOffset(1)).toBe(0);
  });

  it('hold the last stable offset until their marker is replicated', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 0, 1, 1);
    begin(log, 7, 0);
    begin(log, 8, 0);
    expect(log.lastStableOffset(3)).toBe(1);
    expect(log.lastStableOffset(1)).toBe(1);
    end(log, 7, 'commit');
    expect(log.lastStableOffset(3)).toBe(1);
    expect(log.lastStableOffset(4)).toBe(2);
    end(log, 8, 'abort');
    expect(log.lastStableOffset(4)).toBe(2);
    expect(log.lastStableOffset(5)).toBe(5);
    expect(contents(log)).toHaveLength(5);
  });

  it('are found again by a log that is read anew', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    begin(log, 7, 0);
    begin(log, 8, 0);
    end(log, 7, 'commit');
    expect(openLog(disk).lastStableOffset(2)).toBe(0);
    expect(openLog(disk).lastStableOffset(3)).toBe(1);
    await log.close();
    expect(openLog(disk, { cleanShutdown: true }).lastStableOffset(3)).toBe(1);
  });

  it('take no plain batch of the same producer', () => {
    const log = openLog(new MemoryDisk());
    begin(log, 7, 0);
    expect(send(log, 1)).toBe(`error ${invalidTxnState}`);
  });

  it('refuse markers of an older epoch or coordinator', () => {
    const log = openLog(new MemoryDisk());
    send(log, 0, 3);
    const marker = { type: 'commit', coordinatorEpoch: 5, timestamp: startMs } as const;
    const append = (epoch: number, coordinatorEpoch: number) => {
      const bytes = buildEndMarker(7, epoch, { ...marker, coordinatorEpoch });
      return outcome(() => log.append(bytes, 0, { origin: 'coordinator' }));
    };
    expect(append(2, 5)).toBe(`error ${invalidProducerEpoch}`);
    expect(append(4, 5)).toBe('at 1');
    expect(append(4, 4)).toBe(`error ${errorCode.transactionCoordinatorFenced}`);
    expect(send(log, 1, 4)).toBe(`error ${outOfOrderSequenceNumber}`);
    expect(send(log, 0, 4)).toBe('at 2');
  });
});

describe('a snapshot of producers', () => {
  it('brings back all that was known of each, and the oldest open transaction', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    begin(log, 7, 0);
    end(log, 7, 'commit');
    begin(log, 8, 0);
    begin(log, 7, 1);
    send(log, 4, 3, 2, 0);
    await log.close();
    const again = openLog(disk, { cleanShutdown: true });
    expect(again.activeProducers()).toEqual(
      log.activeProducers().map((entry) => ({ ...entry, lastMarker: -1 })),
    );
    expect(again.lastStableOffset(6)).toBe(2);
    const asked = [
      [8, 0],
      [8, 1],
      [0, 3],
      [9, 0],
    ] as const;
    expect(asked.map(([id, epoch]) => again.needsVerification(id, epoch))).toEqual([
      false,
      true,
      true,
      true,
    ]);
    again.advanceLogStart(3);
    expect([again.lastStableOffset(6), again.lastStableOffset(1)]).toEqual([3, 1]);
  });

  const nine = [9, 0, -1, startMs, -1];

  it.each<[string, number[][], number[]]>([
    ['is believed', [[0], nine], [9]],
    ['leaves out who has expired', [[0], nine.with(3, 0)], []],
    ['keeps an old one whose transaction is open', [[0], [9, 0, -1, 0, 0]], [9]],
    ['of another epoch is passed over', [[1], nine], [7]],
    ['with a long head is passed over', [[0, 0], nine], [7]],
    ['with a long row is passed over', [[0], nine, [...nine, 1]], [7]],
    ['with a fraction is passed over', [[0], nine.with(1, 0.5)], [7]],
  ])('%s', (_, rows, known) => {
    const disk = new MemoryDisk();
    send(openLog(disk), 0);
    disk.open(fileOf(1, 'snapshot'), true).write(0, encodeCheckpoint(rows));
    expect(
      openLog(disk)
        .activeProducers()
        .map(({ producerId }) => producerId),
    ).toEqual(known);
    expect(disk.exists(fileOf(1, 'snapshot'))).toBe(!known.includes(7));
  });

  it('is kept for the last two segments, and goes with a cut or with retention', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    const keptAfter = async (act: () => unknown) => {
      act();
      await log.flush();
      return filesOf(disk, /snapshot$/);
    };
    for (let sequence = 0; sequence < 8; sequence++) send(log, sequence);
    expect(await keptAfter(() => send(log, 8))).toBe('6.snapshot 8.snapshot');
    expect(await keptAfter(() => log.truncateTo(8))).toBe('6.snapshot 8.snapshot');
    log.advanceLogStart(8);
    expect(await keptAfter(() => log.deleteOldSegments(8))).toBe('8.snapshot');
    expect(await keptAfter(() => log.truncateFullyAndStartAt(20))).toBe('');
  });
});

it('a coordinator’s batch for a producer is held to its epoch alone, and is no retry', () => {
  const log = openLog(new MemoryDisk());
  const write = (producerEpoch: number) =>
    outcome(() =>
      log.append(batchOf(['a'], { producerId: 7, producerEpoch }), 0, { origin: 'coordinator' }),
    );
  expect([1, 1, 0, 2].map(write)).toEqual([
    'at 0',
    'at 1',
    `error ${invalidProducerEpoch}`,
    'at 2',
  ]);
});

it('a retry has both sequences of a former batch; a refusal says what was due', () => {
  const log = openLog(new MemoryDisk());
  send(log, 0, 1, 3);
  const sent = (values: string[]) =>
    batchOf(values, { producerId: 7, producerEpoch: 1, baseSequence: 0 });
  expect(() => log.append(sent(['a']), 0)).toThrow('producer 7: epoch 1 sequence 0 after 1/2');
  const retry = { baseOffset: 0, lastOffset: 2, appendTimeMs: startMs, duplicate: true };
  expect(log.append(sent(['a', 'b', 'c']), 0)).toEqual(retry);
});

describe('a producer is forgotten', () => {
  const dayMs = 86_400_000;
  const writeAt = (time: number) => (log: Log) =>
    log.append(ofTimes([time], { producerId: 7, producerEpoch: 0, baseSequence: 0 }), 0);

  it.each<[string, (log: Log) => unknown, number, number]>([
    ['a day after a batch of time 0', writeAt(0), dayMs, 0],
    ['a day after a marker of time 0', (log) => end(log, 7, 'abort', 0), dayMs, 0],
    ['a day after a marker without time', (log) => end(log, 7, 'abort', -1), startMs + dayMs, 0],
    ['at no time while its transaction is open', (log) => begin(log, 7, 0), 2 * startMs, 1],
  ])('%s', (_, write, atMs, left) => {
    let nowMs = startMs;
    const log = openLog(new MemoryDisk(), { wallMs: () => nowMs });
    write(log);
    const known = [atMs - 1, atMs].map((ms) => {
      nowMs = ms;
      log.expireProducers();
      return log.activeProducers().length;
    });
    expect(known).toEqual([1, left]);
  });

  it('with its transactions, open or ended, when the log starts over', () => {
    const log = openLog(new MemoryDisk());
    for (const producerId of [7, 8]) begin(log, producerId, 0);
    end(log, 7, 'commit');
    log.truncateFullyAndStartAt(0);
    log.append(batchOf(['a', 'b']), 0);
    expect(log.lastStableOffset(2)).toBe(2);
  });
});

describe('producer state is restored', () => {
  /** Three segments of two batches of 69 bytes; those from offset 2 on are of a later epoch. */
  function six(producerId: number) {
    const disk = new MemoryDisk();
    const log = openLog(disk, { settings: { segmentBytes: 150 } });
    for (let baseSequence = 0; baseSequence < 6; baseSequence++) {
      const bytes = batchOf(['a'], { producerId, producerEpoch: 0, baseSequence });
      log.append(bytes, baseSequence < 2 ? 1 : 2);
    }
    return { disk, log };
  }

  it.each([
    ['not at all in a log that knew nobody', -1, 1],
    ['from the newest snapshot, though that is not written yet', 7, 2],
  ])('after a cut %s', (_, producerId, batchesRead) => {
    const { disk, log } = six(producerId);
    // The cut itself reads the one batch that is left of its segment.
    log.truncateTo(5);
    expect(disk.bytesRead).toBe(batchesRead * 69);
  });

  it('from the snapshot before a damaged one, where the next epoch begins', async () => {
    const { disk, log } = six(7);
    await log.close();
    disk.bytes(fileOf(6, 'snapshot')).fill(0);
    disk.remove(fileOf(4, 'snapshot'));
    const again = openLog(disk, { cleanShutdown: true });
    expect(again.activeProducers()).toEqual(log.activeProducers());
    expect(filesOf(disk, /snapshot/)).toBe('2.snapshot');
  });
});

it('a control batch that is no marker says nothing of its producer', () => {
  const log = openLog(new MemoryDisk());
  begin(log, 7, 0);
  for (const producerId of [7, 8]) {
    const bytes = batchOf(['c'], { producerId, producerEpoch: 1, control: true });
    log.append(bytes, 0, { origin: 'coordinator' });
  }
  expect(log.activeProducers()).toMatchObject([{ producerEpoch: 0, transactionStart: 0 }]);
});
