/** Each excuse of the group checks, where it applies and in the nearest case where it must not. */

import { describe, expect, it } from 'vitest';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { backlogsOf } from '../../../src/kafka-suite/checks/groups/members/backlog.ts';
import { hasCaughtUp } from '../../../src/kafka-suite/checks/groups/members/busy.ts';
import { watchClosing } from '../../../src/kafka-suite/checks/groups/members/calm-members.ts';
import { movesOf } from '../../../src/kafka-suite/checks/groups/offsets/moves.ts';
import type { Stay } from '../../../src/kafka-suite/history/groups.ts';
import { expiredAge, GroupScene, parts, share } from './group-scenes.ts';

const skipped = 'processed-at-least-once';

/** A group that has processed and committed the first two of six records. */
function started(promised: ConstructorParameters<typeof GroupScene>[0]): GroupScene {
  const scene = new GroupScene(promised);
  scene.records(6);
  takesOver(scene, null, 0, 1);
  return scene;
}

function takesOver(scene: GroupScene, committed: number | null, ...offsets: number[]): void {
  const stay = scene.stay('m1');
  scene.begins(stay, committed);
  scene.processes(stay, ...offsets);
  scene.commits(stay, offsets.at(-1)! + 1);
}

it('a rewind makes later commits cover earlier records, but not the commits before it', () => {
  const scene = () => {
    const one = new GroupScene({ reset: 'latest' });
    one.records(6);
    takesOver(one, null, 4);
    one.administers('reset-offsets', 'ok', () => one.offset(0));
    takesOver(one, 0, 0);
    return one;
  };
  expect(scene().broken()).not.toContain(skipped);
  const skipping = scene();
  takesOver(skipping, 3, 3);
  expect(skipping.broken()).toContain(skipped);
});

describe('offsets-moved', () => {
  const resets = (outcome: 'ok' | 'fail', to: number, ...read: number[]): string[] => {
    const scene = started({ commits: 'after' });
    scene.administers('reset-offsets', outcome, () => outcome === 'ok' && scene.offset(to));
    takesOver(scene, read[0]!, ...read);
    return scene.outcome();
  };

  it('excuses the records that an accepted reset skips, and no others', () => {
    expect(resets('ok', 4, 4, 5)).toEqual(['offsets-moved']);
    expect(resets('ok', 4, 5)).toEqual([skipped, 'offsets-moved']);
    expect(resets('fail', 4, 4, 5)).toEqual([skipped]);
  });

  it('does not excuse a reset that nobody asked for', () => {
    const scene = started({ commits: 'after' });
    scene.offset(4);
    takesOver(scene, 4, 4, 5);
    expect(scene.outcome()).toEqual([skipped]);
  });

  it('excuses one repetition for each reset', () => {
    const repeats = (times: number): string[] => {
      const scene = started({ commits: 'before' });
      scene.administers('reset-offsets', 'ok', () => scene.offset(1));
      for (let time = 0; time < times; time++) takesOver(scene, 1, 1);
      return scene.outcome();
    };
    expect(repeats(1)).toEqual(['offsets-moved']);
    expect(repeats(2)).toEqual(['processed-once', 'offsets-moved']);
  });
});

it('abandoned-commit-arrived excuses one repetition, after a commit that had ended', () => {
  const repeats = (late: number | null, times = 1, connection = 'm1:2'): string[] => {
    const scene = started({ commits: 'before' });
    takesOver(scene, 2, 2, 3);
    for (const [committedOffset, peer] of [
      [4, 'm1:1'],
      [late ?? 4, connection],
    ]) {
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset }] }];
      scene.receives('OffsetCommit', { topics }, scene.node, peer);
    }
    if (late !== null) scene.offset(late, { memberId: 'a', generation: 1 });
    for (let time = 0; time < times; time++) takesOver(scene, 3, 3);
    return scene.outcome().filter((name) => /^(processed-once|abandoned)/.test(name));
  };
  expect(repeats(2)).toEqual(['abandoned-commit-arrived']);
  expect(repeats(2, 2)).toEqual(['processed-once', 'abandoned-commit-arrived']);
  // Requests of one connection cannot overtake each other.
  expect(repeats(2, 1, 'm1:1')).toEqual(['processed-once']);
  // No member had committed offset 3 by then.
  expect(repeats(3)).toEqual(['processed-once']);
  expect(repeats(null)).toEqual(['processed-once']);
});

it('abandoned-commit-arrived needs a request without a response for each arrival', () => {
  const repeats = (response: object | null, arrivals = 1): string[] => {
    const scene = started({ commits: 'before' });
    const { members, stays } = scene.history.groups;
    const state = { atUs: scene.nowUs, signature: {}, owned: [] };
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 2 }] }];
    const request = { ...state, is: 'request', api: 'OffsetCommit', body: { topics } };
    const steps = [request, { ...state, is: 'response', request, body: response }];
    members.push({ stay: stays[0], steps } as never);
    takesOver(scene, 2, 2, 3);
    for (let time = 0; time < arrivals; time++) {
      scene.offset(2, { memberId: 'a', generation: 1 });
      takesOver(scene, 3, 3);
    }
    return scene.outcome().filter((name) => /^(processed-once|abandoned)/.test(name));
  };
  expect(repeats(null)).toEqual(['abandoned-commit-arrived']);
  expect(repeats(null, 2)).toEqual(['processed-once', 'abandoned-commit-arrived']);
  expect(repeats({ topics: [] })).toEqual(['processed-once']);
});

it('abandoned-commit-arrived does not excuse a member that commits a lower offset itself', () => {
  const scene = started({ commits: 'before' });
  takesOver(scene, 2, 2, 3);
  const { groups } = scene.history;
  const offsets = [{ partition: 'orders-0', offset: 2 }];
  const signature = { memberId: 'a', epoch: 1 };
  const { stay, completedUs: invokedUs } = groups.commits.at(-1)!;
  groups.invokeCommit({ stay, invokedUs, signature, offsets });
  scene.offset(2, { memberId: 'a', generation: 1 });
  takesOver(scene, 3, 3);
  expect(scene.outcome()).toContain('processed-once');
  expect(scene.outcome()).not.toContain('abandoned-commit-arrived');
});

it('offsets-expired excuses repetitions after an expiry, not before it', () => {
  const repeats = (expires: 'before' | 'after'): string[] => {
    const scene = started({ commits: 'before', offsetsExpire: true });
    const removal = { why: 'expired', age: expiredAge };
    const expire = () => scene.told({ ...scene.offsetTold(-1), removal } as never);
    if (expires === 'before') expire();
    takesOver(scene, null, 0, 1);
    if (expires === 'after') expire();
    return scene.outcome();
  };
  expect(repeats('before')).toEqual(['offsets-expired']);
  expect(repeats('after')).toEqual(['processed-once']);
});

it('removed-before-read excuses no record that retention removes later', () => {
  const skips = (removes: 'before' | 'after'): string[] => {
    const scene = started({ commits: 'after' });
    if (removes === 'before') scene.retains(4);
    takesOver(scene, 2, 4, 5);
    if (removes === 'after') scene.retains(4);
    return scene.outcome();
  };
  expect(skips('before')).toEqual(['removed-before-read']);
  expect(skips('after').sort()).toEqual(['no-reprocessing-past-commit', skipped]);
});

it('reset-by-policy excuses a jump to the end only from below the log start', () => {
  const jumps = (reset: 'earliest' | 'latest', start: number): string[] => {
    const scene = started({ reset }).retains(start);
    takesOver(scene, 2, 5);
    return scene.outcome();
  };
  expect(jumps('latest', 3)).toEqual(['removed-before-read', 'reset-by-policy']);
  expect(jumps('latest', 2)).toContain(skipped);
  expect(jumps('earliest', 3)).toContain(skipped);
});

it('topic-replaced excuses nothing from before the deletion', () => {
  const twoOwners = (deletes: 'before' | 'after'): string[] => {
    const scene = new GroupScene();
    scene.generation(1, 'range', share('a', parts(0)), share('b', []));
    scene.owns(scene.stay('m1'), 'a');
    if (deletes === 'before') scene.deletes('orders', 'id');
    scene.owns(scene.stay('m2'), 'b');
    if (deletes === 'after') scene.deletes('orders', 'id');
    return scene.outcome();
  };
  expect(twoOwners('before')).toEqual(['topic-replaced']);
  expect(twoOwners('after')).toEqual(['exclusive-ownership']);
});

it('topic-replaced ends when the group has committed records of the new topic', () => {
  const repeats = (offset: number, then = ''): string[] => {
    const scene = new GroupScene({ commits: 'before' });
    const { history } = scene;
    const stay = scene.stay('m1').id;
    const partition = 'orders-0#2';
    const reader = { consumer: 1, stay, session: 0, phase: 'workload' } as const;
    history.poll({ ...reader, partition, atUs: 10, offsets: [0], values: [0] });
    const signature = { memberId: 'a', epoch: 1 };
    const commit = { stay, invokedUs: 20, signature, offsets: [{ partition, offset: 1 }] };
    history.groups.complete(history.groups.invokeCommit(commit), 'ok', 30);
    if (then === 'reset')
      scene.administers('reset-offsets', 'ok', () => [scene.offset(2), scene.offset(0)]);
    if (then === 'old topic')
      history.groups.start({ stay, atUs: 35, partition: 'orders-0', committed: 1, position: 1 });
    for (const atUs of [40, 50_000])
      history.groups.process({ stay, atUs, partition, offsets: [offset] });
    return scene.broken().filter((name) => name === 'processed-once');
  };
  expect([repeats(1), repeats(0), repeats(1, 'old topic'), repeats(1, 'reset')]).toEqual([
    ['processed-once'],
    [],
    [],
    [],
  ]);
});

it('a member that reads on in a recreated topic has a position there', () => {
  const scene = new GroupScene();
  const reader = { consumer: 1, stay: scene.stay('m1').id, session: 0, phase: 'workload' };
  for (const offset of [3, 9])
    scene.history.poll({
      ...reader,
      partition: 'orders-0#2',
      atUs: offset,
      offsets: [offset],
      values: [0],
    });
  expect(movesOf(scene.history)).toEqual([]);
  const { stay } = reader;
  scene.history.groups.start({ stay, atUs: 1, partition: 'orders-0', committed: 1, position: 1 });
  expect(movesOf(scene.history)).toMatchObject([{ from: 4, to: 9 }]);
});

describe('deposed-coordinator', () => {
  const moved = (): GroupScene => {
    const scene = new GroupScene().loads([]).commitRequest(2);
    return scene.loads([[0, scene.offsetTold(2)]]).commitRequest(5);
  };

  it('excuses only the offset that the deposed coordinator returned', () => {
    const startsAt = (offset: number, isReturned: boolean): string[] => {
      const scene = moved();
      const stay = scene.stay('m1');
      scene.owns(stay, 'a');
      if (isReturned) scene.returns(2, 2);
      scene.begins(stay, offset);
      return scene.outcome();
    };
    expect(startsAt(2, true)).toEqual(['deposed-coordinator']);
    expect(startsAt(2, false)).toEqual(['committed-offset-durable']);
    expect(startsAt(1, true)).toEqual(['committed-offset-durable']);
  });

  it('excuses a deletion only if the deposed coordinator did not know the group', () => {
    const deletes = (node: number): string[] => {
      const scene = moved();
      const results = [{ groupId: 'billing', errorCode: errorCode.groupIdNotFound }];
      const respond = () => scene.receives('DeleteGroups', { groupsNames: [] }, node)({ results });
      return scene.administers('delete-group', 'ok', respond).outcome();
    };
    expect(deletes(2)).toEqual(['deposed-coordinator']);
    expect(deletes(3)).toEqual(['deleted-group-gone']);
  });
});

it('commit-failed needs an attempt to commit all that was received', () => {
  const givesUp = (offset: number): string[] => {
    const scene = new GroupScene();
    const { groups } = scene.history;
    scene.records(3);
    const stay = scene.stay('m1', null, true);
    scene.owns(stay, 'a');
    scene.reads(stay, 0, 1, 2);
    const offsets = [{ partition: 'orders-0', offset }];
    const invoked = {
      stay: stay.id,
      invokedUs: scene.nowUs,
      signature: { memberId: 'a', epoch: 1 },
    };
    groups.complete(groups.invokeCommit({ ...invoked, offsets }), 'fail', scene.nowUs);
    scene.owns(stay, 'a', 'revoked');
    return scene.outcome();
  };
  expect(givesUp(3)).toEqual(['commit-failed']);
  expect(givesUp(2)).toEqual(['commits-before-revoking']);
});

it('later-commit-wins excuses only a transaction', () => {
  const loses = (ends: 'commit' | null): string[] => {
    const scene = new GroupScene();
    const { operations } = scene.history;
    const about = { group: 'billing', topic: 'orders', partitions: 1, offset: 7, ends };
    const operation = operations.invoke({
      kind: 'commit-alone',
      by: 'c1',
      about,
      change: null,
      invokedUs: 0,
    });
    scene.offset(9);
    operations.complete(operation, 'ok', scene.nowUs);
    return scene.outcome();
  };
  expect(loses('commit')).toEqual(['later-commit-wins']);
  expect(loses(null)).toEqual(['committed-offset-durable']);
});

it('client-frozen excuses a late close after a pause, not after a partition', () => {
  const closesLate = (fault: string): string[] => {
    const scene = Object.assign(new GroupScene(), { fault });
    scene.history.groups.invokeClose({ stay: scene.stay('m1').id, invokedUs: 0, withinUs: 1_000 });
    return scene.pass(1_000).outcome();
  };
  expect(closesLate('pause')).toEqual(['client-frozen']);
  expect(closesLate('isolate')).toEqual(['close-returns']);
});

/** What the check of sessions finds when m1 now loses its partition in a healthy cluster. */
function lossIn(scene: GroupScene, stay: Stay, latencyUs = 100): unknown[] {
  scene.owns(stay, 'a', 'lost');
  const found: unknown[] = [];
  watchClosing({
    ...{ history: scene.history, model: scene.checks.model, world: { now: scene.nowUs } },
    ...{ plan: { workload: {} }, times: { calmUs: 0 } },
    scenario: { network: { latencyUs, jitterUs: 100, tailPpm: 0 } },
    report: ({ name }, { excusedBy }) => found.push(excusedBy?.name ?? name),
  } as never);
  return found;
}

it('coordinator-moved excuses a lost session for two sessions', () => {
  const losesAfter = (ms: number): unknown[] => {
    const scene = new GroupScene().loads([]);
    scene.offset(1);
    const stay = scene.stay('m1');
    return lossIn(scene.pass(20_000).unloads().pass(ms), stay);
  };
  expect(losesAfter(15_000)).toEqual(['coordinator-moved']);
  expect(losesAfter(25_000)).toEqual(['member-keeps-session']);
});

it('member-stalled excuses a lost session only after a long poll', () => {
  const losesWhileBusy = (ms: number): unknown[] => {
    const scene = new GroupScene();
    const stay = scene.stay('m1');
    scene.pass(20_000).reads(stay, 0);
    return lossIn(scene.pass(ms), stay);
  };
  expect(losesWhileBusy(6_000)).toEqual(['member-stalled']);
  expect(losesWhileBusy(4_000)).toEqual(['member-keeps-session']);
});

it('slow-network excuses a lost session only if the latency is close to it', () => {
  const losesAt = (latencyUs: number): unknown[] => {
    const scene = new GroupScene();
    const stay = scene.stay('m1');
    return lossIn(scene.pass(20_000), stay, latencyUs);
  };
  expect(losesAt(200_000)).toEqual(['slow-network']);
  expect(losesAt(1_000)).toEqual(['member-keeps-session']);
});

it('member-stalled excuses a close without leaving only after a long poll', () => {
  const closesAfter = (ms: number): unknown[] => {
    const scene = new GroupScene();
    const stay = scene.stay('m1');
    const { groups } = scene.history;
    scene.receives('ConsumerGroupHeartbeat', {
      memberId: 'a',
      rebalanceTimeoutMs: 1,
      subscribedTopicNames: null,
    });
    scene.owns(stay, 'a');
    scene.reads(stay, 0);
    const found: unknown[] = [];
    const checkClosing = watchClosing({
      ...{
        history: scene.history,
        model: scene.checks.model,
        world: { now: scene.pass(ms).nowUs },
      },
      ...{ plan: { workload: {} }, times: { calmUs: 0 } },
      scenario: { network: { latencyUs: 100, jitterUs: 100, tailPpm: 0 } },
      report: ({ name }, { excusedBy }) => found.push(excusedBy?.name ?? name),
    } as never);
    const close = groups.invokeClose({ stay: stay.id, invokedUs: scene.nowUs, withinUs: 1_000 });
    groups.complete(close, 'ok', scene.nowUs);
    checkClosing();
    return found;
  };
  expect(closesAfter(6_000)).toEqual(['member-stalled']);
  expect(closesAfter(4_000)).toEqual(['leaves-on-close']);
});

it('a commit without a response ends a backlog only if the coordinator has stored it', () => {
  const backlogs = (offset: number): number => {
    const scene = new GroupScene();
    const { history } = scene;
    scene.records(3);
    const stay = scene.stay('m1');
    scene.owns(stay, 'a');
    const offsets = [{ partition: 'orders-0', offset: 3 }];
    const commit = { stay: stay.id, invokedUs: scene.nowUs, signature: null, offsets };
    history.groups.complete(history.groups.invokeCommit(commit), 'info', scene.nowUs);
    const log = { offsets: new Map([['orders-0', { observation: { offset } }]]) };
    const facts = {
      history,
      groups: { find: () => log, deletedUs: new Map() },
      guarantees: { groups: new Map() },
      targets: new Map([['orders-0', history.sends[2]]]),
      ...{ deletedBelow: () => 0, isCompacted: () => false },
    };
    return backlogsOf(facts, scene.nowUs).length;
  };
  expect([backlogs(3), backlogs(2)]).toEqual([0, 1]);
});

describe('member-busy', () => {
  /** The owner of orders-0 must reach offset 2. All records were sent at about time 0. */
  function afterPolls(...polls: [atMs: number, partition: string, offset: number][]) {
    const scene = new GroupScene();
    const { history } = scene;
    scene.records(4);
    const stay = scene.stay('m1');
    scene.owns(stay, 'a');
    for (const [atMs, partition, offset] of polls) {
      const done = {
        stay: stay.id,
        partition,
        atUs: scene.nowUs + atMs * 1_000,
        offsets: [offset],
      };
      history.polls.push({ ...done, values: [offset] } as never);
      history.groups.process(done);
    }
    const facts = {
      history,
      groups: { find: () => undefined, deletedUs: new Map() },
      guarantees: { groups: new Map() },
      targets: new Map([['orders-0', history.sends[2]]]),
      deletedBelow: () => 0,
      isCompacted: () => false,
    };
    const { atUs } = history.polls.at(-1)!;
    return {
      excuse: backlogsOf(facts, atUs)[0]!.excusedBy?.name,
      endsAfter: (ms: number) => hasCaughtUp(history, stay, atUs + ms * 1_000),
    };
  }

  it('covers a partition with old records in the last poll', () => {
    expect(afterPolls([4_000, 'orders-0', 0], [4_000, 'orders-1', 3]).excuse).toBe('member-busy');
    expect(afterPolls([1_000, 'orders-0', 0]).excuse).toBeUndefined();
  });

  it('covers another partition only behind a lasting backlog', () => {
    expect(afterPolls([4_000, 'orders-1', 0], [9_000, 'orders-1', 1]).excuse).toBe('member-busy');
    expect(afterPolls([4_000, 'orders-1', 0], [8_000, 'orders-1', 1]).excuse).toBeUndefined();
  });

  it('does not cover a processed record that lacks its commit', () => {
    expect(afterPolls([4_000, 'orders-0', 2]).excuse).toBeUndefined();
  });

  it('ends when the member receives no more old records', () => {
    expect([13_000, 13_001].map(afterPolls([4_000, 'orders-0', 0]).endsAfter)).toEqual([
      false,
      true,
    ]);
  });
});
