import { describe, expect, it } from 'vitest';
import type { Offset } from '../../../src/base/ids.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { compactionInvariant } from '../../../src/kafka-suite/checks/storage/compaction.ts';
import type { ClusterLogs } from '../../../src/kafka-suite/model/partition-logs.ts';
import type { ClusterEvent } from '../../../src/kafka-suite/model/seen.ts';
import { CommittedKeys } from '../../../src/kafka-suite/model/stored/committed-keys.ts';

const utf8 = new TextEncoder();

/**
 * One record, `key=value`; without a value it deletes its key; of a transaction: `tx key=value`.
 */
function record(offset: Offset, text: string): Uint8Array {
  const transactional = text.startsWith('tx ');
  const [key, value] = text.replace('tx ', '').split('=');
  const fields = { timestamp: 0, headers: [], key: utf8.encode(key) };
  const records = [{ ...fields, value: value === undefined ? null : utf8.encode(value) }];
  const producer = transactional ? { transactional, producerId: 7, producerEpoch: 0 } : {};
  return buildBatch({ records, baseOffset: offset, ...producer });
}

/** What replicas have in their files, by node and offset, and what a check says of compactions. */
class Lab {
  readonly said: string[] = [];
  readonly keys = new CommittedKeys();
  readonly #files = new Map<number, Map<Offset, Uint8Array>>();
  readonly #replicas = new Map<number, { node: number; start: Offset; isDamaged: boolean }>();
  /** So much is committed. */
  end: Offset;
  readonly #on;

  constructor(records: readonly string[], nodes: readonly number[]) {
    this.end = records.length;
    for (const node of nodes) {
      const all = records.map((text, offset) => [offset, record(offset, text)] as const);
      this.#files.set(node, new Map(all));
      const replica = { node, start: 0, end: this.end, isDamaged: false, noteDamage() {} };
      this.#replicas.set(node, replica);
    }
    const lab = this;
    const committed = {
      get end() {
        return lab.end;
      },
      batchAt: () => undefined,
    };
    const known = {
      partition: 'orders-0',
      plainName: 'orders-0',
      keys: this.keys,
      committed,
      replicas: this.#replicas,
      replica: (node: number) => this.#replicas.get(node),
      firstDifference: () => null,
      isDeleted: false,
    };
    const eachBatch = (node: number, _: string, visit: (bytes: Uint8Array, at: number) => void) => {
      for (const bytes of this.#files.get(node)!.values()) visit(bytes, 0);
    };
    const storage = { eachBatch, pastOf: () => ({}) };
    const logs = { partition: () => known, storage } as unknown as ClusterLogs;
    this.#on = compactionInvariant(logs, (_, { about }) => {
      this.said.push(`${about.offset} ${about.problem}`);
    }).on!;
  }

  /** Retention has deleted all below. */
  deleted(node: number, start: Offset): void {
    this.#replicas.get(node)!.start = start;
    for (const offset of [...this.#files.get(node)!.keys()])
      if (offset < start) this.#files.get(node)!.delete(offset);
  }

  /** No compaction has come to what lies at `from` and behind it. */
  lags(node: number, minCompactionLagMs: number, from = 0): this {
    Object.assign(this.#replicas.get(node)!, {
      settings: { minCompactionLagMs, cleanupPolicy: 'compact' },
      compactedTo: from,
    });
    return this;
  }

  damaged(node: number): void {
    this.#replicas.get(node)!.isDamaged = true;
  }

  /** A compaction of this replica that takes these records away. */
  compacts(node: number, ...gone: Offset[]): this {
    const where = { node, partition: 'orders-0', topicId: 'id' };
    this.#tell('log-compacting', { ...where, to: this.end });
    const files = this.#files.get(node)!;
    for (const offset of gone) files.delete(offset);
    this.#tell('log-compacted', { ...where, from: 0, to: this.end, nowMs: 0 });
    return this;
  }

  #tell(kind: 'log-compacting' | 'log-compacted', about: object): void {
    const seen = {
      id: 0,
      atUs: 0,
      boot: 1,
      observation: { kind, ...about },
    } as unknown as ClusterEvent;
    (this.#on[kind] as (seen: ClusterEvent) => void)(seen);
  }
}

describe('compaction-safe', () => {
  it('lets a record go that a later one of its key replaces', () => {
    expect(new Lab(['a=1', 'b=1', 'a=2'], [1]).compacts(1, 0).said).toEqual([]);
  });

  it('keeps the last value of a key', () => {
    const lab = new Lab(['a=1', 'b=1', 'a=2'], [1]);
    expect(lab.compacts(1, 0, 1).said).toEqual(['1 was the last value of its key']);
  });

  it('keeps what is younger than min.compaction.lag.ms, unless it was compacted before', () => {
    const young = (from: number) => new Lab(['a=1', 'a=2'], [1]).lags(1, 500, from).compacts(1, 0);
    expect(young(0).said).toEqual(['0 is younger than min.compaction.lag.ms']);
    expect(young(1).said).toEqual([]);
  });

  it('keeps a mark of deletion until its horizon', () => {
    const lab = new Lab(['a=1', 'a', 'b=1'], [1]);
    expect(lab.compacts(1, 0, 1).said).toEqual([
      '1 is a tombstone that had not reached its delete horizon',
    ]);
  });

  it('checks no damaged replica, nor another one for what that has left out', () => {
    const lab = new Lab(['a=1', 'b=1', 'a=2'], [1, 2]);
    lab.damaged(2);
    expect(lab.compacts(2, 0, 1).compacts(1, 0).said).toEqual([]);
  });

  it('knows what replaces a record that only some replicas still have', () => {
    const lab = new Lab(['a=1', 'b=1', 'a=2', 'b=2', 'c=1'], [1, 2]);
    lab.end = 2;
    lab.compacts(1);
    lab.end = 5;
    lab.deleted(2, 4);
    // Whoever learned from this one would never hear of the later values of a and b.
    lab.compacts(2);
    expect(lab.compacts(1, 0, 1).said).toEqual([]);
  });
});

it('nobody need have read what went before anyone had looked at it', () => {
  const lab = new Lab(['a=1', 'b=1', 'b=2', 'b=3'], [1, 2]);
  lab.deleted(1, 1);
  lab.compacts(1, 1, 2);
  expect([1, 2, 3].filter((offset) => lab.keys.isGone(offset))).toEqual([1, 2]);
});

describe('compaction-complete', () => {
  it('leaves no record that a later one of its key replaces', () => {
    const lab = new Lab(['a=1', 'b=1', 'a=2'], [1]);
    expect(lab.compacts(1).said).toEqual(['0 is superseded by a later record with the same key']);
  });

  it('asks for nothing on account of a transaction whose end it does not know yet', () => {
    const lab = new Lab(['a=1', 'b=1', 'tx a=2'], [1]);
    expect(lab.compacts(1, 2).said).toEqual([]);
  });
});
