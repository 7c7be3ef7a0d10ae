/** One partition of a store: its entries in memory, its local copy and its changelog. */
import type { Offset } from '../../../base/ids.ts';
import type { TopicDescription } from '../../client/admin/admin.ts';
import type { RawRecord, Store } from '../contract.ts';
import type { Instance } from './instance.ts';
import { type Change, LocalCopy } from './local-copy.ts';
import type { Output } from './output.ts';

/** Compaction removes a tombstone after a day, so an older copy could miss a deletion. */
const oldestCheckpointMs = 43_200_000;
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export class StateStore implements Store {
  readonly topic: string;
  readonly partition: number;
  /** The entries include the changelog below this offset. */
  offset: Offset = 0;
  readonly #instance: Instance;
  readonly #topicId: string;
  readonly #name: string;
  readonly #local: LocalCopy;
  readonly #entries = new Map<string, string>();
  /**
   * Keys whose latest value the local copy lacks, and keys whose latest value the changelog lacks.
   */
  readonly #unsaved = new Set<string>();
  readonly #unlogged = new Set<string>();

  constructor(instance: Instance, changelog: TopicDescription, partition: number) {
    const { host, rules, folder } = instance;
    this.#instance = instance;
    this.topic = changelog.name;
    this.partition = partition;
    this.#topicId = changelog.id;
    this.#name = `${changelog.name}-${partition}`;
    this.#local = new LocalCopy(host.disk, `${folder}/${this.#name}`);
    const checkpoint = this.#local.load((change) => this.#apply(change));
    const hasCheckpoint =
      checkpoint?.topicId === changelog.id &&
      host.clock.wallMs() - checkpoint.atMs < oldestCheckpointMs;
    if (hasCheckpoint) this.offset = checkpoint.offset;
    if (!rules.trustsLocalState({ hasCheckpoint })) this.wipe();
  }

  get(key: string): string | undefined {
    return this.#entries.get(key);
  }

  set(key: string, value: string): void {
    this.#entries.set(key, value);
    this.#unsaved.add(key);
  }

  delete(key: string): void {
    if (this.#entries.delete(key)) this.#unsaved.add(key);
  }

  entries(): Iterable<readonly [string, string]> {
    return this.#entries;
  }

  wipe(): void {
    this.#entries.clear();
    this.#local.clear();
    this.offset = 0;
  }

  restore(records: readonly RawRecord[], offset: Offset): void {
    const changes = records.map(
      ({ key, value }): Change => [decoder.decode(key!), value && decoder.decode(value)],
    );
    for (const change of changes) this.#apply(change);
    this.#local.append(changes);
    this.offset = offset;
  }

  /** Call it between the restore and the first write. */
  async activate(): Promise<void> {
    if (this.#instance.rules.keepsCheckpointWhileRunning()) this.checkpoint(false);
    else await this.#local.removeCheckpoint();
  }

  /** Writes the changes since the last call to the local copy. */
  save(): void {
    if (this.#unsaved.size === 0) return;
    const isOutgrown = this.#local.length > 10_000 + 4 * this.#entries.size;
    if (isOutgrown) this.#local.clear();
    this.#local.append(isOutgrown ? [...this.#entries] : this.#changesOf(this.#unsaved));
    for (const key of this.#unsaved) this.#unlogged.add(key);
    this.#unsaved.clear();
  }

  /** Sends one record for each key that has changed since the last commit. */
  log(output: Output): void {
    const { topic, partition } = this;
    const onWritten = (offset: Offset): void => {
      this.offset = Math.max(this.offset, offset + 1);
      this.#instance.written.set(this.#name, this.offset);
    };
    // Without a transaction a crash can keep a part. With deletions last, that part loses nothing.
    const changes = this.#changesOf(this.#unlogged).sort(
      (a, b) => Number(a[1] === null) - Number(b[1] === null),
    );
    for (const [key, value] of changes) {
      const bytes = value === null ? null : Buffer.from(value);
      output.send({ topic, partition, key: Buffer.from(key), value: bytes }, onWritten);
    }
    this.#unlogged.clear();
  }

  /** Call it only if the store has nothing but committed data. */
  checkpoint(isRestoring: boolean): void {
    const { rules, written, host } = this.#instance;
    const offsets = { restored: this.offset, written: written.get(this.#name) ?? null };
    const offset = isRestoring ? rules.offsetWhileRestoring(offsets) : this.offset;
    this.#local.writeCheckpoint({ offset, topicId: this.#topicId, atMs: host.clock.wallMs() });
  }

  #changesOf(keys: ReadonlySet<string>): Change[] {
    return Array.from(keys, (key) => [key, this.#entries.get(key) ?? null]);
  }

  #apply([key, value]: Change): void {
    if (value === null) this.#entries.delete(key);
    else this.#entries.set(key, value);
  }
}
