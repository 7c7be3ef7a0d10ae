/**
 * A small cluster at rest, whose brokers answer as the test wants it: what is so passes, and each
 * thing that is told otherwise is noticed.
 */
import { describe, expect, it, vi } from 'vitest';
import { zeroUuid } from '../../../src/base/ids.ts';
import { defaultTopicSettings } from '../../../src/kafka/config.ts';
import { smallSegments, topicConfigs } from '../../../src/kafka/metadata/topic-configs.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { whatIsAborted } from '../../../src/kafka-suite/checks/admin/questions/aborts.ts';
import { whichChangesAreRefused } from '../../../src/kafka-suite/checks/admin/questions/changes-refused.ts';
import {
  howTheQuorumStands,
  whichBrokers,
} from '../../../src/kafka-suite/checks/admin/questions/cluster.ts';
import {
  whatGroupsCommitted,
  whoHasVanished,
  whoIsInGroups,
} from '../../../src/kafka-suite/checks/admin/questions/groups.ts';
import {
  howLargeLogsAre,
  whereLogsEnd,
  whoWrites,
} from '../../../src/kafka-suite/checks/admin/questions/logs.ts';
import { whatLeadersFind } from '../../../src/kafka-suite/checks/admin/questions/look-ups.ts';
import type {
  Asker,
  Question,
  Truth,
} from '../../../src/kafka-suite/checks/admin/questions/question.ts';
import {
  whichReadsAreRefused,
  whichWritesAreRefused,
  whoMayNotActForGroups,
} from '../../../src/kafka-suite/checks/admin/questions/requests-refused.ts';
import { whatSessionsRead } from '../../../src/kafka-suite/checks/admin/questions/sessions.ts';
import { whichSettingsHold } from '../../../src/kafka-suite/checks/admin/questions/settings.ts';
import { whichSettingsAreTaken } from '../../../src/kafka-suite/checks/admin/questions/settings-checked.ts';
import {
  whichTopicsAreUnknown,
  whoLeads,
  whoLeadsForOlderClients,
  whoMayLead,
} from '../../../src/kafka-suite/checks/admin/questions/topics.ts';
import {
  howTransactionsEnded,
  whoGivesProducerIds,
  whoMayNotActForProducers,
} from '../../../src/kafka-suite/checks/admin/questions/transactions.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { ClusterView } from '../../../src/kafka-suite/model/cluster-view.ts';
import { GroupLogs } from '../../../src/kafka-suite/model/groups/group-logs.ts';
import { Incarnations } from '../../../src/kafka-suite/model/incarnations.ts';
import { Membership } from '../../../src/kafka-suite/model/membership.ts';
import { MetadataCopies } from '../../../src/kafka-suite/model/metadata-copies.ts';
import { ClusterLogs } from '../../../src/kafka-suite/model/partition-logs.ts';
import { clusterOf } from '../../../src/trial/scenario/machines.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { topicId } from '../checks/scenes.ts';

const cluster = clusterOf(
  scenario({
    name: 'at-rest',
    description: 'One broker.',
    cluster: { brokers: 1 },
    topics: [{ name: 'orders', partitions: 1, replicationFactor: 1 }],
  }),
);

const committed = (partition: string): Observation => ({
  kind: 'partition-committed',
  node: 1,
  offset: 7,
  topicId: partition.startsWith('_') ? zeroUuid : topicId,
  partition,
  replicas: [1],
  adding: [],
  removing: [],
  isr: [1],
  elr: [],
  leader: 1,
  leaderEpoch: 3,
  partitionEpoch: 5,
  election: 'none',
});

const seen: readonly Observation[] = [
  { kind: 'quorum-state', node: 1, epoch: 2, role: 'leader', leader: 1, votedFor: 1 },
  committed('orders-0'),
  committed('__consumer_offsets-0'),
  { kind: 'metadata-applied', node: 1, offset: 7 },
  { kind: 'metadata-image', node: 1, describe: () => [] },
  {
    kind: 'settings-used',
    node: 1,
    topicId,
    partition: 'orders-0',
    by: 'partition',
    settings: defaultTopicSettings,
  },
  {
    kind: 'transaction',
    node: 1,
    coordinator: '__consumer_offsets-0',
    leaderEpoch: 3,
    transactionalId: 'p1',
    status: 'CompleteCommit',
    producerId: 8,
    producerEpoch: 4,
    partitions: [],
  },
  {
    kind: 'group-generation',
    node: 1,
    coordinator: '__consumer_offsets-0',
    leaderEpoch: 3,
    at: 0,
    group: 'readers',
    found: false,
    generation: 1,
    members: ['m'],
    protocol: 'range',
    shares: null,
  },
  {
    kind: 'offset-committed',
    node: 1,
    coordinator: '__consumer_offsets-0',
    leaderEpoch: 3,
    at: 1,
    group: 'readers',
    found: false,
    partition: 'orders-0',
    offset: 2,
    memberId: 'm',
    generation: 1,
    removal: null,
  },
];

/** `orders-0` has two records of producer 8, and one member of `readers` owns it. */
function truth(): Truth {
  const view = new ClusterView();
  const copies = new MetadataCopies();
  const groups = new GroupLogs();
  const history = new History();
  const logs = new ClusterLogs(new Incarnations());
  for (const [id, observation] of seen.entries()) {
    view.observe(observation);
    copies.on[observation.kind]?.({ id, atUs: id, boot: 1, observation } as never);
    const handle = groups.on[observation.kind] as ((shown: object) => void) | undefined;
    handle?.({ id, atUs: id, boot: 1, observation });
  }
  const batch = { baseOffset: 0, lastOffset: 1, leaderEpoch: 3, crc: 9 };
  logs.partition('orders-0', topicId).replica(1).append(batch);
  const stay = history.groups.begin(
    {
      group: 'readers',
      by: 'm1',
      protocol: 'classic',
      assignors: ['range'],
      instanceId: null,
      commitsItself: false,
      sessionTimeoutUs: 1,
      maxPollIntervalUs: 1,
      createdUs: 0,
    },
    { atUs: 0, topics: ['orders'], pattern: null },
  );
  const signature = { memberId: 'm', epoch: 1 };
  const partitions = ['orders-0'];
  history.groups.owns({ stay: stay.id, does: 'assigned', atUs: 1, signature, partitions });
  const membership = new Membership();
  return { cluster, membership, copies, view, groups, history, logs, nowUs: () => 5000 };
}

/** What the broker answers, by API and by what the group admin is asked. */
type Answers = Readonly<Record<string, unknown>>;

function askerWith(answers: Answers): Asker {
  const answer = (name: string, body: unknown): unknown => {
    const given = answers[name];
    return typeof given === 'function' ? given(body) : given;
  };
  return {
    brokers: [1],
    groupAdmin: {
      listGroups: async () => answers.listed,
      describeGroups: async () => answers.described,
      listConsumerGroupOffsets: async () => answers.offsets,
    } as unknown as Asker['groupAdmin'],
    ask: async (_broker, api, body) => answer(api.name, body) as never,
  };
}

const wrong = async (question: Question, answers: Answers): Promise<string[]> =>
  (await question(askerWith(answers), truth())).map(({ what, restless }) =>
    restless === undefined ? what : `${what}, restless`,
  );

const state = {
  partitionIndex: 0,
  leaderId: 1,
  leaderEpoch: 3,
  replicaNodes: [1],
  isrNodes: [1],
  offlineReplicas: [],
  eligibleLeaderReplicas: [],
};
const topics = (of: object, fields = state) => [
  { name: 'orders', partitions: [{ ...fields, ...of }] },
  { name: '__consumer_offsets', partitions: [fields] },
];

describe('of the cluster', () => {
  const broker = { brokerId: 1, host: 'b1', port: 9092, rack: null };
  const told = { clusterId: 'b3JkZWFsLXRyaWFsLTAwMQ', controllerId: 1, brokers: [broker] };

  it('brokers, where they are reached, and one of them as the controller', async () => {
    expect(await wrong(whichBrokers, { DescribeCluster: told })).toEqual([]);
    const elsewhere = { ...told, brokers: [{ ...broker, port: 1 }] };
    expect(await wrong(whichBrokers, { DescribeCluster: elsewhere })).toEqual(['broker 1']);
    const strange = { ...told, controllerId: 5 };
    expect(await wrong(whichBrokers, { DescribeCluster: strange })).toHaveLength(1);
  });

  it('the leader of the quorum, and who is behind', async () => {
    const voter = { replicaId: 1, logEndOffset: 8, lastCaughtUpTimestamp: 50_000 };
    const quorum = { leaderId: 1, leaderEpoch: 2, highWatermark: 8, observers: [] };
    const answer = (of: object) => ({
      DescribeQuorum: { topics: [{ partitions: [{ ...quorum, currentVoters: [voter], ...of }] }] },
    });
    expect(await wrong(howTheQuorumStands, answer({}))).toEqual([]);
    expect(await wrong(howTheQuorumStands, answer({ leaderEpoch: 1 }))).toEqual(['its epoch']);
    expect(await wrong(howTheQuorumStands, answer({ highWatermark: 7 }))).toEqual([
      'the committed metadata',
    ]);
    const late = { ...voter, replicaId: 2, lastCaughtUpTimestamp: 0 };
    expect(await wrong(howTheQuorumStands, answer({ observers: [late] }))).toEqual([
      'observers',
      'lagging nodes',
    ]);
  });

  it('who leads, for older clients, and which topics there are not', async () => {
    const answers = (leaderId: number) => ({
      Metadata: { topics: [{ partitions: [{ ...state, leaderId }] }] },
    });
    expect(await wrong(whoLeadsForOlderClients, answers(1))).toEqual([]);
    expect(await wrong(whoLeadsForOlderClients, answers(2))).toHaveLength(6);
    const unknown = [
      { errorCode: 3, name: 'not-there' },
      { errorCode: 17, name: 'not a name' },
      { errorCode: 100, name: null, topicId: 'AAAAAAAAAAAAAAAAAAAAKg' },
    ];
    expect(await wrong(whichTopicsAreUnknown, { Metadata: { topics: unknown } })).toEqual([]);
    const mild = unknown.map((one) => ({ ...one, errorCode: 3 }));
    expect(await wrong(whichTopicsAreUnknown, { Metadata: { topics: mild } })).toHaveLength(2);
  });

  it('by which settings a topic works', async () => {
    const answers = (retentionMs: string) => {
      const configs = topicConfigs.flatMap(({ name, setting }) => {
        const value = setting === null ? null : String(defaultTopicSettings[setting]);
        return name === smallSegments
          ? []
          : [{ name, value: name === 'retention.ms' ? retentionMs : value }];
      });
      const others = [
        { errorCode: 3, resourceName: 'not-there' },
        { errorCode: 42, resourceName: '0' },
      ];
      return { DescribeConfigs: { results: [{ configs }, ...others] } };
    };
    expect(await wrong(whichSettingsHold, answers('604800000'))).toEqual([]);
    expect(await wrong(whichSettingsHold, answers('5'))).toEqual(['retention.ms of orders']);
  });

  it('who leads and may lead', async () => {
    const page = (of: object) => ({ topics: topics(of), nextCursor: null });
    expect(await wrong(whoLeads, { Metadata: page({}) })).toEqual([]);
    expect(await wrong(whoLeads, { Metadata: page({ isrNodes: [] }) })).toEqual(['orders-0']);
    expect(await wrong(whoMayLead, { DescribeTopicPartitions: page({}) })).toEqual([]);
    const eligible = page({ eligibleLeaderReplicas: [1] });
    expect(await wrong(whoMayLead, { DescribeTopicPartitions: eligible })).toEqual(['orders-0']);
    // A page that begins where the one before it did tells all twice.
    const again = { ...page({}), nextCursor: { topicName: 'orders', partitionIndex: 0 } };
    expect(await wrong(whoMayLead, { DescribeTopicPartitions: again })).toHaveLength(2);
  });
});

describe('of logs', () => {
  it('where they end, for everybody', async () => {
    const answer = (stable: number) => ({
      ListOffsets: (body: {
        isolationLevel: number;
        topics: [{ partitions: [{ timestamp: number }] }];
      }) => {
        const end = body.isolationLevel === 1 ? stable : 2;
        const offset = body.topics[0].partitions[0].timestamp === -2 ? 0 : end;
        const empty = {
          name: '__consumer_offsets',
          partitions: [{ partitionIndex: 0, offset: 0 }],
        };
        return { topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, offset }] }, empty] };
      },
    });
    expect(await wrong(whereLogsEnd, answer(2))).toEqual([]);
    expect(await wrong(whereLogsEnd, answer(1))).toEqual([
      'where orders-0 ends for readers of committed records',
    ]);
  });

  it('which record is the newest, which the first from a time on, and where an epoch ends', async () => {
    const records = [20, 10].map((timestamp) => ({
      timestamp,
      key: null,
      value: null,
      headers: [],
    }));
    const bytes = buildBatch({ records, leaderEpoch: 3 });
    const stored = truth();
    vi.spyOn(stored.logs.storage, 'eachBatch').mockImplementationOnce((_, __, visit) =>
      visit(bytes, 0),
    );
    const first = { offset: 0, timestamp: 20, leaderEpoch: 3 };
    const asker = askerWith({
      ListOffsets: ({ topics }: { topics: [{ partitions: [{ timestamp: number }] }] }) => {
        const { timestamp } = topics[0].partitions[0];
        const found = timestamp === -3 ? { ...first, offset: 1 } : first;
        return { topics: [{ partitions: [found] }] };
      },
      OffsetForLeaderEpoch: { topics: [{ partitions: [{ endOffset: 1 }] }] },
    });
    expect((await whatLeadersFind(asker, stored)).map(({ what, is }) => [what, is])).toEqual([
      ['the newest record in orders-0', 'offset 0 of time 20 in epoch 3'],
      ['the first record from time 21 on in orders-0', 'none'],
      ['where epoch 3 of orders-0 ends', '2'],
    ]);
  });

  it('that no transaction is open', async () => {
    const answer = (currentTxnStartOffset: number) => ({
      DescribeProducers: {
        topics: topics({ activeProducers: [{ producerId: 8, currentTxnStartOffset }] }, {
          ...state,
          activeProducers: [],
        } as never),
      },
    });
    expect(await wrong(whoWrites, answer(-1))).toEqual([]);
    expect(await wrong(whoWrites, answer(1))).toEqual(['the producers of orders-0']);
  });

  it('which records a reader of committed ones is to leave out', async () => {
    const stored = truth();
    const batches = (['records', 'abort'] as const).map((inTransaction, offset) => ({
      baseOffset: offset,
      lastOffset: offset,
      producerId: 8,
      inTransaction,
    }));
    const { storage } = stored.logs;
    const told = async (...abortedTransactions: object[]) => {
      vi.spyOn(storage, 'logOf').mockReturnValueOnce({ batches, brokenAt: null } as never);
      const partitions = [{ errorCode: 0, records: new Uint8Array(1), abortedTransactions }];
      const found = await whatIsAborted(
        askerWith({ Fetch: { responses: [{ partitions }] } }),
        stored,
      );
      return found.map(({ told, what }) => `${what}: ${told}`);
    };
    expect(await told({ producerId: 8, firstOffset: 0 })).toEqual([]);
    expect(await told({ producerId: 9, firstOffset: 0 })).toEqual([
      'the batch at offset 0 of orders-0: committed',
    ]);
  });

  it('how large they are', async () => {
    const answer = (partitionSize: number) => ({
      DescribeLogDirs: { results: [{ topics: topics({ partitionSize }, { ...state, ...none }) }] },
    });
    const none = { partitionSize: 0, offsetLag: 0 };
    expect(await wrong(howLargeLogsAre, answer(0))).toEqual([]);
    expect(await wrong(howLargeLogsAre, answer(5))).toEqual(['the replica of orders-0']);
  });

  it('that a fetch session brings all records', async () => {
    const value = new Uint8Array(1);
    const record = { timestamp: 0, key: null, value, headers: [] };
    const records = buildBatch({ records: [record, record] });
    const told = { topicId, partitions: [{ partitionIndex: 0, records }] };
    const session = (responses: object[]) => ({
      Fetch: { errorCode: 0, sessionId: 6, responses },
    });
    expect(await wrong(whatSessionsRead, session([told]))).toEqual([]);
    expect(await wrong(whatSessionsRead, session([]))).toEqual(['orders-0, by a fetch session']);
    const lost = { Fetch: { errorCode: 70, sessionId: 0, responses: [] } };
    expect(await wrong(whatSessionsRead, lost)).toEqual(['its fetch session']);
  });
});

describe('of groups and transactions', () => {
  const listed = [{ groupId: 'readers', state: 'Stable', type: 'classic' }];
  const member = { clientId: 'm1', assignment: [{ topic: 'orders', partition: 0 }] };
  const group = { groupId: 'readers', protocol: 'classic', state: 'Stable', members: [member] };

  it('who has what', async () => {
    expect(await wrong(whoIsInGroups, { listed, described: [group] })).toEqual([]);
    const lazy = { ...group, members: [{ ...member, assignment: [] }] };
    expect(await wrong(whoIsInGroups, { listed, described: [lazy] })).toEqual([
      'the assignment of m1 in group readers',
    ]);
    expect(await wrong(whoIsInGroups, { listed: [], described: [group] })).toEqual([
      'group readers in the list',
    ]);
    const restless = { ...group, state: 'PreparingRebalance' };
    expect(await wrong(whoIsInGroups, { listed, described: [restless] })).toEqual([
      'group readers, restless',
    ]);
    const moving = [{ ...listed[0]!, state: 'CompletingRebalance' }];
    expect(await wrong(whoIsInGroups, { listed: moving, described: [group] })).toEqual([
      'group readers, restless',
    ]);
  });

  it.each([
    ['closed', ['the assignment of m2 in group readers']],
    ['failed', []],
  ] as const)('of a consumer that lives, unless it was just refused: %s', async (ended, missed) => {
    const is = truth();
    const { groups } = is.history;
    const { id: _, ...like } = groups.stays[0]!;
    const begin = () => groups.begin({ ...like, by: 'm2' }, like.subscriptions[0]);
    begin().ended = ended;
    begin();
    const found = await whoIsInGroups(askerWith({ listed, described: [group] }), is);
    expect(found.map(({ what }) => what)).toEqual(missed);
  });

  it('what is committed', async () => {
    const offsets = (offset: number) => ({ offsets: [{ topic: 'orders', partition: 0, offset }] });
    expect(await wrong(whatGroupsCommitted, offsets(2))).toEqual([]);
    expect(await wrong(whatGroupsCommitted, offsets(1))).toHaveLength(1);
    expect(await wrong(whatGroupsCommitted, offsets(-1))).toHaveLength(1);
  });

  it('that who has vanished is put out', async () => {
    const is = truth();
    const about = { group: 'left' };
    is.history.operations.invoke({ kind: 'vanish', by: 'c1', about, change: null, invokedUs: 0 });
    const told = (state: string) =>
      whoHasVanished(askerWith({ listed: [{ groupId: 'left', state }] }), is);
    expect(await told('Empty')).toEqual([]);
    expect(await told('Stable')).toMatchObject([{ told: 'Stable', is: 'Empty' }]);
  });

  it('that each broker has producer ids to give', async () => {
    expect(await wrong(whoGivesProducerIds, { InitProducerId: { errorCode: 0 } })).toEqual([]);
    expect(await wrong(whoGivesProducerIds, { InitProducerId: { errorCode: 14 } })).toEqual([
      'a new producer id',
    ]);
  });

  it('how transactions ended', async () => {
    const answer = (producerEpoch: number) => {
      const one = { transactionalId: 'p1', transactionState: 'CompleteCommit', producerId: 8 };
      return {
        ListTransactions: ({ stateFilters }: { stateFilters: string[] }) => ({
          transactionStates: stateFilters.length === 0 ? [one] : [],
        }),
        DescribeTransactions: { transactionStates: [{ ...one, producerEpoch }] },
      };
    };
    expect(await wrong(howTransactionsEnded, answer(4))).toEqual([]);
    expect(await wrong(howTransactionsEnded, answer(5))).toEqual(['p1']);
  });
});

describe('what is refused', () => {
  it('is not done instead', async () => {
    const done = {
      errorCode: 0,
      partitions: [{ errorCode: 0 }],
      partitionResponses: [{ errorCode: 0 }],
    };
    const named = { ...done, name: 'with spaces' };
    const answers = {
      CreateTopics: { topics: [named] },
      DeleteTopics: { responses: [] },
      CreatePartitions: { results: [done] },
      IncrementalAlterConfigs: { responses: [done] },
      AlterConfigs: { responses: [done] },
      AlterPartitionReassignments: { responses: [done] },
      Fetch: { responses: [done] },
      ListOffsets: { topics: [done] },
      Produce: { responses: [done] },
      DeleteGroups: { results: [{ groupId: 'readers', errorCode: 0 }] },
      OffsetCommit: { topics: [done] },
      AddPartitionsToTxn: { resultsByTopic: [{ resultsByPartition: [{ partitionErrorCode: 0 }] }] },
      EndTxn: done,
    };
    expect(await wrong(whichChangesAreRefused, answers)).toContain("creating topic 'with spaces'");
    expect(await wrong(whichSettingsAreTaken, answers)).toContain(
      "set retention.ms a while for topic 'orders', in place of all",
    );
    expect(await wrong(whichReadsAreRefused, answers)).toContain(
      'a read of orders-0, past its end',
    );
    expect(await wrong(whichWritesAreRefused, answers)).toHaveLength(10);
    expect(await wrong(whoMayNotActForProducers, answers)).toHaveLength(4);
    expect(await wrong(whoMayNotActForGroups, answers)).toHaveLength(2);
  });
});

it('nobody tries to delete a group that may be empty: its members are stalled, or it has none', async () => {
  const deleted = async (known: Truth): Promise<string[]> => {
    const names: string[] = [];
    const DeleteGroups = ({ groupsNames }: { groupsNames: string[] }) => {
      names.push(...groupsNames);
      return { results: [] };
    };
    await whoMayNotActForGroups(askerWith({ DeleteGroups, OffsetCommit: { topics: [] } }), known);
    return names;
  };
  const stalledFor = (durationMs: number): Truth => {
    const known = truth();
    const stall = { kind: 'stall-processing', by: 'm1', about: { durationMs } };
    known.history.operations.invoke({ ...stall, change: null, invokedUs: 0 });
    return known;
  };
  expect(await deleted(stalledFor(4))).toContain('readers');
  expect(await deleted(stalledFor(6))).not.toContain('readers');
  expect(await deleted({ ...truth(), groups: new GroupLogs() })).not.toContain('readers');
});
