/** A share group as its records describe it. Only an appended or loaded record changes it. */
import type { ShareGroupRecord, ShareRecordKind, ShareValue } from './records.ts';

type Tables = { readonly [Kind in ShareRecordKind]: Map<string, ShareValue<Kind>> };

export class StoredShareGroup {
  /** The latest value of each kind of record, by member id. */
  readonly tables: Tables = {
    current: new Map(),
    target: new Map(),
    member: new Map(),
    targetEpoch: new Map(),
    topics: new Map(),
    epoch: new Map(),
  };

  get epoch(): number {
    return this.tables.epoch.get('')?.epoch ?? 1;
  }

  get targetEpoch(): number {
    return this.tables.targetEpoch.get('')?.assignmentEpoch ?? 1;
  }

  /** The partitions that have, or may have, state at a share coordinator. */
  get topics(): ShareValue<'topics'> {
    return (
      this.tables.topics.get('') ?? {
        initializingTopics: [],
        initializedTopics: [],
        deletingTopics: [],
      }
    );
  }

  get isGone(): boolean {
    return Object.values(this.tables).every(({ size }) => size === 0);
  }

  apply({ kind, memberId, value }: ShareGroupRecord): void {
    const table: Map<string, unknown> = this.tables[kind];
    if (value === null) table.delete(memberId);
    else table.set(memberId, value);
  }

  tombstones(): ShareGroupRecord[] {
    return (Object.keys(this.tables) as ShareRecordKind[]).flatMap((kind) =>
      [...this.tables[kind].keys()].map((memberId) => ({ kind, memberId, value: null })),
    );
  }
}

export const shareEpochRecord = (epoch: number): ShareGroupRecord => ({
  kind: 'epoch',
  memberId: '',
  value: { epoch, metadataHash: 0 },
});
