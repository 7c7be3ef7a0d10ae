import { describe, expect, it } from 'vitest';
import { obstacleToRest } from '../../../src/kafka-suite/checks/groups/converging.ts';
import { Beliefs } from '../../../src/kafka-suite/model/groups/beliefs.ts';
import { expiredAge, GroupScene, parts, share } from './group-scenes.ts';

describe('what a group has committed', () => {
  it('is found by the next coordinator, or something later', () => {
    const scene = new GroupScene();
    const at = scene.offset(5);
    scene.loads([[at, scene.offsetTold(5)]]);
    expect(scene.broken()).toEqual([]);
  });

  it('committed-offset-durable: the next coordinator finds an earlier record', () => {
    const scene = new GroupScene();
    const at = scene.offset(3);
    scene.offset(5);
    scene.loads([[at, scene.offsetTold(3)]]);
    expect(scene.broken()).toEqual(['committed-offset-durable']);
  });

  it('committed-offset-durable: the next coordinator finds none', () => {
    const scene = new GroupScene();
    scene.offset(5);
    scene.loads([]);
    expect(scene.broken()).toEqual(['committed-offset-durable']);
  });

  it('committed-offset-durable: a commit is acknowledged and was never replicated', () => {
    const scene = new GroupScene();
    const stay = scene.stay('m1');
    scene.commits(stay, 0);
    expect(scene.broken()).toEqual([]);
    const wrong = new GroupScene();
    wrong.commits(wrong.stay('m1'), 0, false);
    expect(wrong.broken()).toEqual(['committed-offset-durable']);
  });

  it('a deletion takes away what a transaction is about to commit, too', () => {
    const scene = new GroupScene();
    const { groups } = scene.history;
    const offsets = [{ partition: 'orders-0', offset: 5 }];
    const signature = { memberId: 'a', epoch: 1 };
    const invoked = { stay: scene.stay('m1').id, invokedUs: scene.nowUs, signature, offsets };
    const commit = groups.invokeCommit(invoked, true);
    scene.administers('delete-group', 'ok', () => scene.offset(-1));
    groups.complete(commit, 'ok', scene.nowUs);
    expect(scene.broken()).toEqual([]);
  });

  it('committed-offset-durable: a member is told what is not in force any more', () => {
    for (const [told, broken] of [
      [5, []],
      [3, ['committed-offset-durable']],
      [null, ['committed-offset-durable']],
    ] as const) {
      const scene = new GroupScene();
      scene.offset(3);
      scene.offset(5);
      const stay = scene.stay('m1');
      scene.owns(stay, 'a');
      scene.begins(stay, told);
      expect(scene.broken()).toEqual(broken);
    }
  });

  it('what a member is told counts, also after somebody learned late that it had coordinated', () => {
    const scene = new GroupScene();
    const told = scene.offsetTold(5);
    const at = scene.offset(5);
    scene.leaderEpoch = 2;
    scene.loads([[at, told]]);
    scene.leaderEpoch = 1;
    scene.loads([[at, told]]).unloads();
    const stay = scene.stay('m1');
    scene.owns(stay, 'a');
    scene.begins(stay, 3);
    expect(scene.broken()).toEqual(['committed-offset-durable']);
  });

  it('deleted-group-gone: what is deleted is taken away', () => {
    const deletes = (isTakenAway: boolean): string[] => {
      const scene = new GroupScene();
      scene.offset(5);
      const { operations } = scene.history;
      const about = { group: 'billing' };
      const deletion = operations.invoke({
        kind: 'delete-group',
        by: 'a1',
        about,
        change: null,
        invokedUs: scene.pass(1).nowUs,
      });
      scene.receives('DeleteGroups', { groupsNames: ['billing'] });
      const removal = { why: 'asked' } as const;
      if (isTakenAway) scene.told({ ...scene.offsetTold(-1), removal } as never);
      operations.complete(deletion, 'ok', scene.pass(1).nowUs);
      return scene.broken();
    };
    expect(deletes(true)).toEqual([]);
    expect(deletes(false)).toEqual(['deleted-group-gone']);
  });

  it('offset-expires-due: not before its time, not while somebody reads', () => {
    const expires = (others: object): string[] => {
      const scene = new GroupScene();
      const removal = { why: 'expired', age: { ...expiredAge, ...others } } as const;
      scene.told({ ...scene.offsetTold(-1), removal } as never);
      return scene.broken();
    };
    expect(expires({})).toEqual([]);
    expect(expires({ emptySince: 8_000 })).toEqual(['offset-expires-due']);
    expect(expires({ group: 'rebalancing' })).toEqual(['offset-expires-due']);
    expect(expires({ group: 'stable', isSubscribed: true })).toEqual(['offset-expires-due']);
    expect(expires({ group: 'stable', isSubscribed: false })).toEqual([]);
  });

  it('no-stale-commit: signed as of a generation before the one in the log', () => {
    const commit = (generation: number): string[] => {
      const scene = new GroupScene();
      scene.generation(1, 'range', share('a', parts(0)));
      scene.generation(2, 'range', share('a', parts(0)));
      scene.offset(5, { memberId: 'a', generation });
      return scene.broken();
    };
    expect(commit(2)).toEqual([]);
    expect(commit(1)).toEqual(['no-stale-commit']);
  });

  it('no-stale-commit: ignores an old record that a deposed coordinator reports late', () => {
    const scene = new GroupScene().loads([]);
    const member = { kind: 'member-assigned', memberId: 'a', revoking: [] } as const;
    scene.subscribes('a');
    const old = scene.told({ ...member, epoch: 1, assigned: [] });
    scene.told({ ...member, epoch: 2, assigned: parts(0) });
    scene.leaderEpoch--;
    scene.told({ ...member, epoch: 1, assigned: [] }, old);
    scene.leaderEpoch++;
    scene.told({ ...member, epoch: 3, assigned: parts(0) });
    scene.offset(5, { memberId: 'a', generation: 2 });
    expect(scene.broken()).not.toContain('no-stale-commit');
  });

  it('no-stale-commit: in a group whose broker assigns, of what it has not held since', () => {
    const commit = (given: readonly string[], epoch: number): string[] => {
      const scene = new GroupScene();
      scene.subscribes('a');
      const member = { kind: 'member-assigned', memberId: 'a', revoking: [] } as const;
      scene.told({ ...member, epoch: 1, assigned: given });
      scene.told({ ...member, epoch: 2, assigned: parts(0) });
      scene.offset(5, { memberId: 'a', generation: epoch });
      return scene.broken();
    };
    expect(commit(parts(0), 1)).toEqual([]);
    expect(commit([], 2)).toEqual([]);
    expect(commit([], 1)).toEqual(['no-stale-commit']);
  });

  it('no-stale-commit: of the last member that was put out, though the group is empty now', () => {
    const commit = (isOut: boolean): string[] => {
      const scene = new GroupScene();
      const member = { memberId: 'a', assigned: parts(0), revoking: [] };
      scene.told({ kind: 'group-epoch', epoch: 1 });
      scene.subscribes('a');
      scene.told({ kind: 'member-assigned', ...member, epoch: 1 });
      if (isOut) {
        scene.told({ kind: 'member-assigned', ...member, epoch: -1, assigned: [] });
        scene.leaves('a');
        scene.told({ kind: 'group-epoch', epoch: 2 });
      }
      scene.offset(5, { memberId: 'a', generation: 1 });
      return scene.broken();
    };
    expect(commit(false)).toEqual([]);
    expect(commit(true)).toEqual(['no-stale-commit']);
  });

  it('no-stale-commit: what it gives up of a topic that went is told of by its id', () => {
    const scene = new GroupScene();
    scene.subscribes('a');
    const member = { kind: 'member-assigned', memberId: 'a' } as const;
    scene.told({ ...member, epoch: 1, assigned: parts(0), revoking: [] });
    scene.deletes('orders', 'id-of-orders');
    scene.told({ ...member, epoch: 2, assigned: [], revoking: ['id-of-orders-0'] });
    scene.offset(5, { memberId: 'a', generation: 1 });
    expect(scene.broken()).toEqual([]);
    scene.told({ ...member, epoch: 3, assigned: [], revoking: [] });
    scene.offset(6, { memberId: 'a', generation: 1 });
    expect(scene.broken()).toEqual(['no-stale-commit']);
  });
});

describe('what a member reads', () => {
  const reading = (...offsets: number[]): GroupScene => {
    const scene = new GroupScene();
    scene.records(6);
    scene.offset(2);
    const stay = scene.stay('m1');
    scene.owns(stay, 'a');
    scene.begins(stay, 2);
    scene.reads(stay, ...offsets);
    return scene;
  };

  it('no-reprocessing-past-commit: begins at what is committed, neither below nor above', () => {
    expect(reading(2, 3).broken()).toEqual([]);
    expect(reading(1, 2).broken()).toEqual(['no-reprocessing-past-commit']);
    expect(reading(3, 4).broken()).toEqual(['no-reprocessing-past-commit']);
  });

  it('commits-before-revoking: who commits by itself leaves nothing to be done twice', () => {
    const givesUp = (commitsItself: boolean, ...committed: readonly number[]): string[] => {
      const scene = new GroupScene();
      scene.records(6);
      const stay = scene.stay('m1', null, commitsItself);
      scene.owns(stay, 'a');
      scene.begins(stay, null);
      scene.reads(stay, 0, 1, 2);
      for (const offset of committed) scene.commits(stay, offset);
      scene.owns(stay, 'a', 'revoked');
      return scene.broken();
    };
    expect(givesUp(true, 3)).toEqual([]);
    expect(givesUp(true, 3, 2)).toEqual(['commits-before-revoking']);
    expect(givesUp(true)).toEqual(['commits-before-revoking']);
    expect(givesUp(false, 2)).toEqual([]);
  });

  it('commits-before-revoking: what retention has overtaken nobody can do twice', () => {
    const scene = new GroupScene();
    scene.records(6);
    const stay = scene.stay('m1', null, true);
    scene.owns(stay, 'a');
    scene.reads(stay, 0, 1, 2);
    scene.retains(4);
    scene.owns(stay, 'a', 'revoked');
    expect(scene.broken()).not.toContain('commits-before-revoking');
  });

  it('no-commit-past-read: commits no record that it was not given', () => {
    const scene = reading(2, 3);
    scene.commits(scene.history.groups.stays[0]!, 4);
    expect(scene.broken()).toEqual([]);
    const wrong = reading(2, 3);
    wrong.commits(wrong.history.groups.stays[0]!, 5);
    expect(wrong.broken()).toEqual(['no-commit-past-read']);
  });
});

describe('who owns a partition', () => {
  const pair = (): GroupScene => {
    const scene = new GroupScene();
    scene.generation(1, 'range', share('a', parts(0)), share('b', []));
    return scene;
  };

  it('exclusive-ownership: no other that the group counts on', () => {
    const scene = pair();
    const [one, two] = [scene.stay('m1'), scene.stay('m2')];
    scene.owns(one, 'a');
    scene.owns(one, 'a', 'revoked');
    scene.owns(two, 'b');
    expect(scene.broken()).toEqual([]);
    const wrong = pair();
    wrong.owns(wrong.stay('m1'), 'a');
    wrong.owns(wrong.stay('m2'), 'b');
    expect(wrong.broken()).toEqual(['exclusive-ownership']);
  });

  it('excuses whom the group has gone on without', () => {
    const scene = pair();
    scene.owns(scene.stay('m1'), 'a');
    scene.generation(2, 'range', share('b', parts(0)));
    scene.owns(scene.stay('m2'), 'b');
    expect(scene.broken()).toEqual([]);
  });

  it('excuses what a deposed coordinator tells again to one that was put out and has returned', () => {
    const toldBy = (former: 'answers on' | 'has let go'): string[] => {
      const scene = new GroupScene().loads([]);
      const member = { kind: 'member-assigned', revoking: [], assigned: [] } as const;
      const had = { ...member, memberId: 'a', epoch: 1, assigned: parts(0) };
      const at = scene.told(had);
      if (former === 'has let go') scene.unloads();
      scene.loads([[at, had]]);
      scene.told({ ...member, memberId: 'a', epoch: -1 });
      scene.told({ ...member, memberId: 'b', epoch: 2, assigned: parts(0) });
      scene.told({ ...member, memberId: 'a', epoch: 3 });
      const fields = {
        memberId: 'a',
        memberEpoch: 1,
        rebalanceTimeoutMs: -1,
        subscribedTopicNames: null,
      };
      if (former === 'answers on')
        scene.receives('ConsumerGroupHeartbeat', fields, 2)({ memberEpoch: 1 });
      scene.owns(scene.stay('m2'), 'b');
      scene.owns(scene.stay('m1'), 'a');
      return scene.outcome();
    };
    expect(toldBy('answers on')).toEqual(['deposed-coordinator']);
    expect(toldBy('has let go')).toEqual(['exclusive-ownership']);
  });

  it('excuses a static member whose application is busy for longer than it may', () => {
    const busyFor = (ms: number, instanceId: string | null): string[] => {
      const scene = pair();
      scene.records(1);
      const busy = scene.stay('m1', instanceId);
      scene.owns(busy, 'a');
      scene.reads(busy, 0);
      const before = { stay: busy.id, atUs: scene.nowUs, partition: 'orders-1', offsets: [0] };
      scene.history.groups.process(before);
      scene.pass(ms);
      scene.owns(scene.stay('m2'), 'b', 'assigned', 'orders-0', 2);
      return scene.outcome();
    };
    expect(busyFor(10_000, 'billing-1')).toEqual(['static-member-overdue']);
    expect(busyFor(9_900, 'billing-1')).toEqual(['static-member-overdue']);
    expect(busyFor(10_000, null)).toEqual(['exclusive-ownership']);
    expect(busyFor(5_000, 'billing-1')).toEqual(['exclusive-ownership']);
  });

  it('excuses a busy static member that hears of its assignment after the next owner', () => {
    const busyFor = (ms: number): string[] => {
      const scene = pair();
      scene.records(1);
      const busy = scene.stay('m1', 'billing-1');
      scene.owns(busy, 'a');
      scene.reads(busy, 0);
      scene.owns(busy, 'a', 'revoked');
      scene.pass(ms).owns(scene.stay('m2'), 'b', 'assigned', 'orders-0', 2);
      scene.owns(busy, 'a');
      return scene.broken().filter((name) => name === 'exclusive-ownership');
    };
    expect([busyFor(10_000), busyFor(5_000)]).toEqual([[], ['exclusive-ownership']]);
  });

  it('excuses a static member that has been busy ever since it heard of the rebalance', () => {
    const hears = (when: 'before' | 'after'): string[] => {
      const scene = pair();
      scene.records(1);
      const stay = scene.stay('m1', 'billing-1');
      scene.owns(stay, 'a');
      const beforeUs = scene.pass(100).nowUs;
      scene.pass(100).reads(stay, 0);
      const atUs = when === 'before' ? beforeUs : scene.pass(100).nowUs;
      const request = { api: 'Heartbeat', body: {}, signature: {} };
      const step = {
        is: 'response',
        atUs,
        request,
        body: { errorCode: 27 },
        signature: {},
        owned: [],
      };
      scene.history.groups.members.push({ stay, steps: [step] });
      scene.pass(2_000).owns(scene.stay('m2'), 'b', 'assigned', 'orders-0', 2);
      return scene.outcome();
    };
    expect(hears('after')).toEqual(['static-member-overdue']);
    expect(hears('before')).toEqual(['exclusive-ownership']);
  });

  it('counts the commit that follows on its work as busy too, but not one after a pause', () => {
    const withPause = (pauseMs: number): string[] => {
      const scene = pair();
      const { groups } = scene.history;
      scene.records(1);
      const busy = scene.stay('m1', 'billing-1');
      scene.owns(busy, 'a');
      scene.reads(busy, 0);
      scene.pass(6_000);
      groups.process({ stay: busy.id, atUs: scene.nowUs, partition: 'orders-0', offsets: [0] });
      scene.pass(pauseMs);
      const signature = { memberId: 'a', epoch: 1 };
      groups.invokeCommit({ stay: busy.id, invokedUs: scene.nowUs, signature, offsets: [] });
      scene.pass(4_000);
      scene.owns(scene.stay('m2'), 'b', 'assigned', 'orders-0', 2);
      return scene.broken();
    };
    expect(withPause(0)).toEqual([]);
    expect(withPause(1)).toEqual(['exclusive-ownership']);
  });

  it('excuses a busy static member only for a classic rebalance that it missed', () => {
    const outcome = ({ epoch = 2, generationId = 1, protocol = 'classic' }): string[] => {
      const scene = pair();
      scene.records(1);
      const stay = Object.assign(scene.stay('m1', 'billing-1'), { protocol });
      scene.owns(stay, 'a');
      scene.reads(stay, 0);
      const state = { atUs: scene.nowUs, overdueUs: -1, signature: {}, owned: [] };
      const request = { ...state, api: 'JoinGroup', body: {} };
      const step = { ...state, is: 'response', request, body: { errorCode: 0, generationId } };
      scene.history.groups.members.push({ stay, steps: [step] });
      scene.pass(10_000).owns(scene.stay('m2'), 'b', 'assigned', 'orders-0', epoch);
      return scene.outcome();
    };
    expect(outcome({})).toEqual(['static-member-overdue']);
    for (const other of [{ epoch: 1 }, { generationId: 2 }, { protocol: 'consumer' }])
      expect(outcome(other)).toEqual(['exclusive-ownership']);
  });

  it('excuses whose process has died', () => {
    const scene = pair();
    scene.owns(scene.stay('m1'), 'a');
    scene.history.groups.abandon('m1', scene.nowUs);
    scene.owns(scene.stay('m2'), 'b');
    expect(scene.broken()).toEqual([]);
  });

  it('exclusive-ownership: the log of a broker that assigns gives one partition to two', () => {
    const scene = new GroupScene();
    const member = { kind: 'member-assigned', epoch: 1, revoking: [] } as const;
    scene.told({ ...member, memberId: 'a', assigned: parts(0) });
    scene.told({ ...member, memberId: 'b', assigned: parts(0) });
    expect(scene.broken()).toEqual(['exclusive-ownership']);
  });

  it('no-silent-zombie: who was put out stops when its session is over', () => {
    const readAfter = (ms: number, isToldLate = false): string[] => {
      const scene = pair();
      const stay = scene.stay('m1');
      if (!isToldLate) scene.owns(stay, 'a');
      scene.generation(2, 'range', share('b', parts(0)));
      if (isToldLate) scene.owns(stay, 'a');
      scene.pass(ms);
      scene.records(1);
      scene.reads(stay, 0);
      return scene.broken();
    };
    expect(readAfter(9_000)).toEqual([]);
    expect(readAfter(30_000)).toEqual(['no-silent-zombie']);
    expect(readAfter(9_000, true)).toEqual([]);
    expect(readAfter(30_000, true)).toEqual(['no-silent-zombie']);
  });
});

describe('what is shared out', () => {
  const shared = (protocol: string, ...shares: Parameters<typeof share>[]): string[] => {
    const scene = new GroupScene();
    scene.generation(1, protocol, ...shares.map((each) => share(...each)));
    return scene.broken();
  };

  it('legal-assignment: nothing twice, nothing that nobody asked for', () => {
    expect(shared('own', ['a', parts(0, 1)], ['b', parts(2)])).toEqual([]);
    expect(shared('own', ['a', parts(0, 1)], ['b', parts(1)])).toEqual(['legal-assignment']);
    expect(shared('own', ['a', ['payments-0']])).toEqual(['legal-assignment']);
  });

  it('a static member that comes back has what it had, whatever it subscribes to now', () => {
    const scene = new GroupScene();
    scene.generation(1, 'own', share('a', parts(0, 1)));
    scene.generation(1, 'own', share('a', parts(0, 1), { topics: ['payments'] }));
    expect(scene.broken()).toEqual([]);
    scene.generation(2, 'own', share('a', parts(0, 1), { topics: ['payments'] }));
    expect(scene.broken()).toEqual(['legal-assignment']);
  });

  it('balanced: by topic or in all, as the assignor promises', () => {
    expect(shared('range', ['a', parts(0, 1)], ['b', parts(2)])).toEqual([]);
    expect(shared('range', ['a', parts(0, 1, 2)], ['b', []])).toEqual(['balanced']);
    expect(shared('roundrobin', ['a', parts(0, 1)], ['b', []])).toEqual(['balanced']);
    expect(shared('own', ['a', parts(0, 1)], ['b', []])).toEqual([]);
  });

  it('balanced: not of a topic that goes, which is told of by its name or by its id', () => {
    const scene = new GroupScene().deletes('orders', 'id-of-orders');
    const gone = 'id-of-orders-2';
    scene.generation(1, 'range', share('a', parts(0, 1)), share('b', [gone]), share('c', []));
    expect(scene.broken()).toEqual([]);
  });

  it('cooperative-sticky must be balanced unless it withholds revoked partitions', () => {
    const had = { owned: parts(0, 1, 2, 3), ownedSince: 1 };
    expect(shared('cooperative-sticky', ['a', parts(0, 1), had], ['b', []])).toEqual([]);
    expect(shared('cooperative-sticky', ['a', parts(0, 1, 2)], ['b', []])).toEqual(['balanced']);
  });

  it('sticky: who has something keeps what fits into its share', () => {
    const a = { owned: parts(0, 1), ownedSince: 1 };
    const b = { owned: parts(2, 3), ownedSince: 1 };
    expect(shared('sticky', ['a', parts(0, 1), a], ['b', parts(2, 3), b])).toEqual([]);
    expect(shared('sticky', ['a', parts(0, 3), a], ['b', parts(1, 2), b])).toEqual(['sticky']);
    // Of two claims the later counts.
    const old = { owned: parts(0, 1), ownedSince: 0 };
    expect(shared('sticky', ['a', parts(0, 1), a], ['b', parts(2, 3), old])).toEqual([]);
  });

  it('sticky: also where a broker shares out', () => {
    const scene = new GroupScene();
    scene.subscribes('a');
    scene.targets(1, ['a', parts(0, 1, 2, 3)]);
    scene.subscribes('b');
    scene.targets(2, ['a', parts(0, 1)], ['b', parts(2, 3)]);
    expect(scene.broken()).toEqual([]);
    scene.subscribes('c');
    scene.targets(3, ['a', parts(2, 3)], ['b', parts(0)], ['c', parts(1)]);
    expect(scene.broken()).toEqual(['sticky']);
  });

  it('sticky: who is found subscribed behind its target has that target', () => {
    const scene = new GroupScene();
    scene.subscribes('a');
    scene.target('a', parts(0, 1));
    scene.loads([[scene.target('b', parts(2, 3)) + 1, { kind: 'targets-set', epoch: 1 }]]);
    for (const memberId of ['b', 'c']) scene.subscribes(memberId);
    scene.targets(2, ['a', parts(0)], ['b', parts(2, 3)], ['c', parts(1)]);
    expect(scene.broken()).toEqual([]);
  });

  it('sticky: a static member that comes back has what it had under its former id', () => {
    const comesBack = (...after: readonly (readonly [string, readonly string[]])[]) => {
      const scene = new GroupScene();
      for (const memberId of ['a', 'b']) scene.subscribes(memberId);
      scene.targets(1, ['a', parts(0, 1)], ['b', parts(2, 3)]);
      scene.leaves('a');
      scene.subscribes('a again');
      scene.target('a again', parts(0, 1));
      scene.subscribes('c');
      scene.targets(2, ...after);
      return scene.broken();
    };
    const b = ['b', parts(2)] as const;
    expect(comesBack(['a again', parts(0, 1)], b, ['c', parts(3)])).toEqual([]);
    expect(comesBack(['a again', parts(3)], b, ['c', parts(0, 1)])).toEqual(['sticky']);
  });

  it('member-epoch-monotonic: a generation does not fall while its group is there', () => {
    const scene = new GroupScene();
    scene.generation(2, 'range', share('a', parts(0)));
    scene.generation(1, 'range', share('a', parts(0)));
    expect(scene.broken()).toEqual(['member-epoch-monotonic']);
    const gone = new GroupScene();
    gone.generation(2, 'range', share('a', parts(0)));
    gone.generation(-1, 'range');
    gone.generation(1, 'range', share('a', parts(0)));
    expect(gone.broken()).toEqual([]);
  });
});

describe('how it ends', () => {
  it('close-returns: within its time, or not', () => {
    const closes = (afterMs: number | null): string[] => {
      const scene = new GroupScene();
      const { groups } = scene.history;
      const stay = scene.stay('m1');
      const withinUs = 10_000_000;
      const close = groups.invokeClose({ stay: stay.id, invokedUs: scene.nowUs, withinUs });
      scene.pass(afterMs ?? 20_000);
      if (afterMs !== null) groups.complete(close, 'ok', scene.nowUs);
      return scene.broken();
    };
    expect(closes(9_000)).toEqual([]);
    expect(closes(12_000)).toEqual(['close-returns']);
    expect(closes(null)).toEqual(['close-returns']);
  });

  it('group-converges: each partition has one owner, each member its place', () => {
    const scene = new GroupScene();
    const { groups } = scene.history;
    const beliefs = new Beliefs(groups);
    const obstacle = () => {
      beliefs.advance();
      const logs = scene.checks.groups;
      return obstacleToRest(groups, { beliefs, logs, partitionsOf: () => parts(0) })?.obstacle;
    };
    const stay = scene.stay('m1');
    expect(obstacle()).toBe('orders-0 is owned by nobody');
    scene.owns(stay, 'a');
    expect(obstacle()).toBe('it has 0 members, but 1 consumers are running');
    scene.generation(1, 'range', share('a', parts(0)));
    expect(obstacle()).toBeUndefined();
    scene.owns(scene.stay('m2'), 'b');
    expect(obstacle()).toBe('orders-0 is owned by m1 and m2');
  });
});
