/** The checks of share groups that run at the end, each with the properties that it reports. */
import type { Check } from '../../../harness/check/check.ts';
import type { KafkaEvents } from '../../model/events.ts';
import { readSessions } from '../../model/share/read-sessions.ts';
import { readState } from '../../model/share/read-state.ts';
import type { ShareTraffic } from '../../model/share/traffic.ts';
import { checkAcknowledgements } from './acknowledgements.ts';
import {
  type GroupCase,
  groupCase,
  type PartitionCase,
  partitionCase,
  type ShareContext,
} from './case.ts';
import { checkContents } from './contents.ts';
import { checkDeliveries } from './deliveries.ts';
import { checkLockEnds } from './lock-ends.ts';
import { checkMembers } from './members.ts';
import * as p from './properties.ts';
import { checkSessions } from './sessions.ts';
import { checkSkips } from './skips.ts';
import { checkState } from './state.ts';

export function shareChecks(traffic: ShareTraffic, context: ShareContext): Check<KafkaEvents>[] {
  readSessions(traffic);
  readState(traffic);
  const groups = (check: (given: GroupCase) => void) => (): void => {
    for (const group of traffic.groups.values()) check(groupCase(context, group));
  };
  const partitions = (check: (given: PartitionCase) => void): (() => void) =>
    groups(({ group }) => {
      for (const one of group.partitions.values()) check(partitionCase(context, one));
    });
  const all = [
    [
      'deliveries',
      partitions(checkDeliveries),
      p.completionFinal,
      p.lockExclusive,
      p.deliveryCount,
    ],
    ['skips', partitions(checkSkips), p.nothingSkipped],
    [
      'contents',
      partitions(checkContents),
      p.deliversLog,
      p.readsCommitted,
      p.withinLimits,
      p.leaderStores,
    ],
    ['acknowledgements', partitions(checkAcknowledgements), p.holderAcknowledges, p.leaderStores],
    ['lock-ends', partitions(checkLockEnds), p.lockEnds],
    ['state', partitions(checkState), p.stateDurable, p.stateFenced],
    ['sessions', groups(checkSessions), p.sessionInOrder, p.withinLimits],
    ['members', groups(checkMembers), p.membership],
  ] as const;
  return all.map(([name, finish, ...properties]) => ({
    name: `share/${name}`,
    properties,
    finish,
  }));
}
