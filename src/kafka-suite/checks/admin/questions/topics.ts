/** Who leads each partition in which epoch, and which replicas it has. */
import { type NodeId, zeroUuid } from '../../../../base/ids.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import { metadataApi } from '../../../../kafka/protocol/apis/03-metadata.ts';
import { describeTopicPartitionsApi } from '../../../../kafka/protocol/apis/75-describe-topic-partitions.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import type { ResponseOf } from '../../../../kafka/protocol/schema.ts';
import type { ClusterView, CommittedPartition } from '../../../model/cluster-view.ts';
import {
  type Asker,
  differences,
  listed,
  ordinaryTopic,
  type Question,
  type Said,
  sampleOf,
} from './question.ts';

interface Told {
  readonly leaderId: NodeId;
  readonly leaderEpoch: number;
  readonly replicaNodes: readonly NodeId[];
  readonly isrNodes: readonly NodeId[];
  readonly offlineReplicas: readonly NodeId[];
}

/** The first replica is the preferred leader: their order counts. */
const inWords = ({ leaderId, leaderEpoch, replicaNodes, isrNodes, offlineReplicas }: Told) =>
  `replicas ${replicaNodes.join(' ')}, led by ${leaderId} in epoch ${leaderEpoch}, in sync ` +
  `${listed(isrNodes)}, offline ${listed(offlineReplicas)}`;

const committed = (state: CommittedPartition): string =>
  inWords({
    leaderId: state.leader,
    leaderEpoch: state.leaderEpoch,
    replicaNodes: state.replicas,
    isrNodes: state.isr,
    offlineReplicas: [],
  });

const committedIn = (view: ClusterView, words: typeof committed): Said =>
  new Map([...view.partitions].map(([name, state]) => [name, words(state)]));

export const whoLeads: Question = async ({ ask, brokers }, { view }) => {
  const found = sampleOf(brokers).map(async (broker) => {
    const { topics } = await ask(broker, metadataApi, { topics: null });
    const told = topics.flatMap(({ name, partitions }) =>
      partitions.map((each): [string, string] => [`${name}-${each.partitionIndex}`, inWords(each)]),
    );
    return differences(broker, new Map(told), committedIn(view, committed));
  });
  return (await Promise.all(found)).flat();
};

/** Some that differ in how topics are named, and in what is told of them. */
const versions = [0, 4, 9, 11, 12, 13];
const idsSince = 12;

/** Of one topic, to clients of all ages: by its name, later by its id. */
export const whoLeadsForOlderClients: Question = async ({ ask, brokers }, { view }) => {
  const topic = ordinaryTopic(view);
  const first = topic === null ? undefined : view.partitions.get(`${topic.name}-0`);
  if (topic === null || first === undefined) return [];
  const inWords = (leader: NodeId, replicas: readonly NodeId[], isr: readonly NodeId[]) =>
    `led by ${leader}, replicas ${replicas.join(' ')}, in sync ${listed(isr)}`;
  const found = sampleOf(brokers).map(async (broker) => {
    const told = new Map<string, string>();
    const is = new Map<string, string>();
    for (const version of versions) {
      const named = { name: topic.name, topicId: zeroUuid };
      const asked = version < idsSince ? named : { name: null, topicId: first.topicId };
      const body = { topics: [asked], allowAutoTopicCreation: false };
      const { topics } = await ask(broker, metadataApi, body, version);
      const as = `${topic.name} as version ${version} has it`;
      for (const { partitionIndex, leaderId, replicaNodes, isrNodes } of topics[0]?.partitions ??
        [])
        told.set(`${as}, ${partitionIndex}`, inWords(leaderId, replicaNodes, isrNodes));
      for (let index = 0; index < topic.partitions; index++) {
        const { isr, leader, replicas } = view.partitions.get(`${topic.name}-${index}`)!;
        is.set(`${as}, ${index}`, inWords(leader, replicas, isr));
      }
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

/** Each for its own reason. */
export const whichTopicsAreUnknown: Question = async ({ ask, brokers }) => {
  const found = brokers.map(async (broker) => {
    const [unknownId, named] = ['AAAAAAAAAAAAAAAAAAAAKg', { topicId: zeroUuid }];
    const asked = [
      { ...named, name: 'not-there' },
      { ...named, name: 'not a name' },
      { name: null, topicId: unknownId },
    ];
    const body = { topics: asked, allowAutoTopicCreation: false };
    const { topics } = await ask(broker, metadataApi, body);
    const told = topics.map(({ errorCode: code, name, topicId }): [string, string] => [
      `topic ${name ?? topicId}`,
      errorName(code),
    ]);
    const is = new Map([
      ['topic not-there', errorName(errorCode.unknownTopicOrPartition)],
      ['topic not a name', errorName(errorCode.invalidTopicException)],
      [`topic ${unknownId}`, errorName(errorCode.unknownTopicId)],
    ]);
    return differences(broker, new Map(told), is);
  });
  return (await Promise.all(found)).flat();
};

/** Small, so that a topic begins on one page and ends on another. */
const partitionsOfAPage = 5;
const mostPages = 128;

/** The same page by page, with who may be elected beside the ISR (KIP-966). */
export const whoMayLead: Question = async (asker, { view }) => {
  const limit = Math.max(partitionsOfAPage, Math.ceil(view.partitions.size / mostPages));
  const found = sampleOf(asker.brokers).map(async (broker) => {
    const told = new Map<string, string>();
    for await (const { name, partition } of pages(asker, broker, limit)) {
      const eligible = listed(partition.eligibleLeaderReplicas ?? []);
      const what = `${name}-${partition.partitionIndex}`;
      const before = told.has(what) ? 'listed twice, ' : '';
      told.set(what, `${before}${inWords(partition)}, eligible ${eligible}`);
    }
    const words = (state: CommittedPartition) =>
      `${committed(state)}, eligible ${listed(state.elr)}`;
    return differences(broker, told, committedIn(view, words));
  });
  return (await Promise.all(found)).flat();
};

type Cursor = { readonly topicName: string; readonly partitionIndex: number };

async function* pages({ ask }: Asker, broker: NodeId, limit: number) {
  for (let cursor: Cursor | null = null; ;) {
    const body = { topics: [], responsePartitionLimit: limit, cursor };
    const page: ResponseOf<typeof describeTopicPartitionsApi> = await ask(
      broker,
      describeTopicPartitionsApi,
      body,
    );
    for (const { name, partitions } of page.topics)
      for (const partition of partitions) yield { name, partition };
    // A page that does not get on would be asked for without end.
    if (page.nextCursor === null || !isBeyond(page.nextCursor, cursor)) return noCase;
    cursor = page.nextCursor;
  }
}

const isBeyond = (next: Cursor, before: Cursor | null): boolean =>
  next.topicName !== before?.topicName || next.partitionIndex > before.partitionIndex;
