/**
 * Decides when a node takes a snapshot and deletes the log below one, by Kafka's settings. It also
 * stores the snapshots that the node downloads. One file is written at a time.
 */
import type { Micros } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { NodeSettings } from '../../config.ts';
import type { SnapshotOrigin } from '../../observation.ts';
import type { Delivery } from '../delivery.ts';
import type { MetadataLog } from '../metadata-log.ts';
import { decodeSnapshot, encodeSnapshot, type SnapshotId } from './snapshot-format.ts';
import type { StoredSnapshot } from './snapshot-store.ts';

export interface SnapshotterOptions {
  readonly host: Host;
  readonly settings: NodeSettings;
  readonly log: MetadataLog;
  readonly delivery: Delivery;
  /** The listener's state, as far as it was delivered. */
  readonly records: () => readonly Uint8Array[];
  /** Runs an input to the quorum, unless it has stopped. */
  readonly step: (input: () => void) => void;
  readonly onStored: (snapshot: StoredSnapshot, origin: SnapshotOrigin) => void;
  readonly onFailure: (error: unknown) => void;
}

export class Snapshotter {
  readonly #options: SnapshotterOptions;
  #writing: Promise<void> = Promise.resolve();
  #writes = 0;
  /** When the records that no snapshot contains are due for one; null if there are none. */
  #dueUs: Micros | null = null;
  #isFirstInterval = true;

  constructor(options: SnapshotterOptions) {
    this.#options = options;
  }

  get isWriting(): boolean {
    return this.#writes > 0;
  }

  /** Resolves when no file is being written. */
  get settled(): Promise<void> {
    return this.#writing;
  }

  /** Call it whenever all that is committed has been delivered. Throws a DiskError. */
  maintain(nowUs: Micros): void {
    if (this.isWriting) return;
    this.#applyRetention();
    if (this.#isDue(nowUs)) this.#take();
  }

  /** `done` gets false if the bytes are not a valid snapshot. */
  storeDownloaded(id: SnapshotId, bytes: Uint8Array, done: (isStored: boolean) => void): void {
    const content = decodeSnapshot(id, bytes);
    if (content === null) {
      this.#options.host.log('warn', `discarding a damaged snapshot at offset ${id.endOffset}`);
      done(false);
      return;
    }
    this.#dueUs = null;
    const snapshot = { ...id, size: bytes.length, timestampMs: content.timestampMs };
    this.#store(snapshot, bytes, 'fetched', () => done(true));
  }

  #isDue(nowUs: Micros): boolean {
    const { host, settings, delivery, log } = this.#options;
    const { bytes, firstAppendMs } = delivery.sinceSnapshot;
    if (log.snapshots.needsRewrite) return true;
    if (bytes === 0) return false;
    if (bytes >= settings.metadataLogMaxRecordBytesBetweenSnapshots) return true;
    const intervalMs = settings.metadataLogMaxSnapshotIntervalMs;
    if (intervalMs === 0) return false;
    if (this.#dueUs === null) {
      // The age of the records that a process replays counts, or restarts would defer it forever.
      const ageMs = this.#isFirstInterval ? Math.max(0, host.clock.wallMs() - firstAppendMs) : 0;
      this.#isFirstInterval = false;
      this.#dueUs = nowUs + msToMicros(intervalMs - ageMs);
    }
    return nowUs >= this.#dueUs;
  }

  #take(): void {
    const { delivery, log, records } = this.#options;
    const { timestampMs, ...id } = delivery.beginSnapshot();
    const control = log.controlRecordsBelow(id.endOffset);
    const bytes = encodeSnapshot(id, { timestampMs, control, values: records() });
    this.#dueUs = null;
    this.#isFirstInterval = false;
    mark('snapshot-taken');
    this.#store({ ...id, size: bytes.length, timestampMs }, bytes, 'taken', () => {});
  }

  #store(snapshot: StoredSnapshot, bytes: Uint8Array, origin: SnapshotOrigin, done: () => void) {
    const { log, step, onStored, onFailure } = this.#options;
    this.#writes += 1;
    const write = async (): Promise<void> => {
      // An observer does not flush its log. It must not end below a snapshot that was taken of it.
      if (origin === 'taken') await log.sync();
      await log.snapshots.write(snapshot, bytes);
      step(() => {
        this.#writes -= 1;
        log.snapshots.add(snapshot);
        onStored(snapshot, origin);
        done();
      });
    };
    this.#writing = this.#writing.then(write).catch(onFailure);
  }

  /** Moves the log start from one snapshot to the next while retention is exceeded. */
  #applyRetention(): void {
    const { host, log, settings } = this.#options;
    const { metadataMaxRetentionBytes: maxBytes, metadataMaxRetentionMs: maxMs } = settings;
    for (;;) {
      const { all } = log.snapshots;
      const next = all.find(({ endOffset }) => endOffset > log.startOffset);
      if (next === undefined) return;
      const size = all.reduce((sum, one) => sum + one.size, log.size);
      const ageMs = host.clock.wallMs() - (all[0] as StoredSnapshot).timestampMs;
      if (!(maxBytes >= 0 && size > maxBytes) && !(maxMs >= 0 && ageMs > maxMs)) return;
      mark('metadata-log-trimmed');
      log.deleteBefore(next);
    }
  }
}
