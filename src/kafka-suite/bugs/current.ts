/**
 * Where Ordeal's broker is safer than the current Apache Kafka. Each switches to Kafka's behaviour.
 */

import { kafkaFindings, uncommittedDecision } from './findings.ts';
import { type HistoricalBug, together } from './historical-bug.ts';

const until = 'current';

/** No part of `current-kafka`: Kafka's OffsetFetch returns nothing above the high watermark. */
export const uncommittedOffsets: HistoricalBug = {
  id: 'uncommitted-offsets',
  until,
  sentence: 'A new group coordinator serves offsets and groups that are not replicated yet.',
  promise: 'a fetched offset is not rolled back',
  rules: { group: { awaitsLoadedRecords: () => false } },
};

const differences: readonly HistoricalBug[] = [
  uncommittedDecision,
  ...kafkaFindings.map((one) => ({ ...one, until })),
];

export const currentBugs: readonly HistoricalBug[] = [
  ...differences,
  together(
    {
      id: 'current-kafka',
      until,
      sentence: 'All differences of the current Kafka apply at once.',
      promise: 'those of its parts',
    },
    differences.filter((one) => one.together === undefined),
  ),
];
