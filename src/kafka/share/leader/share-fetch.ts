/**
 * A fetch from several share-partitions. It waits until it acquires records, fails or times out.
 */

import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Timer } from '../../../host/timers.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Request } from '../../rpc/contract.ts';
import type { ShareGroupSettings } from '../group-settings.ts';
import type { AcquireLimits } from './acquisition.ts';
import { sizeOfSpan } from './in-flight.ts';
import type { Acquired, SharePartition } from './share-partition.ts';
import { nothingAcquired } from './share-partition.ts';

export interface ShareFetchWork extends Omit<AcquireLimits, 'isFirst'> {
  readonly memberId: string;
  readonly maxWaitMs: number;
  readonly minBytes: number;
  /** Each share-partition, or the error code that stands for it. */
  readonly sources: readonly (SharePartition | number)[];
  readonly settings: ShareGroupSettings;
  /** False once the session has ended. */
  readonly isWanted: () => boolean;
  readonly guard: Request['guard'];
}

/** `done` gets one result for each source. */
export function fetchShared(
  host: Host,
  work: ShareFetchWork,
  done: (results: readonly Acquired[]) => void,
): void {
  const partitions = work.sources.filter((source) => typeof source !== 'number');
  const mayWait = Math.min(partitions.length, work.maxWaitMs, work.maxRecords, work.maxBytes) > 0;
  const first = attempt(work, partitions, !mayWait);
  if (first !== null) {
    done(first);
    return;
  }
  let retry: Timer | null = null;
  const tryAgain = (isLast: boolean): void => {
    // Stops first, so that nothing is left to fire if the attempt throws.
    stop();
    const results = attempt(work, partitions, isLast);
    if (results === null) stop = wait();
    else done(results);
  };
  const deadlineUs = host.clock.monotonicUs() + msToMicros(work.maxWaitMs);
  const wake = (): void => {
    retry ??= host.timers.after(
      0,
      work.guard(() => tryAgain(false)),
    );
  };
  const wait = (): (() => void) => {
    const leftUs = Math.max(0, deadlineUs - host.clock.monotonicUs());
    const timeout = host.timers.after(
      leftUs,
      work.guard(() => tryAgain(true)),
    );
    const watches = partitions.map((partition) => partition.watch(wake));
    return () => {
      timeout.cancel();
      retry?.cancel();
      retry = null;
      for (const unwatch of watches) unwatch();
    };
  };
  let stop = wait();
}

/** Null if the fetch should wait. */
function attempt(
  work: ShareFetchWork,
  partitions: readonly SharePartition[],
  isLast: boolean,
): Acquired[] | null {
  const { batchSize, isStrict, memberId, minBytes, settings } = work;
  const isWanted = work.isWanted();
  let isDue = isLast || !isWanted;
  if (!isDue && minBytes > 1) {
    const total = partitions.reduce((sum, one) => sum + one.bytesAvailable(minBytes, settings), 0);
    if (total < minBytes) return null;
  }
  let { maxRecords, maxBytes } = work;
  const results = work.sources.map((source) => {
    if (typeof source === 'number') return nothingAcquired(source);
    if (!isWanted || maxBytes <= 0) return nothingAcquired(errorCode.none);
    const limits = {
      maxRecords,
      maxBytes,
      batchSize,
      isStrict,
      isFirst: maxBytes === work.maxBytes,
    };
    const result = source.acquire(memberId, limits, settings);
    for (const range of result.ranges) maxRecords -= sizeOfSpan(range);
    for (const batch of result.batches) maxBytes -= batch.length;
    isDue ||= result.code !== errorCode.none || result.ranges.length > 0;
    return result;
  });
  return isDue || (minBytes <= 0 && partitions.every(({ isLoading }) => !isLoading))
    ? results
    : null;
}
