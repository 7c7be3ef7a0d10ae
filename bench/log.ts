/** How fast the log appends and reads on the simulated disk, and how fast CRC-32C is. */
import { crc32c } from '../src/base/crc32c.ts';
import type { Disk } from '../src/host/disk.ts';
import * as batch from '../src/kafka/records/batch.ts';
import { buildBatch } from '../src/kafka/records/builder.ts';
import { openLog, simulatedDisk, startMs } from './disks.ts';
import type { BenchRow } from './row.ts';

export async function benchLog(share = 1): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const valueBytes of [100, 1024, 16_384]) {
    const batches = Math.ceil(
      share * Math.min(200_000, Math.floor(128_000_000 / (valueBytes + 70))),
    );
    run(await emptyDisk(), valueBytes, Math.ceil(batches / 10));
    const { bytes, appendMs, readMs, tailUs } = run(await emptyDisk(), valueBytes, batches);
    const name = valueBytes === 100 ? '100 B' : `${valueBytes / 1024} KiB`;
    rows.push({ name: `log append, ${name}`, value: bytes / appendMs / 1000, unit: 'MB/s' });
    rows.push({ name: `log append, ${name}`, value: (appendMs * 1000) / batches, unit: 'µs' });
    rows.push({ name: `log read, ${name}`, value: bytes / readMs / 1000, unit: 'MB/s' });
    rows.push({ name: `log read at the end, ${name}`, value: tailUs, unit: 'µs' });
  }
  rows.push({ name: 'crc32c', value: crcSpeed(), unit: 'GB/s' });
  return rows;
}

const emptyDisk = async (): Promise<Disk> => (await simulatedDisk()).disk;

function run(disk: Disk, valueBytes: number, batches: number) {
  const log = openLog(disk, 'bench-0');
  const value = new Uint8Array(valueBytes).fill(120);
  const record = { timestamp: startMs, key: null, value, headers: [] };
  const records = buildBatch({ records: [record] });
  const appending = performance.now();
  for (let index = 0; index < batches; index++) {
    batch.setBaseOffset(records, 0, 0);
    log.append(records, 1);
  }
  const reading = performance.now();
  let bytes = 0;
  for (let from = 0; from < log.logEndOffset;) {
    const read = log.read(from, 1_048_576, log.logEndOffset);
    bytes += read.length;
    from += read.length / records.length;
  }
  const done = performance.now();
  const looks = 100_000;
  for (let index = 0; index < looks; index++) log.read(batches - 1, 1_048_576, batches);
  const tailUs = ((performance.now() - done) * 1000) / looks;
  return { bytes, appendMs: reading - appending, readMs: done - reading, tailUs };
}

function crcSpeed(): number {
  const bytes = new Uint8Array(65_536).fill(7);
  const rounds = 8000;
  let sum = 0;
  for (let round = 0; round < rounds / 10; round++) sum += crc32c(bytes);
  const start = performance.now();
  for (let round = 0; round < rounds; round++) sum += crc32c(bytes);
  const ms = performance.now() - start;
  return sum > 0 ? (rounds * bytes.length) / ms / 1_000_000 : 0;
}
