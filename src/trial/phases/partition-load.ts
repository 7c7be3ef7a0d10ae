/** Counts the acknowledged records of a trial by partition. */
import { producerWorkload } from '../../kafka-suite/config/workload.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { Experiment } from '../run/experiment.ts';
import type { TopicLoad } from '../run/result.ts';

export function partitionLoadOf(experiment: Experiment): TopicLoad[] {
  const { directory, history, observer, scenario, services } = experiment;
  const topics = new Map(
    directory.all.map(({ name, partitions }) => [name, new Array<number>(partitions).fill(0)]),
  );
  const count = (partition: string, records: number): void => {
    const topic = topicOf(partition);
    const index = Number.parseInt(partition.slice(topic.length + 1), 10);
    const counts = topics.get(topic) ?? [];
    while (counts.length <= index) counts.push(0);
    counts[index]! += records;
    topics.set(topic, counts);
  };
  for (const { outcome, partition } of history.sends)
    if (outcome === 'ok' && partition !== null) count(partition, 1);
  for (const event of services === null ? [] : history.observed.of('produce')) {
    if (event.outcome === 'acknowledged' && !observer.isWorkload(event.machine))
      count(event.partition, event.count);
  }
  const { workload, load } = scenario;
  const producers = Array.from({ length: workload.producers }, (_, at) => at + 1);
  const isSkewed = producers.some((one) => (producerWorkload(workload, one).keySkew ?? 0) > 0);
  return [...topics].map(([topic, records]) => {
    const skewed = isSkewed || load.some((one) => one.topic === topic && (one.keys?.skew ?? 0) > 0);
    return { topic, skewed, records };
  });
}
