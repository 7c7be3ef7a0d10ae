import type { WallMs } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import { toldOfAppend } from '../../coordinator/append-errors.ts';
import type { Settle } from '../../coordinator/writes.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { errorCode } from '../../protocol/errors.ts';
import { shareGroupSettings } from '../../share/group-settings.ts';
import type { ShareSettings } from '../../share/settings.ts';
import type { Persister } from '../../share/state/persister.ts';
import type { Members } from '../members.ts';
import type { GroupRecord } from '../records.ts';
import type { Shard } from '../shard.ts';
import type { ShareHeartbeat, ShareHeartbeatResult } from './heartbeat.ts';
import { shareHeartbeat, shareMemberRemoval, subscribedNames } from './heartbeat.ts';
import type { ShareGroupLog } from './offsets.ts';
import { ShareOffsets } from './offsets.ts';
import type { ShareGroupRecord } from './records.ts';
import { StoredShareGroup, shareEpochRecord } from './stored.ts';

export interface ShareGroupEnvironment {
  readonly host: Host;
  readonly image: MetadataImage;
  readonly settings: ShareSettings;
  readonly persister: Persister;
}

const removalRetryMs = 1000;

export class ShareMembers implements Members, ShareGroupLog {
  readonly type = 'share';
  readonly protocolType = 'share';
  readonly emptySinceMs: WallMs = -1;
  readonly id: string;
  readonly stored = new StoredShareGroup();
  /** Lacks the records that are appended but not yet committed. */
  readonly committed = new StoredShareGroup();
  readonly offsets: ShareOffsets;
  readonly #environment: ShareGroupEnvironment;
  readonly #shard: Shard;
  readonly #timers = new Map<string, Timer>();
  readonly #uncommitted = new Set<ShareGroupRecord>();
  #endCode: number = errorCode.none;

  constructor(environment: ShareGroupEnvironment, shard: Shard, id: string) {
    this.id = id;
    this.#environment = environment;
    this.#shard = shard;
    this.offsets = new ShareOffsets(this, environment.image, environment.persister);
  }

  get isEmpty(): boolean {
    return this.stored.tables.member.size === 0;
  }

  get state(): string {
    return this.committed.tables.member.size === 0 ? 'Empty' : 'Stable';
  }

  isSubscribed(topic: string): boolean {
    return subscribedNames(this.stored.tables.member).has(topic);
  }

  commitProblem(): number {
    return errorCode.groupIdNotFound;
  }

  commitTaken(): void {}

  fetchProblem(): number {
    return errorCode.none;
  }

  deleteProblem(): number {
    return this.isEmpty ? errorCode.none : errorCode.nonEmptyGroup;
  }

  tombstones(): readonly GroupRecord[] {
    return this.#wrap(this.stored.tombstones());
  }

  end(code: number): void {
    this.#endCode = code;
    for (const timer of this.#timers.values()) timer.cancel();
  }

  apply(record: ShareGroupRecord): void {
    this.stored.apply(record);
    if (this.#shard.problem === errorCode.coordinatorLoadInProgress) this.committed.apply(record);
    else this.#uncommitted.add(record);
    if (record.kind !== 'member' || record.value !== null) return;
    this.#timers.get(record.memberId)?.cancel();
    this.#timers.delete(record.memberId);
  }

  onCommitted(record: GroupRecord): void {
    if (record.kind === 'share' && this.#uncommitted.delete(record.record))
      this.committed.apply(record.record);
  }

  /** The coordinator has loaded the group. */
  restore(): void {
    for (const memberId of this.stored.tables.member.keys()) this.#expireAfter(memberId);
  }

  /** `done` runs when everything that the response shows is committed. */
  heartbeat(request: ShareHeartbeat, done: (result: ShareHeartbeatResult | number) => void): void {
    const maxSize = this.#environment.settings.groupShareMaxSize;
    const result = shareHeartbeat(this.stored, request, this.offsets.assignable, maxSize);
    if (typeof result === 'number') {
      done(result);
      return;
    }
    this.write(result.records, (code) => done(code || result));
    this.#expireAfter(request.memberId);
    this.offsets.initializeMissing();
  }

  write(records: readonly ShareGroupRecord[], done: Settle): void {
    if (
      this.#endCode !== errorCode.none ||
      (records.length === 0 && this.#uncommitted.size === 0)
    ) {
      done(this.#endCode);
      return;
    }
    // Repeating the epoch changes nothing, and waits for the earlier records.
    const all = records.length > 0 ? records : [shareEpochRecord(this.stored.epoch)];
    const group = this.#shard.groupOf(this.id);
    if (group.members === null) group.successor = this;
    this.#shard.write(this.#wrap(all), (code) => done(toldOfAppend(code)));
    if (group.successor === this) group.successor = null;
    this.#shard.dropIfGone(group);
  }

  #wrap(records: readonly ShareGroupRecord[]): GroupRecord[] {
    return records.map((record) => ({ kind: 'share', group: this.id, record }));
  }

  /** The default is the group's session timeout. */
  #expireAfter(memberId: string, delayMs?: number): void {
    const { host, image, settings } = this.#environment;
    if (!this.stored.tables.member.has(memberId) || this.#endCode !== errorCode.none) return;
    const delayUs = msToMicros(
      delayMs ?? shareGroupSettings(image, settings, this.id).sessionTimeoutMs,
    );
    const expire = (): void => {
      this.write(shareMemberRemoval(this.stored, memberId), () => {});
      // The member is still there if the log refused the append.
      this.#expireAfter(memberId, removalRetryMs);
    };
    this.#timers.get(memberId)?.cancel();
    this.#timers.set(memberId, host.timers.after(delayUs, expire));
  }
}

/** The error message for a code of `GroupCoordinator.shareOf`. */
export const shareGroupMessage = (code: number, groupId: string): string | null =>
  code === errorCode.groupIdNotFound
    ? `Group ${groupId.slice(0, 1000)} does not exist, or is not a share group.`
    : null;
