/** The rights that Kafka requires for each API. */
import { zeroUuid } from '../../../src/base/ids.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { buildBatch } from '../../../src/kafka/records/builder.ts';
import { acl } from './secured.ts';

export const denials = {
  topic: errorCode.topicAuthorizationFailed,
  group: errorCode.groupAuthorizationFailed,
  cluster: errorCode.clusterAuthorizationFailed,
  transactionalId: errorCode.transactionalIdAuthorizationFailed,
};
export const [readTopic, writeTopic, seeTopic] = ['read', 'write', 'describe'].map(
  (what) => `${what} topic orders`,
);
const [readGroup, seeGroup, writeTxn] = [
  'read group g',
  'describe group g',
  'write transactionalId t',
];
const betweenNodes = 'clusterAction cluster';

/** For each API, the rights that Kafka asks for, and fields that name the resources. */
export function requirements(topicId: string, wallMs: number) {
  const records = (more = {}) =>
    buildBatch({ records: [{ timestamp: wallMs, key: null, value: null, headers: [] }], ...more });
  const partition = {
    partition: 0,
    partitionIndex: 0,
    fetchOffset: 0,
    partitionMaxBytes: 9,
    timestamp: -1,
    offset: 0,
    leaderEpoch: 0,
    committedOffset: 0,
    committedMetadata: '',
  };
  const topic = {
    name: 'orders',
    topic: 'orders',
    topicId,
    partitions: [partition],
    partitionIndexes: [0],
    count: 1,
    assignments: null,
  };
  const topics = [topic];
  const numbered = [{ ...topic, partitions: [0] }];
  const group = {
    groupId: 'g',
    topics,
    sessionTimeoutMs: 6000,
    protocolType: 'x',
    protocolName: 'y',
  };
  const member = { groupId: 'g', memberId: 'm' };
  const absent = {
    partition: 9,
    partitionIndex: 9,
    startOffset: 0,
    stateEpoch: 0,
    leaderEpoch: 0,
    stateBatches: [],
    acknowledgementBatches: [],
  };
  const shared = [{ topicId, topicName: 'orders', partitions: [absent] }];
  const txn = { transactionalId: 't' };
  const produce = (batch) => ({
    acks: 1,
    topicData: [{ ...topic, partitionData: [{ index: 0, records: batch }] }],
  });
  const resources = (resourceType, resourceName) => ({
    resources: [{ resourceType, resourceName, configurationKeys: [], configs: [] }],
  });
  const configs = (what) => [
    [[`${what} topic orders`], resources(2, 'orders')],
    [[`${what} group g`], resources(32, 'g')],
    [[`${what} cluster`], resources(4, '')],
  ];
  const cluster = (what, body = {}) => [[[`${what} cluster`], body]];
  const user = { name: 'nobody', mechanism: 1 };
  return {
    Produce: [
      [[writeTopic], produce(records())],
      [
        [writeTopic, writeTxn],
        {
          ...txn,
          ...produce(
            records({ producerId: 1, producerEpoch: 0, baseSequence: 0, transactional: true }),
          ),
        },
      ],
    ],
    Fetch: [
      [[readTopic], { topics }],
      [
        [betweenNodes],
        { topics, replicaId: 7, replicaState: { replicaId: 7, replicaEpoch: 1 } },
        { code: denials.topic },
      ],
    ],
    ListOffsets: [[[seeTopic], { topics }]],
    Metadata: [
      [[seeTopic], { topics: [{ name: 'orders' }] }],
      [
        ['describe topic a/b', 'create topic a/b'],
        { topics: [{ name: 'a/b' }], allowAutoTopicCreation: true },
        { also: '!create cluster' },
      ],
    ],
    OffsetCommit: [[[readGroup, readTopic], group]],
    OffsetFetch: [[[seeGroup, seeTopic], { ...group, groups: [group] }]],
    FindCoordinator: [
      [[seeGroup], { key: 'g', coordinatorKeys: ['g'] }],
      [
        ['describe transactionalId t'],
        { key: 't', coordinatorKeys: ['t'], keyType: 1 },
        { since: 1 },
      ],
    ],
    JoinGroup: [[[readGroup], group]],
    Heartbeat: [[[readGroup], group]],
    LeaveGroup: [[[readGroup], group]],
    SyncGroup: [[[readGroup], group]],
    DescribeGroups: [[[seeGroup], { groups: ['g'] }]],
    CreateTopics: [
      [
        ['create topic new'],
        {
          topics: [
            { name: 'new', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
          ],
          validateOnly: true,
        },
        { also: '!create cluster' },
      ],
    ],
    DeleteTopics: [
      [
        ['delete topic doomed'],
        {
          topics: [{ name: 'doomed', topicId: zeroUuid }],
          topicNames: ['doomed'],
          timeoutMs: 1000,
        },
        { also: '!delete cluster' },
      ],
    ],
    DeleteRecords: [[['delete topic orders'], { topics }]],
    InitProducerId: [
      [[writeTxn], txn],
      [['idempotentWrite cluster'], { transactionalId: null }, { also: '!write topic *' }],
      [['write topic ord*'], { transactionalId: null }, { only: true, code: denials.cluster }],
    ],
    OffsetForLeaderEpoch: [[[seeTopic], { topics }, { also: `!${betweenNodes}` }]],
    AddPartitionsToTxn: [
      [[writeTxn, writeTopic], { ...txn, topics: numbered }, { until: 3 }],
      [[betweenNodes], {}, { since: 4 }],
    ],
    AddOffsetsToTxn: [[[writeTxn, readGroup], { ...txn, ...group }]],
    EndTxn: [[[writeTxn], txn]],
    WriteTxnMarkers: [
      [
        [betweenNodes],
        {
          markers: [
            {
              producerId: 9,
              producerEpoch: 0,
              transactionResult: false,
              topics,
              coordinatorEpoch: 0,
            },
          ],
        },
        { also: '!alter cluster' },
      ],
    ],
    TxnOffsetCommit: [[[writeTxn, readGroup, readTopic], { ...txn, ...group }]],
    DescribeAcls: cluster('describe', { ...acl('x', readTopic) }),
    CreateAcls: cluster('alter', { creations: [acl('x', readTopic)] }),
    DeleteAcls: cluster('alter', { filters: [acl('x', readTopic)] }),
    DescribeConfigs: configs('describeConfigs'),
    AlterConfigs: configs('alterConfigs'),
    IncrementalAlterConfigs: configs('alterConfigs'),
    AlterReplicaLogDirs: cluster('alter', { dirs: [{ path: '/none', topics: numbered }] }),
    // Earlier versions have no error code, and list nothing.
    DescribeLogDirs: [[['describe cluster'], {}, { since: 3 }]],
    CreatePartitions: [[['alter topic orders'], { topics }]],
    DeleteGroups: [[['delete group g'], { groupsNames: ['g'] }]],
    ElectLeaders: cluster('alter', { topicPartitions: numbered }),
    AlterPartitionReassignments: cluster('alter'),
    ListPartitionReassignments: cluster('describe'),
    OffsetDelete: [[['delete group kept', readTopic], { ...group, groupId: 'kept' }]],
    DescribeClientQuotas: cluster('describeConfigs'),
    AlterClientQuotas: cluster('alterConfigs', { entries: [{ entity: [], ops: [] }] }),
    DescribeUserScramCredentials: cluster('describe'),
    AlterUserScramCredentials: cluster('alter', { deletions: [user] }),
    DescribeQuorum: cluster('describe'),
    UpdateFeatures: cluster('alter'),
    DescribeProducers: [[[readTopic], { topics }]],
    UnregisterBroker: cluster('alter', { brokerId: 77 }),
    DescribeTransactions: [[['describe transactionalId t'], { transactionalIds: ['t'] }]],
    ConsumerGroupHeartbeat: [
      [[readGroup, seeTopic], { ...group, subscribedTopicNames: ['orders'] }],
    ],
    ConsumerGroupDescribe: [[[seeGroup], { groupIds: ['g'] }]],
    ShareGroupHeartbeat: [
      [[readGroup, seeTopic], { ...member, memberEpoch: 5, subscribedTopicNames: ['orders'] }],
    ],
    ShareGroupDescribe: [[[seeGroup], { groupIds: ['g'] }]],
    ShareFetch: [[[readGroup, readTopic], { ...member, topics: shared }]],
    ShareAcknowledge: [[[readGroup], member]],
    DescribeShareGroupOffsets: [
      [
        [seeGroup, seeTopic],
        { groups: [{ groupId: 'g', topics: [{ topicName: 'orders', partitions: [9] }] }] },
      ],
    ],
    AlterShareGroupOffsets: [
      [['read group queue', readTopic], { groupId: 'queue', topics: shared }],
    ],
    DeleteShareGroupOffsets: [[['delete group g'], { groupId: 'g', topics: shared }]],
    ...Object.fromEntries(
      'InitializeShareGroupState ReadShareGroupState WriteShareGroupState DeleteShareGroupState ReadShareGroupStateSummary'
        .split(' ')
        .map((name) => [name, cluster('clusterAction', { groupId: 'g', topics: shared })]),
    ),
    ListConfigResources: cluster('describeConfigs'),
    DescribeTopicPartitions: [[[seeTopic], { topics }]],
    AddRaftVoter: cluster('alter'),
    RemoveRaftVoter: cluster('alter'),
    ...Object.fromEntries(
      'Vote BeginQuorumEpoch EndQuorumEpoch AlterPartition FetchSnapshot BrokerRegistration BrokerHeartbeat AllocateProducerIds AssignReplicasToDirs'
        .split(' ')
        .map((name) => [name, cluster('clusterAction')]),
    ),
    // These are open to all. The lists are filtered, which is tested below.
    ...Object.fromEntries(
      'ApiVersions SaslHandshake SaslAuthenticate DescribeCluster ListGroups ListTransactions'
        .split(' ')
        .map((name) => [name, []]),
    ),
  };
}

export const onController = {
  Fetch: [[[betweenNodes], {}]],
  DescribeCluster: [[['alter cluster'], { endpointType: 2 }]],
};
