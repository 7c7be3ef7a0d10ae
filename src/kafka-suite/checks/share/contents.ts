/** Verifies the records in each response against the committed log and the group's settings. */
import type { Offset } from '../../../base/ids.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Exchange } from '../../model/share/exchanges.ts';
import type { Acquisition } from '../../model/share/facts.ts';
import type { PartitionCase } from './case.ts';
import { whyUnseen } from './explanations.ts';
import { deliversLog, leaderStores, readsCommitted, withinLimits } from './properties.ts';

export function checkContents(given: PartitionCase): void {
  for (const { at, acquired } of [...given.group.sessions.values()].flat())
    for (const one of acquired.filter(({ partition }) => partition === given.partition)) {
      given.atRisk(deliversLog);
      let last = -1;
      for (const { firstOffset, lastOffset } of one.ranges) {
        if (firstOffset <= last || lastOffset < firstOffset)
          given.finds(deliversLog, 'it is out of order', { offset: firstOffset, shownBy: [at] });
        for (let offset = firstOffset; offset <= lastOffset; offset++)
          checkRecord(given, one, at, offset);
        last = lastOffset;
      }
      checkLimits(given, one, at, last);
      checkLoaded(given, at);
    }
}

function checkRecord(given: PartitionCase, one: Acquisition, at: Exchange, offset: Offset): void {
  const {
    partition: { logs, initializations },
    completion,
    group,
    finds,
  } = given;
  const found = { offset, shownBy: [at] } as const;
  const logged = logs.committed.batchAt(offset);
  const sent = one.batches.find((it) => it.baseOffset <= offset && offset <= it.lastOffset);
  if (offset >= one.logEnd) finds(deliversLog, 'it was not committed', found);
  else if (sent === undefined && !completion.isAbsent(offset, at.toUs))
    finds(deliversLog, 'it was acquired, and the response lacks it', found);
  else if (sent && sent.baseOffset >= logs.compactedBelow && sent.crc !== logged?.crc)
    finds(deliversLog, 'its batch differs from the committed log', found);
  const [first] = initializations;
  // The high watermark of a new leader can be lower than that of its predecessor.
  if (
    group.startsAtEnd &&
    first?.startOffset === -1 &&
    offset < first.logEnd &&
    given.leaders.isSteady(logs.partition, first.at.fromUs, at.toUs, at.node)
  )
    finds(deliversLog, 'it is older than the group, whose offset reset is latest', found);
  if (group.readsCommitted && sent && logged?.inTransaction === 'records') {
    given.atRisk(readsCommitted);
    if (offset >= one.stableEnd)
      finds(readsCommitted, `the last stable offset was ${one.stableEnd}`, found);
    else if (completion.isHidden(offset))
      finds(readsCommitted, 'its transaction was aborted', found);
  }
}

function checkLimits(
  given: PartitionCase,
  { lockMs }: Acquisition,
  at: Exchange,
  last: Offset,
): void {
  const { group, partition, completion } = given;
  given.atRisk(withinLimits);
  if (msToMicros(lockMs) !== group.lockUs)
    given.finds(withinLimits, `the response has a lock duration of ${lockMs} ms`, {
      shownBy: [at],
    });
  // A broker may exceed the limit to complete a batch, or to pass what compaction has removed.
  const offset = partition.logs.committed.batchAt(last)?.baseOffset ?? 0;
  const open = completion.firstOpen(offset - group.maxLocks + 1, at.toUs);
  if (open !== null && open >= partition.logs.compactedBelow)
    given.finds(
      withinLimits,
      `offset ${open} was in flight, and the limit is ${group.maxLocks} records`,
      {
        offset,
        shownBy: [at],
        excusedBy: whyUnseen(given, partition.records.get(open), group.deliveryLimit),
      },
    );
}

function checkLoaded({ partition, leaders, finds }: PartitionCase, at: Exchange): void {
  const followed = leaders.followedIn(partition.logs.partition, at.node, at.fromUs);
  const isLoaded = partition.loads.some(
    (one) => one.sender === at.node && one.leaderEpoch > followed && one.at.toUs <= at.toUs,
  );
  if (!isLoaded)
    finds(
      leaderStores,
      `broker ${at.node} delivered records, and had not read the state as their new leader`,
      { shownBy: [at] },
    );
}
