/** The names and the list format of the settings that throttle replication (KIP-73, KIP-113). */
import type { NodeId } from '../../base/ids.ts';

/** `rate` is a broker setting in bytes per second, and `replicas` is a topic setting. */
export const throttleConfigs = {
  leader: {
    rate: 'leader.replication.throttled.rate',
    replicas: 'leader.replication.throttled.replicas',
  },
  follower: {
    rate: 'follower.replication.throttled.rate',
    replicas: 'follower.replication.throttled.replicas',
  },
  directory: { rate: 'replica.alter.log.dirs.io.max.bytes.per.second' },
} as const;

export const isThrottleRate = (name: string): boolean =>
  Object.values(throttleConfigs).some(({ rate }) => rate === name);

/** Which partitions of `broker` a list names. It is `*`, or `partition:broker` pairs. */
export function throttledPartitions(list: string, broker: NodeId): (index: number) => boolean {
  if (list.trim() === '*') return () => true;
  const pairs = list.split(',').map((pair) => pair.split(':').map(Number));
  const listed = new Set(pairs.filter((pair) => pair[1] === broker).map(([index]) => index));
  return (index) => listed.has(index);
}
