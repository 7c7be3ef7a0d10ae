import { describe, expect, it } from 'vitest';
import { encodeSubscription } from '../../../src/kafka/client/group/consumer-protocol.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Demand, Statement } from '../../../src/kafka-suite/checks/requests.ts';
import { transactionStatements } from '../../../src/kafka-suite/checks/transactions/responses.ts';
import { GroupScene, parts, share } from './group-scenes.ts';
import { appended, checkCluster, leaderMark, ordersLog, propertiesOf, topicId } from './scenes.ts';

function brokenBy(play: (scene: GroupScene) => void): readonly string[] {
  const scene = new GroupScene();
  play(scene);
  return scene.broken();
}

describe('responds-after-replication', () => {
  it('a classic member is told its share when a record has it, in that generation', () => {
    const syncs = (memberId: string, generationId: number) =>
      brokenBy((scene) => {
        scene.generation(1, 'range', share('a', parts(0)));
        scene.answers('SyncGroup', { memberId, generationId });
      });
    expect(syncs('a', 1)).toEqual([]);
    expect(syncs('a', 2)).toEqual(['responds-after-replication']);
    expect(syncs('b', 1)).toEqual(['responds-after-replication']);
  });

  it('a member of KIP-848 is told no epoch beyond its record', () => {
    const hears = (memberEpoch: number) =>
      brokenBy((scene) => {
        scene.told({
          kind: 'member-assigned',
          memberId: 'a',
          epoch: 3,
          assigned: [],
          revoking: [],
        });
        scene.answers('ConsumerGroupHeartbeat', { memberId: 'a', memberEpoch: 2 }, { memberEpoch });
      });
    expect(hears(3)).toEqual([]);
    expect(hears(4)).toEqual(['responds-after-replication']);
  });

  it('a marker is acknowledged when the high watermark has passed it', () => {
    const acknowledgedAt = (highWatermark: number): string[] => {
      const broken: string[] = [];
      const { on, onResponse } = transactionStatements(new GroupScene().checks.logs, ({ name }) =>
        broken.push(name),
      )[0]!;
      const marker = { partition: 'orders-0', offset: 7, producerId: 1, producerEpoch: 2 };
      on!['marker-appended']!({ observation: marker } as never);
      on!['high-watermark']!({ observation: { partition: 'orders-0', highWatermark } } as never);
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }];
      const both = { markers: [{ ...marker, topics }] };
      const said: Statement = { atUs: 0, node: 1, request: both, answer: both };
      onResponse!.WriteTxnMarkers!(said as never);
      return broken;
    };
    expect(acknowledgedAt(8)).toEqual([]);
    expect(acknowledgedAt(7)).toEqual(['responds-after-replication']);
  });
});

describe('a rebalance', () => {
  it('assigned-as-joined: a static member is replaced after the leader has assigned, not before', () => {
    const stores = (...members: string[]) =>
      brokenBy((scene) => {
        scene.answers('JoinGroup', {}, { generationId: 1, members: [{ memberId: 'a' }] });
        for (const member of members) scene.generation(1, 'range', share(member, parts(0)));
      });
    expect(stores('a', 'a-again')).toEqual([]);
    expect(stores('a-again')).toEqual(['assigned-as-joined']);
  });

  it('assigned-as-joined: a group may be made anew before its first record is replicated', () => {
    const broken = brokenBy((scene) => {
      for (const memberId of ['a', 'b'])
        scene.answers('JoinGroup', {}, { generationId: 1, members: [{ memberId }] });
      scene.generation(1, 'range', share('a', parts(0)));
    });
    expect(broken).toEqual([]);
  });

  it('owned-partitions-match-generation: a member owns as of the generation whose share it was told', () => {
    const claims = (generation: number) =>
      brokenBy((scene) => {
        scene.generation(1, 'range', share('a', parts(0)));
        scene.answers('SyncGroup', { memberId: 'a', generationId: 1 });
        const ownedPartitions = [{ topic: 'orders', partitions: [0] }];
        const owns = {
          topics: ['orders'],
          userData: null,
          rack: null,
          ownedPartitions,
          generation,
        };
        const protocols = [{ metadata: encodeSubscription(owns) }];
        const request = { groupId: 'billing', memberId: 'a', protocolType: 'consumer', protocols };
        scene.checks.onRequest.get('JoinGroup')!({ atUs: 9, machine: 'm1', request } as Demand);
      });
    expect(claims(1)).toEqual([]);
    expect(claims(2)).toEqual(['owned-partitions-match-generation']);
  });

  it('legal-assignment: what a cooperative member still has goes to nobody else', () => {
    const gives = (gets: string[]) =>
      brokenBy((scene) => {
        const owner = share('a', parts(0), { owned: parts(0, 1), ownedSince: 1 });
        scene.generation(2, 'cooperative-sticky', owner, share('b', gets));
      });
    expect(gives([])).toEqual([]);
    expect(gives(parts(1))).toEqual(['legal-assignment']);
  });

  it("subscriptions-differ excuses only kafkajs's assignor, and no partition with two owners", () => {
    const gives = (assignor, gets) =>
      brokenBy((scene) =>
        scene.generation(
          2,
          assignor,
          share('a', parts(0)),
          share('b', gets, { topics: ['other'] }),
        ),
      );
    expect(gives('RoundRobinAssigner', parts(1))).toEqual([]);
    expect(gives('range', parts(1))).toContain('legal-assignment');
    expect(gives('RoundRobinAssigner', parts(0))).toContain('legal-assignment');
  });

  it('stale-requests-fenced: who joins with epoch 0 is not fenced', () => {
    const refusal = { errorCode: errorCode.fencedMemberEpoch };
    const fences = (memberEpoch: number) =>
      brokenBy((scene) =>
        scene.answers('ConsumerGroupHeartbeat', { memberId: 'a', memberEpoch }, refusal),
      );
    expect(fences(2)).toEqual([]);
    expect(fences(0)).toEqual(['stale-requests-fenced']);
  });
});

describe('an offset of a transaction', () => {
  const meanwhile = (play: (scene: GroupScene) => void, commits = true) =>
    brokenBy((scene) => {
      scene.offset(3);
      const stagedAt = scene.told({ kind: 'offset-staged', partition: 'orders-0' });
      play(scene);
      const ended = { ...scene.offsetTold(5), stagedAt };
      if (commits) scene.told(ended);
    });
  const asked = (requireStable: boolean, code: number) => (scene: GroupScene) => {
    const partitions = [{ partitionIndex: 0, committedOffset: 3, errorCode: code }];
    scene.answers('OffsetFetch', { requireStable }, { topics: [{ name: 'orders', partitions }] });
  };

  it('stable-offsets: keeps who asks for stable ones waiting', () => {
    expect(meanwhile(asked(true, errorCode.unstableOffsetCommit))).toEqual([]);
    expect(meanwhile(asked(false, errorCode.none))).toEqual([]);
    expect(meanwhile(asked(true, errorCode.none), false)).toEqual([]);
    expect(meanwhile(asked(true, errorCode.none))).toEqual(['stable-offsets']);
  });

  it('committed-offset-durable: does not replace one that was committed after it', () => {
    expect(meanwhile((scene) => scene.offset(9))).toEqual([
      'committed-offset-durable',
      'transaction-offsets-take-effect',
    ]);
  });
});

describe('the steps of a transactional id', () => {
  const state = (status: string, others: object = {}): Observation => ({
    kind: 'transaction',
    node: 1,
    coordinator: '__transaction_state-0',
    leaderEpoch: 1,
    transactionalId: 'p1',
    status,
    producerId: 8,
    producerEpoch: 2,
    partitions: status.startsWith('Complete') ? [] : ['orders-0'],
    ...others,
  });
  const marker = { node: 1, ...ordersLog, offset: 0, producerId: 8, producerEpoch: 2 };
  const marked: Observation[] = [
    appended(1, 0, 0),
    { kind: 'marker-appended', ...marker },
    leaderMark(1, 0, 1, [1]),
  ];
  // These scenes have no requests.
  const broken = (...all: Observation[]) =>
    propertiesOf(checkCluster(all)).filter((name) => name !== 'transaction-change-has-cause');
  const [open, prepared] = [state('Ongoing'), state('PrepareCommit')];

  it('follow each other, and the last one the markers', () => {
    expect(broken(open, prepared, ...marked, state('CompleteCommit'), open)).toEqual([]);
  });

  it.each([
    ['a commit becomes an abort', state('PrepareAbort')],
    ['the next coordinator finds it open', state('Ongoing', { leaderEpoch: 2 })],
    ['a partition is lost', state('PrepareCommit', { partitions: [] })],
    ['the epoch falls', state('PrepareCommit', { producerEpoch: 1 })],
    ['it expires before its markers', state('Dead', { producerId: -1 })],
  ])('legal-transaction-transitions: %s', (_, next) => {
    expect(broken(open, prepared, next)).toEqual(['legal-transaction-transitions']);
  });

  it('end where it expires, once its transaction is complete', () => {
    const dead = state('Dead', { producerId: -1 });
    expect(broken(prepared, ...marked, state('CompleteCommit'), dead, open)).toEqual([]);
  });

  it('what a deposed coordinator tells late is over', () => {
    expect(broken(prepared, state('Ongoing', { leaderEpoch: 0 }))).toEqual([]);
  });

  it('completes-after-markers: the marker is missing, or not replicated, and the topic is there', () => {
    const complete = state('CompleteCommit');
    expect(broken(prepared, complete)).toEqual(['completes-after-markers']);
    expect(broken(prepared, ...marked.slice(0, 2), complete)).toEqual(['completes-after-markers']);
    const gone = { node: 1, offset: 9, topic: 'orders', topicId, deleted: true };
    expect(broken(prepared, { kind: 'topic-committed', ...gone }, complete)).toEqual([]);
  });
});

describe('the records of a group', () => {
  const log = { topicId, partition: '__consumer_offsets-0' };
  const where = { node: 1, coordinator: log.partition, leaderEpoch: 0 };
  const assigned = (others: object = {}): Observation => ({
    kind: 'member-assigned',
    ...where,
    at: 0,
    group: 'billing',
    found: false,
    memberId: 'a',
    epoch: 3,
    assigned: [],
    revoking: ['orders-0'],
    ...others,
  });
  /** Of two records the first is replicated. */
  const broken = (...told: Observation[]): string[] => {
    const written = [appended(1, 0, 0), appended(1, 1, 0), leaderMark(1, 0, 1, [1])];
    return propertiesOf(checkCluster([...written.map((one) => ({ ...one, ...log })), ...told]));
  };

  it('responds-after-replication: a coordinator goes by one that is not replicated, or has loaded it', () => {
    const loaded = (end: number): Observation => ({
      kind: 'groups-loaded',
      ...where,
      end,
      groups: 0,
    });
    expect(broken(assigned(), loaded(1))).toEqual([]);
    expect(broken(assigned({ at: 1 }))).toEqual(['responds-after-replication']);
    expect(broken(loaded(2))).toEqual(['responds-after-replication']);
  });

  it('loaded-as-written: what a member has yet to give up was not stored', () => {
    expect(broken(assigned(), assigned({ found: true }))).toEqual([]);
    expect(broken(assigned(), assigned({ found: true, revoking: [] }))).toEqual([
      'loaded-as-written',
    ]);
  });
});
