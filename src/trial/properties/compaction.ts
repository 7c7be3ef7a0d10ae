/** Properties of compacted topics: what goes, and what stays. */
import { fromLoss, property } from './property.ts';

type At = { partition: string; node: number; offset: number; problem: string };

export const compactionSafe = property({
  name: 'compaction-safe',
  sentence:
    'a compaction took away what was not committed or too young, the last value of a key, or the ' +
    'mark of its deletion before the time was up; or it changed a record',
  risk: 'a compaction takes a committed record away',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: At) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});

export const compactionComplete = property({
  name: 'compaction-complete',
  sentence: 'a compaction left a record or an empty batch that has no reason to stay',
  risk: 'a compaction leaves a record',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: At) => `node ${c.node} compacted ${c.partition}: offset ${c.offset} ${c.problem}`,
});
