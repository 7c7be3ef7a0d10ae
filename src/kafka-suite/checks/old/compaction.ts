/** Properties of compacted topics: what goes, and what stays. */
import { fromLoss, property } from '../../../harness/check/property.ts';

type At = { partition: string; node: number; offset: number; problem: string };

export const compactionSafe = property({
  name: 'compaction-safe',
  sentence:
    'compaction changed a record, or removed an uncommitted or too recent record, the ' +
    'latest value of a key, or an unexpired tombstone',
  risk: 'compaction removes a committed record',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: At) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});

export const compactionComplete = property({
  name: 'compaction-complete',
  sentence: 'compaction kept a record or an empty batch that it should have removed',
  risk: 'compaction keeps a record',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: At) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});
