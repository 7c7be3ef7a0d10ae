/** What brokers tell of the logs that they have: how large they are, and from where to where. */
import type { NodeId } from '../../../../base/ids.ts';
import { listOffsetsApi } from '../../../../kafka/protocol/apis/02-list-offsets.ts';
import { describeLogDirsApi } from '../../../../kafka/protocol/apis/35-describe-log-dirs.ts';
import { describeProducersApi } from '../../../../kafka/protocol/apis/61-describe-producers.ts';
import { sizeInBytes } from '../../../../kafka/records/batch.ts';
import { topicOf } from '../../../model/incarnations.ts';
import { wrongProducer } from '../../storage/wrong-knowledge.ts';
import { type Difference, differences, indexOf, type Question, type Truth } from './question.ts';

/** The partitions that a broker leads, by topic. */
function ledBy({ view }: Truth, broker: NodeId): ReadonlyMap<string, readonly number[]> {
  const topics = new Map<string, number[]>();
  for (const state of view.partitions.values()) {
    if (state.leader !== broker) continue; // no case
    const topic = topicOf(state.partition);
    topics.set(topic, [...(topics.get(topic) ?? []), indexOf(state)]);
  }
  return topics;
}

export const howLargeLogsAre: Question = async ({ ask, brokers }, { logs, view }) => {
  const found = brokers.map(async (broker) => {
    const { results } = await ask(broker, describeLogDirsApi, { topics: null });
    const told = results.flatMap(({ topics }) =>
      topics.flatMap(({ name, partitions }) =>
        partitions.map((one): [string, string] => [
          `the replica of ${name}-${one.partitionIndex}${one.isFutureKey ? ' on its way' : ''}`,
          `${one.partitionSize} bytes, lacks ${one.offsetLag} records`,
        ]),
      ),
    );
    const is = new Map<string, string>();
    for (const { partition, replicas } of view.partitions.values()) {
      if (!replicas.includes(broker)) continue; // no case
      let size = 0;
      logs.storage.eachBatch(broker, partition, (bytes, position) => {
        size += sizeInBytes(bytes, position);
      });
      is.set(`the replica of ${partition}`, `${size} bytes, lacks 0 records`);
    }
    return differences(broker, new Map(told), is);
  });
  return (await Promise.all(found)).flat();
};

const latest = -1;
const earliest = -2;

/** Beginning and end of each log, as its leader tells them; and no transaction holds readers up. */
export const whereLogsEnd: Question = async ({ ask, brokers }, truth) => {
  const found = brokers.map(async (broker) => {
    const led = ledBy(truth, broker);
    const told = new Map<string, string>();
    for (const [end, timestamp, isolationLevel] of [
      ['begins', earliest, 0],
      ['ends', latest, 0],
      ['ends for readers of committed records', latest, 1],
    ] as const) {
      const topics = [...led].map(([name, indexes]) => ({
        name,
        partitions: indexes.map((partitionIndex) => ({ partitionIndex, timestamp })),
      }));
      const answer = await ask(broker, listOffsetsApi, { replicaId: -1, isolationLevel, topics });
      for (const { name, partitions } of answer.topics)
        for (const { partitionIndex, offset } of partitions)
          told.set(`where ${name}-${partitionIndex} ${end}`, String(offset));
    }
    const is = new Map<string, string>();
    for (const { leader, partition, topicId } of truth.view.partitions.values()) {
      if (leader !== broker) continue; // no case
      const { end, start } = truth.logs.partition(partition, topicId).replica(broker);
      is.set(`where ${partition} begins`, String(start));
      is.set(`where ${partition} ends`, String(end));
      is.set(`where ${partition} ends for readers of committed records`, String(end));
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

/** Who has written, and how far (KIP-664). */
export const whoWrites: Question = async ({ ask, brokers }, truth) => {
  const found = brokers.map(async (broker) => {
    const led = ledBy(truth, broker);
    const asked = [...led].map(([name, partitionIndexes]) => ({ name, partitionIndexes }));
    const { topics } = await ask(broker, describeProducersApi, { topics: asked });
    const told = new Map(
      topics.flatMap(({ name, partitions }) =>
        partitions.map((each) => [`${name}-${each.partitionIndex}`, each.activeProducers]),
      ),
    );
    return [...truth.view.partitions.values()].flatMap((state): Difference[] => {
      if (state.leader !== broker) return [];
      const producers = told.get(state.partition);
      const what = `the producers of ${state.partition}`;
      if (producers === undefined) return [{ broker, what, told: '', is: 'known' }];
      const open = producers.find(({ currentTxnStartOffset }) => currentTxnStartOffset >= 0);
      if (open !== undefined) {
        const begun = `producer ${open.producerId} has a transaction open`;
        return [{ broker, what, told: begun, is: 'all of them have ended' }];
      }
      const { partition, topicId } = state;
      const replica = truth.logs.partition(partition, topicId).replica(broker);
      const stored = truth.logs.storage.logOf(broker, partition);
      const wrong = stored === null ? null : wrongProducer(producers, stored.batches, replica);
      if (wrong === null) return [];
      return [{ broker, what: `${what}, ${wrong.producer}`, told: wrong.known, is: wrong.written }];
    });
  });
  return (await Promise.all(found)).flat();
};
