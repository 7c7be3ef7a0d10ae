/** Dialogues in which one client uses several connections that stay open. */
import { produceApi } from '../../../src/kafka/protocol/apis/00-produce.ts';
import { fetchApi } from '../../../src/kafka/protocol/apis/01-fetch.ts';
import { initProducerIdApi } from '../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { Group, type Scene, type Step, type StepOptions, step } from '../dialogue.ts';
import { batch } from './batches.ts';
import { AskedGroup, assignment, generationOf, idOf } from './groups.ts';

const topic = 'cn-topic';
const [older, newer] = [{ on: 'older' }, { on: 'newer' }];
const owned = { [topic]: [0, 1] };

/** The first step of each opens the older connection. */
const ofGroups: Readonly<Record<string, (group: AskedGroup) => readonly Step[]>> = {
  'a consumer beats and leaves on its older connection': (group) => [
    group.committed(older),
    group.enter('a', topic, {}, { ...newer, thenCloses: true }),
    group.beat({ memberEpoch: 2, owned }, older),
    group.beat({ memberEpoch: 2 }, older),
    group.beat({ memberEpoch: -1 }, older),
    group.describeConsumers(),
  ],
  'a consumer alternates between connections while it revokes': (group) => [
    group.enter('a', topic, {}, older),
    group.beat({ memberEpoch: 2, owned }, newer),
    group.enter('b', 'cn-none'),
    group.beat({ memberEpoch: 2, subscribedTopicNames: [] }, newer),
    group.commit({ topic, memberId: 'a', generationId: 2 }, older),
    group.beat({ memberEpoch: 2, owned: {} }, older),
    group.describeConsumers(newer),
  ],
  'a static consumer leaves and returns on its older connection': (group) => [
    group.committed(older),
    group.enter('a', topic, { instanceId: 'i' }, newer),
    group.beat({ memberEpoch: -2, instanceId: 'i' }, older),
    group.enter('b', topic, { instanceId: 'i' }, older),
    group.describeConsumers(),
  ],
  'a consumer joins again on its older connection': (group) => [
    group.committed(older),
    group.enter('a', topic, {}, newer),
    group.enter('a', topic, {}, older),
    group.enter('a', topic, {}, older),
    group.describeConsumers(),
  ],
  'a classic member syncs, beats and leaves on its older connection': (group) => {
    const member = { memberId: idOf(2), generationId: generationOf(2) };
    return [
      group.join({}, older),
      group.join({ memberId: idOf(1) }, { ...newer, thenCloses: true }),
      group.sync({ ...member, assignments: [[idOf(2), assignment(topic, 0, 1)]] }, older),
      group.heartbeat(member, older),
      group.commit({ topic, ...member }, older),
      group.leave([member], older),
      group.describe(),
    ];
  },
};

export const initProducer = (options: StepOptions = {}): Step =>
  step(initProducerIdApi, 4, { transactionalId: null, transactionTimeoutMs: -1 }, options);

/** One record of the producer that the case's first step initialized; of none with sequence −1. */
export function produce(
  name: string,
  index: number,
  baseSequence: number,
  options: StepOptions = {},
): Step {
  const body = ({ answers, startMs }: Scene) => {
    const { producerId = -1 } = (answers[0] ?? {}) as { producerId?: number };
    const producer = baseSequence < 0 ? {} : { producerId, producerEpoch: 0, baseSequence };
    const one = batch(startMs, 1, producer);
    const topicData = [{ name, partitionData: [{ index, records: one }] }];
    return { transactionalId: null, acks: -1, timeoutMs: 5_000, topicData };
  };
  return step(produceApi, 9, body, options);
}

export function severalConnections(): Group {
  const g = new Group('Several connections', 10);
  g.topic(topic, { partitions: 2 });
  const written = g.topic('cn-written');
  // The first request of a broker makes it fetch a block of producer ids.
  g.prepare(initProducerIdApi, 4, { transactionalId: null, transactionTimeoutMs: -1 });
  for (const [index, [what, dialogue]] of Object.entries(ofGroups).entries()) {
    g.talk(`Connections: ${what}`, dialogue(new AskedGroup(`cn-${index}`)));
  }
  const [retried, fetched] = [written.fresh(), written.fresh()];
  g.talk('Connections: a batch arrives on the older connection after its retry', [
    initProducer(older),
    produce(written.name, retried, 0, newer),
    produce(written.name, retried, 1, newer),
    produce(written.name, retried, 0, older),
    produce(written.name, retried, 2, older),
  ]);
  const fetch = (sessionEpoch: number, options: StepOptions): Step => {
    const partitions = [{ partition: fetched, fetchOffset: 0, partitionMaxBytes: 1_000 }];
    const body = ({ answers }: Scene) => ({
      maxWaitMs: 0,
      minBytes: 0,
      sessionId: (answers[1] as { sessionId: number } | undefined)?.sessionId ?? 0,
      sessionEpoch,
      topics: sessionEpoch === 0 ? [{ topic: written.name, partitions }] : [],
    });
    return step(fetchApi, 12, body, options);
  };
  g.talk('Connections: a fetch session outlives its connection', [
    produce(written.name, fetched, -1, older),
    fetch(0, { ...newer, thenCloses: true }),
    produce(written.name, fetched, -1, older),
    fetch(1, older),
    fetch(1, older),
  ]);
  return g;
}
