/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const damagedDisk: Excuse = {
  name: 'damaged-disk',
  reason:
    "The disk corrupted data or ignored a sync, so the replica's files may differ from what " +
    'the broker wrote.',
  scope:
    'The replica whose file was damaged, until its files are deleted or the disk is replaced. ' +
    "An ignored sync or a damaged shared file covers the disk's replicas and its shutdown marker.",
};

export const compactionAlreadyStarted: Excuse = {
  name: 'compaction-already-started',
  reason:
    'The cleaner may have selected the log before `compact` was removed from its cleanup ' +
    'policy.',
  scope: 'The first compaction of that replica after the change.',
};

export const awaitedOtherPartition: Excuse = {
  name: 'awaited-other-partition',
  reason:
    'A replica with older records can return while a DeleteRecords response waits for another ' +
    'partition.',
  scope: 'The low watermarks in a response for several partitions.',
};

export const deletionWithoutOffset: Excuse = {
  name: 'deletion-without-offset',
  reason: 'The request asks for deletion up to the high watermark, which the response omits.',
  scope: 'That partition of the DeleteRecords request.',
};

export const filesUnreadable: Excuse = {
  name: 'files-unreadable',
  reason: "The replica's directory is missing or has sectors that cannot be read.",
  scope: 'That comparison of its files with what it wrote, and of its state with those files.',
};

export const ifDamaged = ({ isDamaged }: { readonly isDamaged: boolean }): Excuse | null =>
  isDamaged ? damagedDisk : null;
