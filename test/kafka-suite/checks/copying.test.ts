import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import {
  appended,
  checkCluster,
  nothingKnown as knowledge,
  leads,
  ordersLog,
  propertiesOf,
} from './scenes.ts';

const follows = (node: number, leader: number, leaderEpoch: number): Observation => ({
  kind: 'follower-started',
  node,
  ...ordersLog,
  leader,
  leaderEpoch,
});

const cut = (node: number, to: number): Observation => ({
  kind: 'log-truncated',
  node,
  ...ordersLog,
  to,
  highWatermark: 0,
  knowledge,
});

describe('what a follower does with its log', () => {
  /** Node 2 has a record of its own at offset 1, where node 1, the next leader, has another. */
  const parted = [
    appended(1, 0, 1),
    appended(2, 0, 1),
    appended(2, 1, 2, 77),
    appended(1, 1, 3),
    leads(1, 3, 1),
    follows(2, 1, 3),
  ];

  it('is right where it cuts what differs, and copies from there', () => {
    const scene = [...parted, appended(1, 2, 3), cut(2, 1), appended(2, 1, 3), appended(2, 2, 3)];
    expect(checkCluster(scene)).toEqual([]);
  });

  it('follower-matches-leader: it goes on behind a record that its leader does not have', () => {
    const scene = [...parted, appended(1, 2, 3), appended(2, 2, 3)];
    expect(propertiesOf(checkCluster(scene))).toEqual(['follower-matches-leader']);
  });

  it('follower-matches-leader: it appends what its leader has not got there', () => {
    const scene = [...parted, cut(2, 1), appended(2, 1, 3, 55)];
    expect(propertiesOf(checkCluster(scene))).toEqual(['follower-matches-leader']);
  });

  it('says nothing where the leader itself has lost records since it leads', () => {
    const scene = [...parted, cut(1, 1), cut(2, 1), appended(2, 1, 3)];
    expect(checkCluster(scene)).toEqual([]);
  });

  it('truncates-only-divergent: it cuts what its leader has too', () => {
    expect(propertiesOf(checkCluster([...parted, cut(2, 0)]))).toEqual([
      'truncates-only-divergent',
    ]);
    expect(checkCluster([...parted, cut(2, 1)])).toEqual([]);
  });

  it('a cut by the late answer of a former leader is right, whatever that one copied since', () => {
    expect(checkCluster([...parted, follows(1, 3, 4), cut(2, 0)])).toEqual([]);
  });
});
