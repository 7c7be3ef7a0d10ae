/** Properties of what applications of consumer groups do with the records that they are given. */
import { fromLoss, property } from '../../../harness/check/property.ts';

type Case = { group: string; partition: string; offset: number; by: string };

export const processedAtLeastOnce = property({
  name: 'processed-at-least-once',
  headline: 'A group skips a record',
  sentence: 'a group committed past a record that none of its members processed',
  risk: 'a partition changes owner within a group',
  pledge: 'processes-all',
  follows: fromLoss,
  say: (c: Case & { committed: number }) =>
    `${c.by} of group ${c.group} committed offset ${c.committed} of ${c.partition}, but no ` +
    `member processed offset ${c.offset}`,
});

export const processedOnce = property({
  name: 'processed-once',
  headline: 'A group processes a record twice',
  sentence: 'members of a group processed the same record twice',
  risk: 'a partition changes owner within a group',
  pledge: 'processes-once',
  follows: fromLoss,
  say: (c: Case & { before: string }) =>
    `${c.before} of group ${c.group} processed offset ${c.offset} of ${c.partition}, and ` +
    `${c.by} processed it again`,
});
