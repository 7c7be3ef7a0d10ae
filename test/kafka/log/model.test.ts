import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TopicSettings } from '../../../src/kafka/config.ts';
import type { Pace } from '../../../src/kafka/log/compaction/pass.ts';
import type { Log } from '../../../src/kafka/log/log.ts';
import { cases } from '../../seed.ts';
import { openLog } from './logs.ts';
import { MemoryDisk, pickFrom } from './memory-disk.ts';
import { LogModel, read, told } from './model.ts';

type Step =
  | { readonly do: 'append'; readonly keys: readonly number[]; readonly newEpoch: boolean }
  | { readonly do: 'truncate' | 'delete'; readonly part: number }
  /** `crashAfter`: so many pieces, and its process dies; null: it comes to its end. */
  | { readonly do: 'compact'; readonly part: number; readonly crashAfter: number | null }
  | { readonly do: 'flush' | 'crash' | 'restart' }
  | { readonly do: 'power loss'; readonly seed: number };

const part = fc.integer({ min: 0, max: 10 });
const step: fc.Arbitrary<Step> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      do: fc.constant('append' as const),
      keys: fc.array(fc.integer({ min: 0, max: 4 }), { minLength: 1, maxLength: 3 }),
      newEpoch: fc.boolean(),
    }),
  },
  fc.record({ do: fc.constantFrom('truncate' as const, 'delete' as const), part }),
  {
    weight: 3,
    arbitrary: fc.record({
      do: fc.constant('compact' as const),
      part,
      crashAfter: fc.option(fc.integer({ min: 0, max: 6 })),
    }),
  },
  fc.record({ do: fc.constantFrom('flush' as const, 'crash' as const, 'restart' as const) }),
  fc.record({ do: fc.constant('power loss' as const), seed: fc.nat() }),
);

const settings = {
  cleanupPolicy: 'compact' as const,
  segmentBytes: 400,
  indexIntervalBytes: 150,
  minCleanableDirtyRatio: 0,
};

/** The real log and its model, side by side. */
class Pair {
  readonly model = new LogModel();
  #disk = new MemoryDisk();
  #log: Log;
  /** As its owner keeps it. */
  #recoveryPoint = 0;
  /** What no power loss may take. */
  #durable = new Set<string>();
  readonly #everWritten = new Set<string>();
  readonly #settings: Partial<TopicSettings>;

  constructor(preallocate: boolean) {
    this.#settings = { ...settings, preallocate };
    this.#log = openLog(this.#disk, { settings: this.#settings });
  }

  async take(next: Step): Promise<void> {
    const { model } = this;
    const log = this.#log;
    switch (next.do) {
      case 'append':
        log.append(model.append(next.keys, next.newEpoch), model.epoch);
        for (const record of model.records) this.#everWritten.add(told(record));
        break;
      case 'truncate': {
        // Never below the high watermark, up to which a log may be compacted and deleted.
        const offset = model.at(next.part, Math.max(model.compactedTo, model.start));
        log.truncateTo(offset);
        model.truncate(offset);
        this.#recoveryPoint = Math.min(this.#recoveryPoint, log.recoveryPoint);
        this.#keepDurable((record) => model.records.some((left) => told(left) === record));
        break;
      }
      case 'delete':
        model.deleteBelow(model.at(next.part));
        log.advanceLogStart(model.start);
        log.deleteOldSegments(log.logEndOffset);
        await this.#flush();
        break;
      case 'compact':
        await this.#compact(next.part, next.crashAfter);
        break;
      case 'flush':
        await this.#flush();
        break;
      case 'crash':
        this.#crash();
        break;
      case 'restart':
        await log.close();
        this.#reopen(true, log.recoveryPoint);
        break;
      case 'power loss':
        this.#losePower(next.seed);
    }
  }

  expectSame(): void {
    const { model } = this;
    const log = this.#log;
    expect([log.logStartOffset, log.logEndOffset]).toEqual([model.start, model.end]);
    expect(read(log).records.map(told)).toEqual(model.records.map(told));
    for (const { epoch, offset } of model.records) {
      expect(log.epochAt(offset)).toBe(epoch);
      expect(log.endOffsetForEpoch(epoch).endOffset).toBe(model.endOfEpoch(epoch));
    }
  }

  async #flush(): Promise<void> {
    await this.#log.flush();
    this.#recoveryPoint = this.#log.recoveryPoint;
    this.#durable = new Set(this.model.records.map(told));
  }

  async #compact(upTo: number, crashAfter: number | null): Promise<void> {
    const { model } = this;
    const highWatermark = model.at(upTo);
    const dirt = this.#log.compaction.findDirt(highWatermark);
    if (dirt === null) return;
    let pieces = 0;
    let die = (): void => {};
    const died = new Promise<void>((resolve) => {
      die = resolve;
    });
    const pause = (): Promise<void> => {
      if (pieces++ !== crashAfter) return Promise.resolve();
      die();
      return new Promise(() => {});
    };
    const pace: Pace = { keyBytes: 1e6, pieceBytes: 200, pause };
    const compacted = this.#log.compaction.compact(dirt, pace);
    const result = await Promise.race([compacted, died]);
    if (result === undefined) {
      this.#crash();
      this.#expectNewest(highWatermark);
      return;
    }
    expect(result.outcome).toBe('done');
    if (result.outcome === 'done') model.compact(result.to);
    await this.#flush();
  }

  /** Some of the oldest segments are compacted: of each key the newest is there all the same. */
  #expectNewest(highWatermark: number): void {
    const { model } = this;
    const left = new Set(read(this.#log).records.map(told));
    const newest = model.newestBelow(highWatermark);
    for (const record of model.records) {
      const { key, offset } = record;
      if (offset >= highWatermark || newest.get(key) === offset)
        expect(left).toContain(told(record));
    }
    this.#keepDurable((record) => left.has(record));
    model.adopt(this.#log);
    model.compactedTo = Math.max(model.compactedTo, highWatermark);
  }

  #losePower(seed: number): void {
    const { model } = this;
    this.#disk = this.#disk.powerLoss(pickFrom(seed));
    this.#reopen(false, this.#recoveryPoint);
    const left = read(this.#log).records.map(told);
    for (const record of this.#durable) expect(left).toContain(record);
    for (const record of left) expect(this.#everWritten).toContain(record);
    model.adopt(this.#log);
    // Whoever leads or follows from here on does so in a later epoch.
    model.epoch += 1;
    this.#durable = new Set(left);
  }

  #crash(): void {
    this.#disk = this.#disk.crash();
    this.#reopen(false, this.#recoveryPoint);
  }

  #reopen(cleanShutdown: boolean, recoveryPoint: number): void {
    this.#log = openLog(this.#disk, { settings: this.#settings, cleanShutdown, recoveryPoint });
  }

  #keepDurable(isKept: (record: string) => boolean): void {
    this.#durable = new Set([...this.#durable].filter(isKept));
  }
}

describe('a log', () => {
  it('is what a list of its records says, after whatever happens to it', async () => {
    await fc.assert(
      fc.property(fc.array(step, { maxLength: 25 }), fc.boolean(), async (steps, preallocate) => {
        const pair = new Pair(preallocate);
        for (const next of steps) {
          await pair.take(next);
          pair.expectSame();
        }
      }),
      { numRuns: cases(1000) },
    );
  });
});
