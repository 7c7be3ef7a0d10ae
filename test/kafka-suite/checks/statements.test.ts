import { describe, expect, it } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { metadataTopicId } from '../../../src/kafka/raft/wire.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import type { Demand, Statement } from '../../../src/kafka-suite/checks/requests.ts';
import { metadataPartition } from '../../../src/kafka-suite/model/partition-logs.ts';
import type { KeptElection } from '../../../src/kafka-suite/model/stored/election.ts';
import { noStorage } from '../../../src/kafka-suite/model/stored/storage.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  committed,
  guarantees,
  leaderMark,
  leads,
  ordersLog,
  propertiesOf,
  topicId,
} from './scenes.ts';

interface Told {
  readonly api: string;
  readonly node: number;
  readonly atMs?: number;
  readonly request: unknown;
  readonly answer: unknown;
}

interface Asks {
  readonly asks: string;
  readonly atMs: number;
  readonly request: unknown;
}

type Step =
  | Asks
  | Observation
  | (Observation & { readonly atMs: number })
  | Told
  | { readonly replaced: number };

function checked(steps: readonly Step[], kept?: KeptElection | null): string[] {
  const storage = { ...noStorage, electionOf: () => kept };
  const checks = new Check([1, 2, 3], guarantees(), {
    storage,
    timeouts: { quorumFetchMs: 500, replicaLagMs: () => 1_000, brokerSessionMs: () => 1_000 },
  });
  for (const step of steps) {
    if ('kind' in step) checks.observe(step, ('atMs' in step ? step.atMs : 0) * 1_000);
    else if ('replaced' in step) checks.diskReplaced(step.replaced);
    else if ('asks' in step) {
      const { asks, atMs, request } = step;
      checks.onRequest.get(asks)?.({ atUs: atMs * 1_000, machine: 'b', request } as Demand);
    } else {
      const { api, node, atMs = 0, request, answer } = step;
      checks.onResponse.get(api)?.({ atUs: atMs * 1_000, node, request, answer } as Statement);
    }
  }
  return propertiesOf(checks.soFar());
}

describe('what brokers answer about partitions', () => {
  const led = [leads(1, 4, 0), appended(1, 0, 4), appended(1, 1, 4), leaderMark(1, 4, 1, [1])];
  const fetch = (currentLeaderEpoch: number, highWatermark: number, errorCode = 0): Told => ({
    api: 'Fetch',
    node: 1,
    request: {
      replicaId: -1,
      replicaState: { replicaId: 2 },
      topics: [{ topicId, partitions: [{ partition: 0, currentLeaderEpoch }] }],
    },
    answer: {
      responses: [
        { topicId, partitions: [{ partitionIndex: 0, errorCode, highWatermark, records: null }] },
      ],
    },
  });
  const produce = (baseOffset: number, acks = -1): Told => ({
    api: 'Produce',
    node: 1,
    request: { acks },
    answer: {
      responses: [{ name: 'orders', partitionResponses: [{ index: 0, errorCode: 0, baseOffset }] }],
    },
  });
  const lists = (offset: number, timestamp = -1, isolationLevel = 0): Told => ({
    api: 'ListOffsets',
    node: 1,
    request: {
      replicaId: -1,
      isolationLevel,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp }] }],
    },
    answer: {
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, errorCode: 0, offset }] }],
    },
  });

  it('responds-in-current-epoch: a fetch of another epoch is answered, not refused', () => {
    expect(checked([...led, fetch(3, 1)])).toEqual(['responds-in-current-epoch']);
    expect(checked([...led, fetch(3, 1, 74), fetch(4, 1), fetch(-1, 1)])).toEqual([]);
  });

  it('reads-stop-at-high-watermark: a high watermark is told that was never reached', () => {
    expect(checked([...led, fetch(4, 2)])).toEqual(['reads-stop-at-high-watermark']);
  });

  it('list-offsets-within-committed: an offset beyond it, or an end before that of the last leader', () => {
    const again = [...led, leads(1, 5, 2)];
    expect(checked([...again, lists(1), lists(0, -2), lists(0, -1, 1)])).toEqual([]);
    expect(checked([...again, lists(2)])).toEqual(['list-offsets-within-committed']);
    expect(checked([...again, lists(0)])).toEqual(['list-offsets-within-committed']);
  });

  it('list-offsets-within-committed: a last stable offset at a stale high watermark', () => {
    const stale = { ...lists(0, -1, 1), node: 2 };
    expect(checked([...led, appended(2, 0, 4), leads(2, 5, 1), stale])).toEqual([
      'list-offsets-within-committed',
    ]);
  });

  describe('reads-stop-at-lso', () => {
    const of = (offset: number, inTransaction: 'records' | 'abort') =>
      ({ ...appended(1, offset, 4), producerId: 7, inTransaction }) as Observation;
    const open = [...led, of(2, 'records'), of(3, 'records'), leaderMark(1, 4, 4, [1])];
    const tells = (isolationLevel: number, says: object): Told => ({
      api: 'Fetch',
      node: 1,
      request: { replicaId: -1, replicaState: { replicaId: -1 }, isolationLevel, topics: [] },
      answer: {
        responses: [
          { topicId, partitions: [{ partitionIndex: 0, errorCode: 0, highWatermark: 4, ...says }] },
        ],
      },
    });
    const gives = (baseOffset: number) => ({
      records: buildBatch({
        baseOffset,
        records: [{ timestamp: 0, key: null, value: null, headers: [] }],
      }),
    });

    it.each([
      [
        'a last stable offset',
        tells(0, { lastStableOffset: 2 }),
        tells(0, { lastStableOffset: 3 }),
      ],
      ['a listed offset', lists(2, -1, 1), lists(3, -1, 1)],
      ['records', tells(1, gives(1)), tells(1, gives(2))],
    ])('%s may go beyond where a transaction begins once it has its marker', (_, upTo, beyond) => {
      const marked = [...open, of(4, 'abort')];
      expect(checked([...open, upTo])).toEqual([]);
      expect(checked([...open, beyond])).toEqual(['reads-stop-at-lso']);
      expect(checked([...marked, beyond])).toEqual([]);
    });

    it('does not take the marker of one transaction for that of the next', () => {
      const next = [...open, of(4, 'abort'), of(5, 'records'), leaderMark(1, 4, 6, [1])];
      expect(checked([...next, lists(5, -1, 1)])).toEqual([]);
      expect(checked([...next, lists(6, -1, 1)])).toEqual(['reads-stop-at-lso']);
    });

    it('holds up nobody who reads all records', () => {
      expect(checked([...open, lists(4), tells(0, gives(3))])).toEqual([]);
    });

    it('passes over a transaction whose beginning is deleted', () => {
      const deleted = {
        kind: 'log-start-moved',
        node: 1,
        ...ordersLog,
        start: 3,
        nowMs: 0,
      } as const;
      expect(checked([...open, deleted, lists(4, -1, 1)])).not.toContain('reads-stop-at-lso');
    });
  });

  it('high-watermark-moves: it stands still though every member of the ISR has the records', () => {
    const settings: Observation = {
      kind: 'settings-used',
      node: 1,
      ...ordersLog,
      by: 'partition',
      settings: defaultTopicSettings,
    };
    const isr: Observation = {
      kind: 'isr-changed',
      node: 1,
      ...ordersLog,
      leaderEpoch: 4,
      partitionEpoch: 9,
      committedIsr: [1, 2],
      maximalIsr: [1, 2],
    };
    /** Node 2 says what it has, and hears that the high watermark is 1. */
    const told = (fetchOffset: number, atMs: number): Told => ({
      ...fetch(4, 1),
      atMs,
      request: {
        replicaId: -1,
        replicaState: { replicaId: 2 },
        topics: [{ topicId, partitions: [{ partition: 0, currentLeaderEpoch: 4, fetchOffset }] }],
      },
    });
    const scene = [settings, ...led, isr];
    expect(checked([...scene, told(2, 0), told(2, 500)])).toEqual(['high-watermark-moves']);
    expect(checked([...scene, told(1, 0), told(1, 500)])).toEqual([]);
    // It moved in the meantime, or had no time to.
    expect(checked([...scene, told(2, 0), told(1, 200), told(2, 210)])).toEqual([]);
    // Another follower has asked and ended before it was answered: it might have joined the ISR.
    const { request } = told(1, 0) as { request: object };
    const asks = {
      asks: 'Fetch',
      atMs: 0,
      request: { ...request, replicaState: { replicaId: 3 } },
    };
    expect(checked([...scene, asks, told(2, 0), told(2, 500)])).toEqual([]);
    const goesOn = [0, 900, 1_800, 2_100, 2_500].map((atMs) => told(2, atMs));
    expect(checked([...scene, asks, ...goesOn])).toEqual(['high-watermark-moves']);
    // Held up, it has found the request of the other only now.
    expect(checked([...scene, asks, told(2, 2_100), told(2, 2_500)])).toEqual([]);
  });

  it('acked-when-committed: acks=all is answered before the high watermark has passed', () => {
    expect(checked([...led, produce(1)])).toEqual(['acked-when-committed']);
    expect(checked([...led, produce(0), produce(1, 1)])).toEqual([]);
  });
});

describe('what is heard of a process that another has replaced', () => {
  const registered = (offset: number, life: string): Observation => ({
    kind: 'broker-committed',
    node: 1,
    offset,
    broker: 3,
    brokerEpoch: offset,
    incarnationId: life,
    fenced: false,
    inControlledShutdown: false,
  });
  const lives = [registered(5, 'first'), registered(9, 'second')];

  it('stale-broker-epoch-accepted: its fetch is answered', () => {
    const fetch = (replicaEpoch: number, atMs: number, errorCode = 0): Told => ({
      api: 'Fetch',
      node: 1,
      atMs,
      request: { replicaId: -1, replicaState: { replicaId: 3, replicaEpoch }, topics: [] },
      answer: { responses: [{ topicId, partitions: [{ partitionIndex: 0, errorCode }] }] },
    });
    expect(checked([...lives, fetch(5, 500)])).toEqual(['stale-broker-epoch-accepted']);
    expect(checked([...lives, fetch(9, 500), fetch(5, 500, 77), fetch(5, 0)])).toEqual([]);
  });

  it('stale-broker-epoch-accepted: a broker joins an ISR with a stale or missing epoch', () => {
    const state = { leader: 1, leaderEpoch: 1 };
    const altered = (brokerEpoch: number): string[] =>
      checked([
        ...lives,
        committed(10, { ...state, partitionEpoch: 1, isr: [1, 2] }),
        committed(11, { ...state, partitionEpoch: 2, isr: [1, 2, 3] }),
        {
          api: 'AlterPartition',
          node: 2,
          request: {
            topics: [{ partitions: [{ newIsrWithEpochs: [{ brokerId: 3, brokerEpoch }] }] }],
          },
          answer: {
            topics: [
              { topicId, partitions: [{ partitionIndex: 0, errorCode: 0, partitionEpoch: 2 }] },
            ],
          },
        },
      ]);
    expect(altered(5)).toEqual(['stale-broker-epoch-accepted']);
    expect(altered(-1)).toEqual(['stale-broker-epoch-accepted']);
    expect(altered(9)).toEqual([]);
  });
});

describe('what controllers answer about elections', () => {
  const vote = (preVote: boolean, node = 1): Told => ({
    api: 'Vote',
    node,
    request: { topics: [{ partitions: [{ replicaId: 2, replicaEpoch: 7, preVote }] }] },
    answer: { topics: [{ partitions: [{ voteGranted: true }] }] },
  });
  const becomes = (role: 'prospective' | 'candidate' | 'leader', node = 2): Observation => ({
    kind: 'quorum-state',
    node,
    epoch: 7,
    role,
    leader: -1,
    votedFor: -1,
  });

  it('vote-is-kept: a vote is told that a power loss would take back', () => {
    for (const kept of [null, { epoch: 7, votedFor: -1 }, { epoch: 6, votedFor: 2 }])
      expect(checked([vote(false)], kept)).toEqual(['vote-is-kept']);
    expect(checked([vote(false)], { epoch: 7, votedFor: 2 })).toEqual([]);
    expect(checked([vote(false)], { epoch: 8, votedFor: -1 })).toEqual([]);
  });

  it('pre-vote-before-election: a candidate has not asked, or no majority was for it', () => {
    expect(checked([becomes('candidate')])).toEqual(['pre-vote-before-election']);
    expect(checked([becomes('prospective'), vote(true), becomes('candidate')])).toEqual([]);
    // What was said before it last asked does not count.
    expect(checked([vote(true), becomes('prospective'), becomes('candidate')])).toEqual([
      'pre-vote-before-election',
    ]);
  });

  it('votes-for-complete-logs: it is for one whose log ends before its own', () => {
    const log = { topicId: zeroUuid, partition: metadataPartition, crc: 0 };
    const own = [0, 1].map(
      (offset): Observation => ({
        kind: 'batch-appended',
        node: 1,
        ...log,
        baseOffset: offset,
        lastOffset: offset,
        leaderEpoch: 3,
      }),
    );
    const asked = (lastOffsetEpoch: number, lastOffset: number): Told => ({
      ...vote(true),
      request: {
        topics: [{ partitions: [{ replicaId: 2, preVote: true, lastOffsetEpoch, lastOffset }] }],
      },
    });
    expect(checked([...own, asked(3, 1)])).toEqual(['votes-for-complete-logs']);
    expect(checked([...own, asked(2, 9)])).toEqual(['votes-for-complete-logs']);
    expect(checked([...own, asked(3, 2), asked(4, 0)])).toEqual([]);
  });

  it('healthy-controller-stays: one stands though the others hear from the controller', () => {
    const hears = (atMs: number): Told => ({
      api: 'Fetch',
      node: 3,
      atMs,
      request: { replicaState: { replicaId: 1 }, topics: [] },
      answer: { responses: [{ topicId: metadataTopicId, partitions: [{ errorCode: 0 }] }] },
    });
    const stands = { ...becomes('candidate'), atMs: 2_000 };
    const steps = (heardMs: number, askedMs = 2_000) => [
      becomes('leader', 3),
      hears(100),
      hears(heardMs),
      becomes('prospective'),
      { ...vote(true), atMs: askedMs },
      stands,
    ];
    expect(checked(steps(1_900))).toEqual(['healthy-controller-stays']);
    expect(checked(steps(1_000))).toEqual([]);
    // Its vote for itself took long to store: nobody led when the others were asked.
    expect(checked(steps(1_900, 50))).toEqual([]);
  });

  it('only-voters-vote: a voter votes on, or stands, though its disk was replaced', () => {
    const replaced = { replaced: 2 };
    expect(checked([replaced, vote(true, 1), vote(false, 2)])).toEqual(['only-voters-vote']);
    expect(checked([replaced, becomes('leader')])).toEqual(['only-voters-vote']);
    expect(checked([replaced, becomes('leader', 3), vote(false, 1)])).toEqual([]);
  });

  it('leads-with-majority: a controller answers long after it has heard a majority', () => {
    const heartbeat = (atMs: number): Told => ({
      api: 'BrokerHeartbeat',
      node: 2,
      atMs,
      request: {},
      answer: { errorCode: 0 },
    });
    const fetched = (atMs: number): Told => ({
      api: 'Fetch',
      node: 2,
      atMs,
      request: { replicaState: { replicaId: 1 }, topics: [] },
      answer: { responses: [{ topicId: metadataTopicId, partitions: [{ errorCode: 0 }] }] },
    });
    const lead = becomes('leader');
    const goesOn = [2_500, 3_000, 3_500, 4_000].map(heartbeat);
    expect(checked([lead, ...goesOn])).toEqual(['leads-with-majority']);
    expect(checked([lead, fetched(2_000), heartbeat(2_500), heartbeat(3_000)])).toEqual([]);
    // It was held up, and steps down before it answers again.
    expect(checked([lead, heartbeat(2_500)])).toEqual([]);
    const appends = goesOn.map(({ atMs }, offset) => ({ ...appended(2, offset, 4), atMs: atMs! }));
    expect(checked([lead, ...appends])).toEqual([]);
    const ofMetadata = { topicId: zeroUuid, partition: '__cluster_metadata-0' };
    const decides = appends.map((one) => ({ ...one, ...ofMetadata }));
    expect(checked([lead, ...decides])).toEqual(['leads-with-majority']);
    const observer = { replicaState: { replicaId: 7 }, topics: [] };
    const serves = goesOn.map(({ atMs }) => ({ ...fetched(atMs!), request: observer }));
    expect(checked([lead, ...serves])).toEqual(['leads-with-majority']);
    // Cut off from everybody, it can only go on telling the voters that it leads.
    const request = { topics: [{ partitions: [{ leaderId: 2, leaderEpoch: 7 }] }] };
    const claims = goesOn.map(({ atMs }) => ({ asks: 'BeginQuorumEpoch', atMs: atMs!, request }));
    expect(checked([lead, ...claims])).toEqual(['leads-with-majority']);
  });
});

it('producer-ids-differ: only a transactional id is given its producer id again', () => {
  const gives = (producerId: number, transactionalId: string | null = null): Told => ({
    api: 'InitProducerId',
    node: 1,
    request: { transactionalId },
    answer: { errorCode: 0, producerId },
  });
  expect(checked([gives(1), gives(2, 'a'), gives(2, 'a')])).toEqual([]);
  expect(checked([gives(1), gives(1)])).toEqual(['producer-ids-differ']);
  expect(checked([gives(1, 'a'), gives(1, 'b')])).toEqual(['producer-ids-differ']);
});

describe('what producers ask of brokers', () => {
  /** Of one record each: epoch and sequence. */
  const sent = (...batches: readonly (readonly [epoch: number, sequence: number])[]): string[] => {
    const checks = new Check([1], guarantees());
    for (const [producerEpoch, baseSequence] of batches) {
      const producer = { producerId: 7, producerEpoch, baseSequence };
      const records = buildBatch({
        records: [{ timestamp: 1, key: null, value: null, headers: [] }],
        ...producer,
      });
      const request = { topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }] };
      checks.onRequest.get('Produce')!({ atUs: 0, machine: 'p1', request } as unknown as Demand);
    }
    return propertiesOf(checks.soFar());
  };

  it('sequence-numbers-in-order: a number is left out, or a new epoch goes on with the old numbers', () => {
    expect(sent([0, 0], [0, 1], [0, 1], [0, 2], [1, 0], [1, 1])).toEqual([]);
    expect(sent([0, 0], [0, 2])).toEqual(['sequence-numbers-in-order']);
    expect(sent([0, 0], [0, 1], [1, 2])).toEqual(['sequence-numbers-in-order']);
  });
});
