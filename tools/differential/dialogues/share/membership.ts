/** Members of share groups, and a share group's id in the APIs of other groups. */

import { listGroupsApi } from '../../../../src/kafka/protocol/apis/16-list-groups.ts';
import { deleteTopicsApi } from '../../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { txnOffsetCommitApi } from '../../../../src/kafka/protocol/apis/28-txn-offset-commit.ts';
import { createPartitionsApi } from '../../../../src/kafka/protocol/apis/37-create-partitions.ts';
import { offsetDeleteApi } from '../../../../src/kafka/protocol/apis/47-offset-delete.ts';
import { type Group, type Step, step, versionsOf } from '../../dialogue.ts';
import { Asked } from '../26-transactions.ts';
import { later, ShareDialogue, type ShareGroup } from './kit.ts';

const heartbeats: readonly object[] = [
  ...['', ' '].flatMap((text) => [{ groupId: text }, { memberId: text }, { rackId: text }]),
  { memberId: 'm'.repeat(37) },
  { rackId: 'east' },
  ...[-2, -1, 0, 1, 2, 99].map((memberEpoch) => ({ memberEpoch })),
  ...[-1, 3].map((memberEpoch) => ({ memberId: 'stranger', memberEpoch })),
  ...[null, [], ['absent'], ['a b', 'a b']].map((names) => ({ subscribedTopicNames: names })),
];

export function shareMembership(): Group {
  const g = new ShareDialogue('membership');
  const other = g.topic('share-other').name;
  for (const fields of heartbeats) {
    const name = `ShareGroupHeartbeat: ${JSON.stringify(fields)}`;
    g.reads(`${name} in a join`, (s) => [s.joins('a', fields), s.described()]);
    g.reads(`${name} later`, (s) => [...s.stable(), s.beats('a', fields), s.described()]);
  }
  const flows: Record<string, (s: ShareGroup) => Step[]> = {
    'joins again': (s) => [s.joins('a')],
    'leaves twice': (s) => [s.leaves('a'), s.leaves('a')],
    'leaves and returns': (s) => [s.leaves('a'), s.joins('a')],
    'repeats its subscription': (s) => [s.beats('a', { subscribedTopicNames: [s.topic] })],
    'adds a topic': (s) => [s.beats('a', { subscribedTopicNames: [s.topic, other] })],
    'changes its topic': (s) => [s.beats('a', { subscribedTopicNames: [other] })],
    'shares its partition': (s) => [s.joins('b'), s.described(), s.joins('c'), s.leaves('b')],
    'meets another subscription': (s) => [s.joins('b', { subscribedTopicNames: [other] })],
    'gets another interval': (s) => s.sets('heartbeat.interval.ms', 7_000),
    'gets new partitions': (s) => [
      step(createPartitionsApi, 3, {
        topics: [{ name: s.topic, count: 2, assignments: null }],
        timeoutMs: 5_000,
        validateOnly: false,
      }),
      s.beats('a', {}, later),
    ],
    'loses its topic': (s) => [
      step(deleteTopicsApi, 5, { topicNames: [s.topic], timeoutMs: 5_000 }),
    ],
  };
  for (const [what, steps] of Object.entries(flows))
    g.writes(`A share member ${what}`, (s) => [
      ...s.stable(),
      ...steps(s),
      s.beats('a', {}, later),
      s.described(),
      s.offsets(),
    ]);
  g.reads('ShareGroupDescribe: lists of ids', (s) => [
    s.joins('a'),
    ...[[], [s.id, s.id]].map((groupIds) =>
      s.described({ groupIds, includeAuthorizedOperations: false }),
    ),
    { ...s.described({ groupIds: [''] }), coordinatorOf: '' },
  ]);
  otherKinds(g);
  return g;
}

function otherKinds(g: ShareDialogue): void {
  const shareRequests = (s: ShareGroup): Step[] => [
    s.described(),
    s.offsets(),
    s.deletesOffsets(),
    s.startsAt(0),
    s.joins('z'),
  ];
  g.reads('Share APIs: at another node', (s) =>
    shareRequests(s).map((one) => ({ ...one, elsewhere: true })),
  );
  const kinds: Record<string, (s: ShareGroup) => Step[]> = {
    'no group': () => [],
    'a consumer group': (s) => [s.enter('a', s.topic)],
    'an empty consumer group': (s) => [s.enter('a', s.topic), s.beat({ memberEpoch: -1 })],
    'a classic group': (s) => [{ ...s.join(), version: 3 }],
    'a group of offsets': (s) => [s.commit({ topic: s.topic })],
  };
  for (const [kind, steps] of Object.entries(kinds))
    g.reads(`Share APIs: ${kind}`, (s) => [...steps(s), ...shareRequests(s)]);
  for (const [api, steps] of Object.entries(otherRequests)) {
    g.reads(`${api}: a share group`, (s) => [...s.stable(), ...steps(s), s.described()]);
    g.reads(`${api}: an empty share group`, (s) => [
      ...s.stable(),
      s.leaves('a'),
      ...steps(s),
      s.described(),
    ]);
  }
}

const inAllVersions = (one: Step, since = 0): Step[] =>
  versionsOf(one.api!)
    .filter((version) => version >= since)
    .map((version) => ({ ...one, version }));

const member = { memberId: 'a', generationId: 3 };
const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
const filters = [
  { typesFilter: ['SHARE'] },
  { typesFilter: ['consumer'] },
  { statesFilter: ['empty'] },
];

const otherRequests: Record<string, (s: ShareGroup) => Step[]> = {
  JoinGroup: (s) => [s.join(), s.join(member)],
  'SyncGroup, Heartbeat, LeaveGroup': (s) => [
    s.sync(member),
    s.heartbeat(member),
    s.leave([member]),
  ],
  DescribeGroups: (s) => [...inAllVersions(s.describe()), s.describeConsumers()],
  ConsumerGroupHeartbeat: (s) => [
    s.enter('b', s.topic),
    s.beat({ memberEpoch: 3 }),
    s.beat({ memberEpoch: -1 }),
  ],
  OffsetCommit: (s) =>
    [{}, member].flatMap((by) => inAllVersions(s.commit({ topic: s.topic, ...by }), 8)),
  OffsetFetch: (s) => inAllVersions(s.committed(), 7),
  OffsetDelete: (s) => [
    s.ask(offsetDeleteApi, () => ({ groupId: s.id, topics: [{ name: s.topic, partitions }] })),
  ],
  TxnOffsetCommit: (s) => {
    const commit = s.ask(txnOffsetCommitApi, ({ answers, id }) => ({
      ...(answers as object[]).findLast((one) => 'producerId' in one),
      transactionalId: s.id,
      groupId: s.id,
      topics: [{ name: s.topic, topicId: id(s.topic), partitions }],
    }));
    return [new Asked(s.id).init(), ...inAllVersions(commit, 5)];
  },
  ListGroups: (s) => [
    ...inAllVersions(s.ask(listGroupsApi, () => ({}))),
    ...filters.map((body) => s.ask(listGroupsApi, () => body)),
  ],
  DeleteGroups: (s) => [s.deleted(), s.deleted(), s.offsets()],
};
