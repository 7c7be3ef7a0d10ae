import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { appended, committed, leaderMark, leads, nothingKnown, ordersLog } from './scenes.ts';
import { opened, Stage, uses } from './stage.ts';

const found = (...observations: Observation[]): string[] =>
  new Stage().shows(...observations).found;

const cut = (node: number, to: number, highWatermark = 0): Observation => ({
  kind: 'log-truncated',
  node,
  ...ordersLog,
  to,
  highWatermark,
  knowledge: nothingKnown,
});
const follows = (node: number, leader: number, leaderEpoch: number): Observation => ({
  kind: 'follower-started',
  node,
  ...ordersLog,
  leader,
  leaderEpoch,
});

/** Nodes 1 and 2 have offsets 0 and 1. */
const written = [
  leads(1, 0, 0),
  ...[1, 2].flatMap((node) => [appended(node, 0, 0), appended(node, 1, 0)]),
];

describe('a replica that lacks a committed record', () => {
  const afterPowerLoss = (...before: Observation[]): Stage => {
    const stage = new Stage().shows(...written, ...before);
    stage.disk.losses++;
    return stage.shows(opened(2, 1));
  };

  it('is excused for what it lost, and not for what it never had', () => {
    expect(afterPowerLoss().shows(leaderMark(1, 0, 2, [1, 2])).found).toEqual([
      'replica-lost-writes',
    ]);
    const beyond = [appended(1, 2, 0), leaderMark(1, 0, 3, [1, 2])];
    expect(afterPowerLoss().shows(...beyond).found).toEqual(['high-watermark-replicated']);
  });

  it('is excused if a reassignment removed it', () => {
    const state = committed(1, { leader: 1, leaderEpoch: 1, partitionEpoch: 1, isr: [1] });
    const moved = { ...state, node: 2, replicas: [1] } as Observation;
    const gone: Observation[] = [
      { kind: 'log-deleted', node: 2, ...ordersLog },
      leaderMark(1, 0, 2, [1, 2]),
    ];
    expect(found(...written, moved, ...gone)).toEqual(['replica-reassigned']);
    expect(found(...written, ...gone)).toEqual(['high-watermark-replicated']);
  });

  it('may stay in the ISR until its broker registers', () => {
    const state = committed(2, { leader: 1, leaderEpoch: 0, partitionEpoch: 1, isr: [1, 2] });
    const lost = () => afterPowerLoss(leaderMark(1, 0, 2, [1, 2]));
    expect(lost().shows(state).found).toEqual(['loss-not-yet-registered']);
    const broker = { broker: 2, brokerEpoch: 1, fenced: false, inControlledShutdown: false };
    const registers: Observation[] = [
      { kind: 'broker-begun', node: 2, incarnationId: zeroUuid },
      { kind: 'broker-committed', node: 1, offset: 1, incarnationId: zeroUuid, ...broker },
    ];
    expect(lost().shows(...registers, state).found).toEqual(['candidate-completeness']);
  });
});

describe('a truncation below the high watermark', () => {
  it('is excused by damage since the log was opened', () => {
    const damaged = (isBefore: boolean): string[] => {
      const stage = new Stage();
      stage.disk.damages = Number(isBefore);
      stage.shows(opened(2), ...written).disk.damages = 1;
      return stage.shows(cut(2, 1, 2)).found;
    };
    expect([damaged(false), damaged(true)]).toEqual([['damaged-disk'], ['no-truncation-below-hw']]);
  });

  it('is excused if all of those records were deleted', () => {
    const deletedBelow = (start: number): string[] => {
      const moved: Observation = {
        kind: 'log-start-moved',
        node: 1,
        ...ordersLog,
        start,
        nowMs: 0,
      };
      return found(...written, leaderMark(1, 0, 2, [1, 2]), moved, cut(2, 0, 2));
    };
    expect([2, 1].map(deletedBelow)).toEqual([
      ['records-already-deleted'],
      ['no-truncation-below-hw'],
    ]);
  });
});

describe('a follower that differs from its leader', () => {
  const following = [...written, follows(2, 1, 0)];

  it("is excused if the leader's log has changed since", () => {
    const copied = appended(2, 2, 0);
    expect(found(...following, appended(1, 2, 0), cut(1, 2), copied)).toEqual([
      'leader-log-changed',
    ]);
    expect(found(...following, copied)).toEqual(['follower-matches-leader']);
  });

  it('may truncate what a former leader has', () => {
    expect(found(...following, follows(1, 3, 1), cut(2, 1))).toEqual(['leader-moved-on']);
    expect(found(...following, cut(2, 1))).toEqual(['truncates-only-divergent']);
  });
});

it('one compaction may start after the cleanup policy has changed', () => {
  const compacts: Observation = { kind: 'log-compacting', node: 1, ...ordersLog, to: 2 };
  const changed = [
    ...written,
    leaderMark(1, 0, 2, [1, 2]),
    uses(1, { cleanupPolicy: 'compact' }),
    uses(1, { cleanupPolicy: 'delete' }),
  ];
  expect(found(...changed, compacts)).toEqual(['compaction-already-started']);
  expect(found(...changed, compacts, compacts)).toContain('compaction-safe');
});

it('a controller without a majority is excused only while it is held up', () => {
  const leader: Observation = {
    kind: 'quorum-state',
    node: 1,
    epoch: 1,
    role: 'leader',
    leader: 1,
    votedFor: 1,
  };
  const answers = (stage: Stage) => stage.responds('BrokerHeartbeat', {}, { errorCode: 0 });
  const overdue = () => answers(new Stage().shows(leader).pause(2_500));
  expect(answers(overdue().pause(2_500)).found).toEqual(['process-held-up']);
  expect(answers(overdue().wait(2_500)).found).toEqual(['leads-with-majority']);
});
