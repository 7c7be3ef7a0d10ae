/** Roles in a partition. */
import { partitionTarget } from './target.ts';

export const leaderOf = partitionTarget('leader', {
  means: 'the broker that leads the partition',
  nodes: ({ leader }) => [leader],
});

export const followerOf = partitionTarget('a follower', {
  means: 'the last replica that is not the leader',
  nodes: ({ replicas, leader }) => replicas.filter((node) => node !== leader).toReversed(),
});

export const nextLeaderOf = partitionTarget('the next leader', {
  means: 'the first in-sync follower, which takes over if the leader fails',
  nodes: ({ replicas, isr, leader }) =>
    replicas.filter((node) => node !== leader && isr.includes(node)),
});

export const laggardOf = partitionTarget('a laggard', {
  means: 'the first replica outside the ISR',
  nodes: ({ replicas, isr }) => replicas.filter((node) => !isr.includes(node)),
});
