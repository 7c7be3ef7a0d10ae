import { describe, expect, it } from 'vitest';
import { encodeSubscription } from '../../../src/kafka/client/group/consumer-protocol.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import type { Demand, Statement } from '../../../src/trial/checkers/statements/contract.ts';
import { transactionStatements } from '../../../src/trial/checkers/statements/of-transactions.ts';
import { GroupScene, parts, share } from './group-scenes.ts';

function brokenBy(play: (scene: GroupScene) => void): readonly string[] {
  const scene = new GroupScene();
  play(scene);
  return scene.broken();
}

describe('answers-what-is-kept', () => {
  it('a classic member is told its share when a record has it, in that generation', () => {
    const syncs = (memberId: string, generationId: number) =>
      brokenBy((scene) => {
        scene.generation(1, 'range', share('a', parts(0)));
        scene.answers('SyncGroup', { memberId, generationId });
      });
    expect(syncs('a', 1)).toEqual([]);
    expect(syncs('a', 2)).toEqual(['answers-what-is-kept']);
    expect(syncs('b', 1)).toEqual(['answers-what-is-kept']);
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
    expect(hears(4)).toEqual(['answers-what-is-kept']);
  });

  it('a marker is acknowledged when the high watermark has passed it', () => {
    const acknowledgedAt = (highWatermark: number): string[] => {
      const broken: string[] = [];
      const { on, statements } = transactionStatements(({ name }) => broken.push(name))[0]!;
      const marker = { partition: 'orders-0', offset: 7, producerId: 1, producerEpoch: 2 };
      on!['marker-appended']!({ observation: marker } as never);
      on!['high-watermark']!({ observation: { partition: 'orders-0', highWatermark } } as never);
      const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0 }] }];
      const both = { markers: [{ ...marker, topics }] };
      const said: Statement = { atUs: 0, node: 1, request: both, answer: both };
      statements!.WriteTxnMarkers!(said as never);
      return broken;
    };
    expect(acknowledgedAt(8)).toEqual([]);
    expect(acknowledgedAt(7)).toEqual(['answers-what-is-kept']);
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

  it('claims-what-it-got: a member owns as of the generation whose share it was told', () => {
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
        scene.judge.demands.get('JoinGroup')!({ atUs: 9, machine: 'm1', request } as Demand);
      });
    expect(claims(1)).toEqual([]);
    expect(claims(2)).toEqual(['claims-what-it-got']);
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

  it('fences-the-stale: who joins with epoch 0 is not fenced', () => {
    const refusal = { errorCode: errorCode.fencedMemberEpoch };
    const fences = (memberEpoch: number) =>
      brokenBy((scene) =>
        scene.answers('ConsumerGroupHeartbeat', { memberId: 'a', memberEpoch }, refusal),
      );
    expect(fences(2)).toEqual([]);
    expect(fences(0)).toEqual(['fences-the-stale']);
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
    expect(meanwhile((scene) => scene.offset(9))).toEqual(['committed-offset-durable']);
  });
});
