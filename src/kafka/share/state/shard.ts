/**
 * The share-partitions of one partition of `__share_group_state`, while this broker leads it in one
 * epoch. Decisions see every appended record. Responses show only committed records.
 */

import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import { toldOfAppend } from '../../coordinator/append-errors.ts';
import { gather } from '../../coordinator/gather.ts';
import type { ShardPlace, ShardWrite } from '../../coordinator/shard-log.ts';
import { ShardLog } from '../../coordinator/shard-log.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { errorCode } from '../../protocol/errors.ts';
import { buildBatch } from '../../records/builder.ts';
import type { LedPartition } from '../../replication/leader/led-partition.ts';
import type { ReplicaManager } from '../../replication/replica-manager.ts';
import type { ShareKey } from '../keys.ts';
import { coordinatorKey } from '../keys.ts';
import type { ShareSettings } from '../settings.ts';
import type { StateDecision } from './decisions.ts';
import type { ShareState, ShareStateRecord } from './records.ts';
import { afterUpdate, decodeStateRecord, encodeStateRecord } from './records.ts';

export interface StateEnvironment {
  readonly host: Host;
  readonly image: MetadataImage;
  readonly settings: ShareSettings;
  readonly replicas: Pick<ReplicaManager, 'led' | 'produce'>;
}

/** The committed state, or null if there is none; or an error code. */
export type StateOutcome = ShareState | null | number;

interface Entry {
  readonly key: ShareKey;
  readonly state: ShareState;
  readonly updatesSinceSnapshot: number;
}

export class StateShard {
  readonly #environment: StateEnvironment;
  readonly #led: LedPartition;
  readonly #log: ShardLog<ShareStateRecord>;
  readonly #appended = new Map<string, Entry>();
  readonly #committed = new Map<string, ShareState>();
  #pruning: Timer | null = null;

  constructor(environment: StateEnvironment, place: ShardPlace, led: LedPartition) {
    const { host, replicas, settings } = environment;
    this.#environment = environment;
    this.#led = led;
    this.#log = new ShardLog({
      host,
      place,
      led,
      replicas,
      loadBufferBytes: settings.shareCoordinatorLoadBufferSize,
      timeoutUs: msToMicros(settings.shareCoordinatorWriteTimeoutMs),
      loadEnd: (log) => log.logEndOffset,
      awaitsCommit: () => true,
      loadedPoint: 'offsets-loaded',
      decode: decodeStateRecord,
      onRecord: (record) => this.#commit(record.key, this.#apply(record)),
      onLoaded: () => this.#schedulePruning(),
    });
  }

  /** Why it cannot serve requests; NONE if it can. */
  get problem(): number {
    if (this.#log.isLost || !this.#log.leads) return errorCode.notCoordinator;
    return this.#log.isLoading ? errorCode.coordinatorLoadInProgress : errorCode.none;
  }

  committed(key: ShareKey): ShareState | null {
    return this.#committed.get(coordinatorKey(key)) ?? null;
  }

  decide(key: ShareKey, decision: StateDecision, done: (outcome: StateOutcome) => void): void {
    const entry = this.#appended.get(coordinatorKey(key));
    const change = decision(entry?.state ?? null);
    const interval = this.#environment.settings.shareCoordinatorSnapshotUpdateRecordsPerSnapshot;
    if (typeof change === 'number') done(change);
    else if ('update' in change && entry !== undefined && entry.updatesSinceSnapshot >= interval)
      this.#write(nextSnapshot(key, afterUpdate(entry.state, change.update)), done);
    else this.#write({ key, ...change }, done);
  }

  unload(): void {
    this.#pruning?.cancel();
    this.#log.end();
    this.#log.release();
  }

  #write(record: ShareStateRecord, done: (outcome: StateOutcome) => void): void {
    const timestamp = this.#environment.host.clock.wallMs();
    const records = [{ ...encodeStateRecord(record, timestamp), timestamp, headers: [] }];
    let state: ShareState | null = null;
    const write: ShardWrite = {
      batch: buildBatch({ records }),
      appended: () => {
        state = this.#apply(record);
      },
      committed: () => this.#commit(record.key, state),
    };
    this.#log.write(write, (code) => done(code === errorCode.none ? state : toldOfAppend(code)));
  }

  #apply(record: ShareStateRecord): ShareState | null {
    const { key } = record;
    const name = coordinatorKey(key);
    const entry = this.#appended.get(name);
    if ('snapshot' in record) {
      if (record.snapshot === null) this.#appended.delete(name);
      else this.#appended.set(name, { key, state: record.snapshot, updatesSinceSnapshot: 0 });
      return record.snapshot;
    }
    // Its snapshot was pruned, so a newer one follows.
    if (entry === undefined) return null;
    const state = afterUpdate(entry.state, record.update);
    this.#appended.set(name, { key, state, updatesSinceSnapshot: entry.updatesSinceSnapshot + 1 });
    return state;
  }

  #commit(key: ShareKey, state: ShareState | null): void {
    if (state === null) this.#committed.delete(coordinatorKey(key));
    else this.#committed.set(coordinatorKey(key), state);
  }

  #schedulePruning(): void {
    const { host, settings } = this.#environment;
    const delayUs = msToMicros(settings.shareCoordinatorStateTopicPruneIntervalMs);
    this.#pruning = host.timers.after(delayUs, () => {
      this.#schedulePruning();
      this.#prune();
    });
  }

  /** Snapshots all state, drops that of deleted topics, and then deletes the log before that. */
  #prune(): void {
    const { log } = this.#led;
    const { topicsById } = this.#environment.image;
    const entries = [...this.#appended.values()];
    const isLive = ({ key }: Entry): boolean => topicsById.has(key.topicId);
    if (log === null || log.logEndOffset - log.logStartOffset === entries.filter(isLive).length)
      return;
    gather<Entry, StateOutcome>(
      entries,
      (entry, done) => {
        const rewrite: StateDecision = (state) =>
          state !== null && isLive(entry) ? nextSnapshot(entry.key, state) : { snapshot: null };
        this.decide(entry.key, rewrite, done);
      },
      (outcomes) => {
        if (outcomes.every((outcome) => typeof outcome !== 'number'))
          this.#led.deleteBefore(log.logEndOffset);
      },
    );
  }
}

const nextSnapshot = (key: ShareKey, state: ShareState): ShareStateRecord => ({
  key,
  snapshot: { ...state, snapshotEpoch: state.snapshotEpoch + 1 },
});
