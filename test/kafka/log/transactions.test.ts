import { describe, expect, it } from 'vitest';
import type { Log } from '../../../src/kafka/log/log.ts';
import { kafkaLogRules } from '../../../src/kafka/log/rules.ts';
import { SparseIndex } from '../../../src/kafka/log/sparse-index.ts';
import { errorCode, KafkaError } from '../../../src/kafka/protocol/errors.ts';
import { buildEndMarker } from '../../../src/kafka/records/control.ts';
import { batchOf, openLog, startMs } from './logs.ts';
import { MemoryDisk } from './memory-disk.ts';

const { invalidProducerEpoch, invalidTxnState } = errorCode;

function codeOf(append: () => unknown): number {
  try {
    append();
    return errorCode.none;
  } catch (error) {
    if (error instanceof KafkaError) return error.code;
    throw error;
  }
}

const transactional = (producerId: number, producerEpoch = 0, baseSequence = 0) =>
  batchOf(['t'], { producerId, producerEpoch, baseSequence, transactional: true });

/** Sends a record of a transaction, whose coordinator confirms it. */
function send(log: Log, producerId: number, producerEpoch = 0, baseSequence = 0): number {
  const batch = transactional(producerId, producerEpoch, baseSequence);
  const verifiedAt = log.logEndOffset;
  return codeOf(() => log.append(batch, 0, { origin: 'client', verifiedAt }));
}

function end(
  log: Log,
  producerId: number,
  type: 'abort' | 'commit',
  producerEpoch = 0,
  transactionVersion = 0,
): number {
  const marker = { type, coordinatorEpoch: 1, timestamp: startMs };
  const bytes = buildEndMarker(producerId, producerEpoch, marker);
  return codeOf(() => log.append(bytes, 0, { origin: 'coordinator', transactionVersion }));
}

const abortedIn = (log: Log, from = 0, upTo = log.logEndOffset) =>
  log
    .abortedTransactions(from, () => upTo)
    .map(
      ({ producerId, firstOffset, lastOffset }) => `${producerId}: ${firstOffset}-${lastOffset}`,
    );

/** Producers 1 and 2 abort, 3 commits; 1 aborts once more, from 6 to 8. */
function fill(log: Log): void {
  for (const producer of [1, 2, 3]) send(log, producer);
  end(log, 2, 'abort');
  end(log, 3, 'commit');
  end(log, 1, 'abort');
  send(log, 1, 0, 1);
  send(log, 2, 0, 1);
  end(log, 1, 'abort');
}

const all = ['2: 1-3', '1: 0-5', '1: 6-8'];

describe('aborted transactions', () => {
  it('are told of the offsets that are read', () => {
    const log = openLog(new MemoryDisk());
    fill(log);
    expect(abortedIn(log)).toEqual(all);
    expect(abortedIn(log, 4, 6)).toEqual(['1: 0-5']);
    expect(abortedIn(log, 0, 1)).toEqual(['1: 0-5']);
    expect(abortedIn(log, 6)).toEqual(['1: 6-8']);
  });

  it('are found in each segment, after a clean stop, an unclean one, and without index files', async () => {
    const disk = new MemoryDisk();
    const settings = { segmentBytes: 200 };
    const log = openLog(disk, { settings });
    fill(log);
    expect(abortedIn(openLog(disk, { settings }))).toEqual(all);
    await log.close();
    expect(
      disk.list('data/orders-0').filter((name) => name.endsWith('.log')).length,
    ).toBeGreaterThan(3);
    expect(abortedIn(openLog(disk, { settings, cleanShutdown: true }))).toEqual(all);
    for (const name of disk.list('data/orders-0')) {
      if (name.endsWith('.index')) disk.remove(`data/orders-0/${name}`);
    }
    const rebuilt = openLog(disk, { settings, cleanShutdown: true });
    expect(abortedIn(rebuilt)).toEqual(all);
    expect(rebuilt.lastStableOffset(9)).toBe(7);
  });

  it('are still told when a clean stop follows a crash', async () => {
    const first = new MemoryDisk();
    const settings = { segmentBytes: 200 };
    fill(openLog(first, { settings }));
    const disk = first.crash();
    await openLog(disk, { settings }).close();
    expect(abortedIn(openLog(disk, { settings, cleanShutdown: true }))).toEqual(all);
  });

  it('go with their marker when the log is cut, and come back with it', () => {
    const log = openLog(new MemoryDisk());
    fill(log);
    log.truncateTo(5);
    expect(abortedIn(log)).toEqual(['2: 1-3']);
    expect(log.lastStableOffset(5)).toBe(0);
    end(log, 1, 'abort');
    expect(abortedIn(log)).toEqual(['2: 1-3', '1: 0-5']);
  });

  it('reach back to their first batch, also from a later segment than is read', () => {
    const log = openLog(new MemoryDisk(), { settings: { segmentBytes: 100 } });
    fill(log);
    expect(abortedIn(log, 0, 1)).toEqual(['1: 0-5']);
    send(log, 2, 0, 2);
    end(log, 2, 'abort');
    expect(abortedIn(log, 9)).toEqual(['2: 7-10']);
  });

  it('are none where a marker commits or ends nothing, and the bound is not asked for', () => {
    const log = openLog(new MemoryDisk());
    send(log, 1);
    end(log, 1, 'commit');
    end(log, 1, 'abort');
    expect(log.abortedTransactions(0, () => expect.unreachable())).toEqual([]);
    expect(log.lastStableOffset(2)).toBe(2);
  });

  it('do not keep a segment from being closed, however many they are', () => {
    const index = new SparseIndex();
    for (let at = 0; at < 70_000; at += 2) {
      const lastOffset = at + 1;
      index.aborted.add({
        producerId: 1,
        firstOffset: at,
        lastOffset,
        lastStableOffset: lastOffset + 1,
      });
    }
    const segment = { size: 1, endOffset: 70_000, maxTimestamp: startMs, firstTimestamp: startMs };
    const read = new SparseIndex();
    expect(read.load(index.encode(segment), 1)).toEqual(segment);
    expect(read.aborted.toNumbers().length).toBe(35_000 * 4);
  });
});

describe('a batch that begins a transaction here', () => {
  it('needs the word of its coordinator, those that follow do not (KIP-890)', () => {
    const log = openLog(new MemoryDisk());
    expect(codeOf(() => log.append(transactional(1), 0))).toBe(invalidTxnState);
    expect(send(log, 1)).toBe(errorCode.none);
    expect(log.needsVerification(1, 0)).toBe(false);
    expect(codeOf(() => log.append(transactional(1, 0, 1), 0))).toBe(errorCode.none);
    expect(log.needsVerification(1, 1)).toBe(true);
  });

  it('is refused when the marker came after that word: it would never end (KAFKA-14884)', () => {
    const late = (rules = kafkaLogRules): number => {
      const log = openLog(new MemoryDisk(), { rules });
      const batch = transactional(1);
      const verifiedAt = log.logEndOffset;
      end(log, 1, 'abort');
      const code = codeOf(() => log.append(batch, 0, { origin: 'client', verifiedAt }));
      expect(log.lastStableOffset(log.logEndOffset)).toBe(1);
      return code;
    };
    expect(late()).toBe(invalidTxnState);
    expect(late({ ...kafkaLogRules, demandsVerification: () => false })).toBe(errorCode.none);
  });

  it('is to be sent again where a snapshot has taken the place of a marker since', async () => {
    const disk = new MemoryDisk();
    const log = openLog(disk);
    const verifiedAt = log.logEndOffset;
    end(log, 1, 'abort');
    await log.close();
    const again = openLog(disk, { cleanShutdown: true });
    const late = () => again.append(transactional(1), 0, { origin: 'client', verifiedAt });
    expect(codeOf(late)).toBe(errorCode.notEnoughReplicas);
  });

  describe('while its producer expires', () => {
    /** The transaction before has ended; `meanwhile` is while the coordinator is asked. */
    function verified(meanwhile: (log: Log) => void): number {
      let now = startMs;
      const log = openLog(new MemoryDisk(), { wallMs: () => now, producerIdExpirationMs: 1000 });
      end(log, 1, 'commit');
      const verifiedAt = log.logEndOffset;
      meanwhile(log);
      now += 1000;
      log.expireProducers();
      expect(log.activeProducers()).toEqual([]);
      return codeOf(() => log.append(transactional(1), 0, { origin: 'client', verifiedAt }));
    }

    it('is taken: the marker that is forgotten came before the question', () => {
      expect(verified(() => {})).toBe(errorCode.none);
    });

    it('is to be sent again where a marker came that is forgotten too: it may be its own', () => {
      expect(verified((log) => end(log, 1, 'abort'))).toBe(errorCode.notEnoughReplicas);
    });
  });
});

describe('a marker of the second protocol', () => {
  it('keeps a verified batch of its own transaction out, and lets one of the next in', () => {
    const log = openLog(new MemoryDisk());
    const verified = (epoch: number): number =>
      codeOf(() =>
        log.append(transactional(1, epoch), 0, {
          origin: 'client',
          verifiedAt: 0,
          isFencedByEpoch: true,
        }),
      );
    end(log, 1, 'commit', 1, 2);
    expect([verified(0), verified(1)]).toEqual([errorCode.invalidProducerEpoch, errorCode.none]);
  });

  it('still keeps that batch out after its producer has expired', () => {
    let now = startMs;
    const log = openLog(new MemoryDisk(), { wallMs: () => now, producerIdExpirationMs: 1000 });
    const terms = { origin: 'client', verifiedAt: 0, isFencedByEpoch: true };
    end(log, 1, 'abort', 1, 2);
    now += 1000;
    log.expireProducers();
    expect(codeOf(() => log.append(transactional(1), 0, terms))).toBe(errorCode.notEnoughReplicas);
  });

  it('has a higher epoch than what it ends, and is taken again where nothing is open', () => {
    const log = openLog(new MemoryDisk());
    send(log, 1, 4);
    expect(end(log, 1, 'commit', 4, 2)).toBe(invalidProducerEpoch);
    expect(end(log, 1, 'commit', 5, 2)).toBe(errorCode.none);
    expect(end(log, 1, 'commit', 5, 2)).toBe(errorCode.none);
    send(log, 1, 5);
    expect(end(log, 1, 'commit', 5, 2)).toBe(invalidProducerEpoch);
  });
});
