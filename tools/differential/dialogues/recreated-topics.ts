/** Dialogues in which a topic is deleted and created again while a client uses it. */
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { listOffsetsApi } from '../../../src/kafka/protocol/apis/02-list-offsets.ts';
import { createTopicsApi } from '../../../src/kafka/protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { describeConfigsApi } from '../../../src/kafka/protocol/apis/32-describe-configs.ts';
import { Group, type Scene, type Step, type StepOptions, step } from '../dialogue.ts';
import { initProducer, produce } from './connections.ts';
import { AskedGroup, epochOf } from './groups.ts';

/** Every broker has applied the change by then. */
const later = { afterMs: 2_000 };
const kept = { on: 'kept' };

const remove = (name: string): Step =>
  step(deleteTopicsApi, 5, { topicNames: [name], timeoutMs: 30_000 });

function create(name: string): Step {
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs: [] };
  return step(createTopicsApi, 4, { topics: [topic], timeoutMs: 30_000 });
}

/** From version 13 on it names the id of the first topic. `sessionOf` counts steps from 1. */
function fetch(
  name: string,
  version: number,
  fetchOffset: number,
  options: StepOptions & { readonly sessionOf?: number } = {},
): Step {
  const { sessionOf } = options;
  const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000 }];
  const body = ({ answers, id }: Scene) => ({
    maxWaitMs: 0,
    minBytes: 0,
    sessionId:
      sessionOf === undefined ? 0 : (answers[sessionOf - 1] as { sessionId: number }).sessionId,
    sessionEpoch: sessionOf === undefined ? 0 : 1,
    topics: [{ topic: name, topicId: id(name), partitions }],
  });
  return step(fetchApi, version, body, options);
}

type Dialogue = (name: string, group: AskedGroup) => readonly Step[];

const reader =
  (version: number): Dialogue =>
  (name) => [
    produce(name, 0, -1),
    fetch(name, version, 0, kept),
    remove(name),
    create(name),
    fetch(name, version, 1, { ...later, ...kept, sessionOf: 2 }),
    fetch(name, version, 0, kept),
  ];

const dialogues: Readonly<Record<string, Dialogue>> = {
  'an idempotent producer continues its sequence': (name) => [
    initProducer(kept),
    produce(name, 0, 0, kept),
    remove(name),
    produce(name, 0, 1, { ...later, ...kept }),
    create(name),
    produce(name, 0, 1, { ...later, ...kept }),
    produce(name, 0, 1, kept),
    produce(name, 0, 2, kept),
  ],
  'a fetch session by name': reader(12),
  'a fetch session by id': reader(17),
  'offsets and settings begin again': (name) => [
    produce(name, 0, -1),
    remove(name),
    create(name),
    step(
      listOffsetsApi,
      7,
      { replicaId: -1, topics: [{ name, partitions: [{ partitionIndex: 0, timestamp: -1 }] }] },
      later,
    ),
    step(describeConfigsApi, 1, {
      resources: [{ resourceType: 2, resourceName: name, configurationKeys: ['retention.bytes'] }],
    }),
  ],
  'committed offsets are removed': (topic, group) => [
    group.commit({ topic }),
    remove(topic),
    group.commit({ topic }, later),
    create(topic),
    group.committed(later),
    group.commit({ topic }),
    group.committed(),
  ],
  'a consumer revokes the old topic and gets the new one': (topic, group) => [
    group.enter('a', topic, {}, kept),
    group.beat({ memberEpoch: 2, owned: { [topic]: [0] } }, kept),
    remove(topic),
    create(topic),
    group.beat({ memberEpoch: 2 }, { ...later, ...kept }),
    group.beat({ memberEpoch: epochOf(5), owned: {} }, kept),
    group.commit({ topic, memberId: 'a', generationId: epochOf(6) }, kept),
    group.describeConsumers(),
  ],
};

export function recreatedTopics(): Group {
  const g = new Group('Recreated topics', 10);
  g.prepare(initProducerIdApi, 4, { transactionalId: null, transactionTimeoutMs: -1 });
  for (const [index, [what, dialogue]] of Object.entries(dialogues).entries()) {
    const { name } = g.topic(`re-${index}`, { configs: { 'retention.bytes': '1000000' } });
    g.talk(`Recreated topic: ${what}`, dialogue(name, new AskedGroup(name)));
  }
  return g;
}
