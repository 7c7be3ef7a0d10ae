/**
 * Changes that nobody can make, asked for only to hear why not: each has its own error code, and
 * the good ones among them, which are only to be looked at, change nothing either.
 */
import type { NodeId } from '../../../../base/ids.ts';
import { zeroUuid } from '../../../../base/ids.ts';
import { createTopicsApi } from '../../../../kafka/protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../../../kafka/protocol/apis/20-delete-topics.ts';
import { createPartitionsApi } from '../../../../kafka/protocol/apis/37-create-partitions.ts';
import { alterPartitionReassignmentsApi } from '../../../../kafka/protocol/apis/45-alter-partition-reassignments.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { type Asker, differences, ordinaryTopic, type Question } from './question.ts';

/** Of what was asked, what was answered and what has to be. */
type Answered = readonly (readonly [what: string, code: number | undefined, due: number])[];

const {
  none,
  invalidConfig,
  invalidPartitions,
  invalidReplicaAssignment,
  invalidReplicationFactor,
  invalidRequest,
  invalidTopicException,
  noReassignmentInProgress,
  topicAlreadyExists,
  unknownTopicId,
  unknownTopicOrPartition,
} = errorCode;

/** There is no such broker. */
const nobody: NodeId = 999;
const notThere = 'not-there';
const timeoutMs = 30_000;

export const whichChangesAreRefused: Question = async (asker, { view }) => {
  const topic = ordinaryTopic(view);
  if (topic === null) return [];
  const found = asker.brokers.map(async (broker) => {
    const answered = [
      ...(await newTopics(asker, broker, topic.name)),
      ...(await deletions(asker, broker)),
      ...(await morePartitions(asker, broker, topic)),
      ...(await otherReplicas(asker, broker, topic.name)),
    ];
    const told = answered.map(([what, code]) => [what, errorName(code ?? -1)] as const);
    const is = answered.map(([what, , due]) => [what, errorName(due)] as const);
    return differences(broker, new Map(told), new Map(is));
  });
  return (await Promise.all(found)).flat();
};

async function newTopics({ ask }: Asker, broker: NodeId, existing: string): Promise<Answered> {
  const usual = { numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
  const byHand = (...lists: (readonly [index: number, brokerIds: NodeId[]])[]) => ({
    ...usual,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: lists.map(([partitionIndex, brokerIds]) => ({ partitionIndex, brokerIds })),
  });
  const set = (name: string, value: string) => ({ ...usual, configs: [{ name, value }] });
  const wanted = [
    [none, { name: 'good', ...usual }],
    [none, { name: 'placed-by-hand', ...byHand([0, [broker]]) }],
    [none, { name: 'with-settings', ...set('retention.ms', '1000') }],
    [topicAlreadyExists, { name: existing, ...usual }],
    [invalidTopicException, { name: '', ...usual }],
    [invalidTopicException, { name: '..', ...usual }],
    [invalidTopicException, { name: 'with spaces', ...usual }],
    [invalidTopicException, { name: 'long'.repeat(63), ...usual }],
    [invalidRequest, { name: '__consumer_offsets', ...usual }],
    [invalidPartitions, { name: 'without-partitions', ...usual, numPartitions: 0 }],
    [invalidReplicationFactor, { name: 'without-replicas', ...usual, replicationFactor: 0 }],
    [invalidReplicationFactor, { name: 'too-wide', ...usual, replicationFactor: 500 }],
    [invalidReplicaAssignment, { name: 'nowhere', ...byHand([0, []]) }],
    [invalidReplicaAssignment, { name: 'at-nobody', ...byHand([0, [nobody]]) }],
    [invalidReplicaAssignment, { name: 'twice-there', ...byHand([0, [broker, broker]]) }],
    [invalidReplicaAssignment, { name: 'from-1-on', ...byHand([1, [broker]]) }],
    [invalidRequest, { name: 'both-ways', ...byHand([0, [broker]]), numPartitions: 1 }],
    [invalidConfig, { name: 'unknown-setting', ...set('no.such.setting', '1') }],
    [invalidConfig, { name: 'odd-setting', ...set('retention.ms', 'a while') }],
  ] as const;
  const body = { topics: wanted.map(([, topic]) => topic), timeoutMs, validateOnly: true };
  const { topics } = await ask(broker, createTopicsApi, body);
  return byName(
    'creating topic',
    topics,
    wanted.map(([due, { name }]) => [name, due]),
  );
}

async function deletions({ ask }: Asker, broker: NodeId): Promise<Answered> {
  const [byId, none] = ['AAAAAAAAAAAAAAAAAAAAKg', null];
  const wanted = [
    { name: notThere, topicId: zeroUuid },
    { name: 'nor-there', topicId: zeroUuid },
    { name: none, topicId: byId },
  ];
  const body = { topics: wanted, topicNames: [notThere, 'nor-there'], timeoutMs };
  const { responses } = await ask(broker, deleteTopicsApi, body);
  const answered = responses.map((each) => ({ ...each, name: each.name ?? each.topicId }));
  return byName('deleting topic', answered, [
    [notThere, unknownTopicOrPartition],
    ['nor-there', unknownTopicOrPartition],
    [byId, unknownTopicId],
  ]);
}

async function morePartitions(
  { ask }: Asker,
  broker: NodeId,
  { name, partitions }: { readonly name: string; readonly partitions: number },
): Promise<Answered> {
  const answered: Answered[number][] = [];
  for (const [due, topic, count] of [
    [none, name, partitions + 1],
    [invalidPartitions, name, partitions],
    [invalidPartitions, name, partitions - 1],
    [unknownTopicOrPartition, notThere, 2],
  ] as const) {
    const topics = [{ name: topic, count, assignments: null }];
    const body = { topics, timeoutMs, validateOnly: true };
    const { results } = await ask(broker, createPartitionsApi, body);
    answered.push([`${count} partitions for ${topic}`, results[0]?.errorCode, due]);
  }
  return answered;
}

async function otherReplicas({ ask }: Asker, broker: NodeId, topic: string): Promise<Answered> {
  const answered: Answered[number][] = [];
  for (const [due, name, replicas] of [
    [noReassignmentInProgress, topic, null],
    [invalidReplicaAssignment, topic, [nobody]],
    [invalidReplicaAssignment, topic, []],
    [unknownTopicOrPartition, notThere, [broker]],
  ] as const) {
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }];
    const { responses } = await ask(broker, alterPartitionReassignmentsApi, { topics, timeoutMs });
    const what = `replicas ${replicas?.join(' ') ?? 'as before'} for ${name}-0`;
    answered.push([what, responses[0]?.partitions[0]?.errorCode, due]);
  }
  return answered;
}

function byName(
  doing: string,
  answers: readonly { readonly name: string; readonly errorCode: number }[],
  due: readonly (readonly [name: string, code: number])[],
): Answered {
  const codes = new Map(answers.map(({ name, errorCode: code }) => [name, code]));
  return due.map(([name, code]) => [`${doing} '${name}'`, codes.get(name), code]);
}
