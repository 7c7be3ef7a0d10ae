/** The life of a log of 16 KiB batches, on the simulated disk and on real files. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { assert } from '../src/base/assert.ts';
import type { Disk } from '../src/host/disk.ts';
import { defaultNodeSettings, defaultTopicSettings } from '../src/kafka/config.ts';
import type { Pace } from '../src/kafka/log/compaction/pass.ts';
import type { Log } from '../src/kafka/log/log.ts';
import { setBaseOffset, sizeInBytes } from '../src/kafka/records/batch.ts';
import { buildBatch } from '../src/kafka/records/builder.ts';
import { realDisk } from '../src/real/disk.ts';
import { costOf, median } from './cost.ts';
import { openLog, simulatedDisk, startMs } from './disks.ts';
import type { BenchRow } from './row.ts';

/** A disk, and how to wait for what it does. */
interface Ground {
  readonly disk: Disk;
  readonly until: (work: Promise<unknown>) => Promise<unknown>;
}

const targets = { append: 400, read: 800, recovery: 300, compaction: 100 };
type Step = keyof typeof targets;

const rounds = 5;
const recordsPerBatch = 16;
const pace: Pace = {
  keyBytes: defaultNodeSettings.logCleanerDedupeBufferSize,
  pieceBytes: defaultNodeSettings.logCleanerIoBufferSize,
  pause: async () => {},
};

export async function benchStorage(share = 1): Promise<BenchRow[]> {
  const folder = mkdtempSync(join(tmpdir(), 'ordeal-bench-'));
  // What is measured is the log, and not the device under the page cache.
  const disk = realDisk(folder, { syncs: false });
  try {
    const grounds: [string, Ground][] = [
      ['simulated', await simulatedDisk()],
      ['real', { disk, until: (work) => work }],
    ];
    // Before the others: they leave memory behind that would be used again.
    const rows = grounds.map(([name, ground]) => openPartitions(name, ground.disk, 1000 * share));
    const batches = Array.from({ length: 4000 * share }, (_, at) => batchAt(at, 4000 * share));
    for (const [name, ground] of grounds) {
      const lives: Record<Step, number>[] = [];
      for (let round = 0; round < rounds; round++) lives.push(await live(ground, batches));
      for (const [step, target] of Object.entries(targets)) {
        const value = median(lives.map((life) => life[step as Step]));
        rows.push({ name: `${name}: ${step}`, value, unit: 'MB/s', target });
      }
    }
    return rows;
  } finally {
    disk.cutOff();
    rmSync(folder, { recursive: true });
  }
}

/** Every other key comes again in the second half of the log: those batches are written anew. */
function batchAt(at: number, batches: number): Uint8Array {
  const value = new Uint8Array(1000).fill(120);
  const records = Array.from({ length: recordsPerBatch }, (_, index) => {
    const key = new TextEncoder().encode(`key-${index % 2 ? at : at % (batches >> 1)}-${index}`);
    return { timestamp: startMs, key, value, headers: [] };
  });
  return buildBatch({ records });
}

function append(log: Log, batch: Uint8Array): void {
  setBaseOffset(batch, 0, 0);
  log.append(batch, 1);
}

/** In MB/s. */
async function live({ disk, until }: Ground, batches: readonly Uint8Array[]) {
  const bytes = batches.reduce((sum, batch) => sum + batch.length, 0);
  const speedOf = async (work: () => unknown, of = bytes): Promise<number> =>
    of / 1e6 / (await costOf(async () => work())).wallS;
  const settings = {
    ...defaultTopicSettings,
    cleanupPolicy: 'compact' as const,
    segmentBytes: bytes >> 3,
  };
  let log = openLog(disk, 'life-0', { settings });
  const appending = await speedOf(() => {
    for (const batch of batches) append(log, batch);
  });
  const read = await speedOf(() => readAll(log));
  await until(log.flush());
  log.abandon();
  const recovery = await speedOf(() => {
    log = openLog(disk, 'life-0', { settings, cleanShutdown: false, verifiesAll: true });
  });
  assert(log.size === bytes, 'all is recovered');
  const closedBytes = bytes - log.segments.at(-1)!.size;
  const dirt = log.compaction.findDirt(log.logEndOffset)!;
  const compaction = await speedOf(() => until(log.compaction.compact(dirt, pace)), closedBytes);
  assert(log.size < bytes, 'compaction has taken records');
  log.delete();
  return { append: appending, read, recovery, compaction };
}

/** Logs of one batch each. They stay open, so that nothing of them is collected. */
const open: Log[] = [];

function openPartitions(name: string, disk: Disk, count: number): BenchRow {
  const batch = batchAt(0, 2);
  const before = process.memoryUsage().rss;
  for (let index = 0; index < count; index++) {
    const log = openLog(disk, `open-${index}`);
    append(log, batch);
    open.push(log);
  }
  const value = (process.memoryUsage().rss - before) / 1e6;
  return { name: `${name}: ${count} open logs`, value, unit: 'MB', target: 200, atMost: true };
}

function readAll(log: Log): void {
  for (let from = 0; from < log.logEndOffset;) {
    const bytes = log.read(from, 1_048_576, log.logEndOffset);
    for (let at = 0; at < bytes.length; at += sizeInBytes(bytes, at)) from += recordsPerBatch;
  }
}
