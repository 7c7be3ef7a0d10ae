/** What a log is opened with, and what its appends answer. */

import type { NodeId, Offset, Uuid, WallMs } from '../../base/ids.ts';
import type { Disk } from '../../host/disk.ts';
import type { Points } from '../../host/points.ts';
import type { TopicSettings } from '../config.ts';
import type { Observe } from '../observation.ts';
import type { LogRules } from './rules.ts';
import type { AppendOrigin } from './validate.ts';

export interface LogOptions {
  readonly disk: Disk;
  /** The log's own directory; created where it is missing. */
  readonly directory: string;
  readonly settings: TopicSettings;
  /** Whether the last process closed this log and marked it. */
  readonly cleanShutdown: boolean;
  /**
   * What was durable by the owner's last checkpoint. Without it an unclean log is read from its
   * start.
   */
  readonly recoveryPoint?: Offset;
  /** Every batch is read, whatever the recovery point says. */
  readonly verifiesAll?: boolean;
  /** Something contradicts these files: what does not fit is put aside and not deleted. */
  readonly keepsAll?: boolean;
  /** Told of what contradicts itself in the files, and of each cut. */
  readonly report?: (finding: string) => void;
  /**
   * Told of what the disk refuses while nobody waits for it, such as the sync of a segment that is
   * full. By default the next call meets it.
   */
  readonly onFailure?: (error: unknown) => void;
  readonly wallMs: () => WallMs;
  readonly replica: ReplicaName;
  readonly observe: Observe;
  /** Choices a number in [0, below); always 0 by default. */
  readonly generate?: (below: number) => number;
  /** Delay points; without them none holds. */
  readonly points?: Points;
  readonly rules?: LogRules;
  /** How long idle producers are remembered; a day by default. */
  readonly producerIdExpirationMs?: number;
}

export interface ReplicaName {
  readonly node: NodeId;
  readonly topicId: Uuid;
  readonly partition: string;
}

/** How a leader appends for somebody. */
export interface AppendTerms {
  readonly origin: AppendOrigin;
  /** Of markers: the protocol of their transaction; 2 raises the epoch at each end (KIP-890). */
  readonly transactionVersion?: number | undefined;
  /**
   * The log's end as the coordinator was asked whether this batch belongs to an open transaction,
   * and said yes; `any`: markers since then do not matter; not given: it was not asked (KIP-890).
   */
  readonly verifiedAt?: Offset | 'any' | undefined;
  /** Markers since `verifiedAt` do not matter, as long as the log remembers their epochs. */
  readonly isFencedByEpoch?: boolean | undefined;
}

/**
 * A class, for engines go on making literals in a shape whose fields have proved too narrow, and
 * remake each when it is read.
 */
export class AppendResult {
  /**
   * Of the first batch; for a duplicate, of the batch that it repeats. −1 where nothing was taken.
   */
  readonly baseOffset: Offset;
  readonly lastOffset: Offset;
  /**
   * −1 unless the topic uses LogAppendTime; for a duplicate the largest timestamp of the batch that
   * it repeats, whoever's that is.
   */
  readonly appendTimeMs: WallMs;
  readonly duplicate: boolean;

  constructor(
    baseOffset: Offset,
    lastOffset: Offset,
    appendTimeMs: WallMs = -1,
    duplicate = false,
  ) {
    this.baseOffset = baseOffset;
    this.lastOffset = lastOffset;
    this.appendTimeMs = appendTimeMs;
    this.duplicate = duplicate;
  }
}

export const nothingAppended = new AppendResult(-1, -1);
