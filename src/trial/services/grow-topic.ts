/** Carries out `grow-topic` from the machine of the load, as a careful operator would. */

import type { Host } from '../../host/host.ts';
import type { KafkaClient } from '../../kafka/client/client.ts';
import type { KafkaServices } from '../../kafka-services/services.ts';
import { topicOf } from '../../kafka-suite/model/incarnations.ts';
import type { Experiment } from '../run/experiment.ts';

interface Growth {
  readonly host: Host;
  readonly client: KafkaClient;
  readonly topic: string;
  readonly by: number;
}

const dependsOnCounts = ({ view }: Experiment, { readers }: KafkaServices): boolean =>
  readers.length === 0 ||
  readers.some(({ group }) => group === null) ||
  [...view.partitions.keys()].some((name) => /-(changelog|repartition)-\d/.test(name));

/** Returns a function that counts the partitions that `topic` has gained. */
export function growTopic(
  experiment: Experiment,
  services: KafkaServices,
  growth: Growth,
): () => number {
  const { host, client, topic, by } = growth;
  const count = (name: string): number => experiment.observer.topics.partitionsOf(name).length;
  const before = count(topic);
  // A service may write each output to the partition that has the number of its input.
  const read = new Set(services.readers.flatMap(({ partitions }) => partitions.map(topicOf)));
  const outputs = experiment.scenario.topics
    .map(({ name }) => name)
    .filter((name) => name !== topic && !read.has(name) && count(name) === before);
  const grow = async (): Promise<void> => {
    for (const name of [...outputs, topic])
      await client.admin().createPartitions(name, before + by);
  };
  // The fault's report shows a failure as no effect.
  if (!dependsOnCounts(experiment, services))
    host.timers.after(0, () => void grow().catch(() => {}));
  return () => count(topic) - before;
}
