import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { partitionCount } from '../../config/size.ts';
import { activityKind, topicName } from '../activity.ts';
import { create } from '../create.ts';
import { generatedConfigs } from '../generated-configs.ts';

const names = ['returns', 'stock', 'metrics'];

export const createTopic = activityKind({
  name: 'create-topic',
  does: 'the admin client creates `topic` with `partitions`, `replicationFactor` and `configs`. Clients then produce to it and consume it',
  by: 'administrator',
  fields: {
    topic: topicName,
    partitions: partitionCount.default(3),
    replicationFactor: z.int().min(1).max(9).default(3),
    configs: z.record(z.string(), z.string()).default({}),
  },
  generate(random, { brokers, topics }) {
    const like = pickOne(topics, random);
    const most = Math.min(brokers, like.replicationFactor);
    const minInsync = like.configs['min.insync.replicas'] ?? '1';
    return {
      topic: pickOne(names, random),
      partitions: pickOne([1, 2, 5], random),
      replicationFactor: most,
      configs: { 'min.insync.replicas': minInsync, ...generatedConfigs(random, 2) },
    };
  },
  consequences: ({ topic, partitions, replicationFactor, configs }) => ({
    creates: { topic, partitions, replicationFactor, configs },
  }),
  async run(activity, actor) {
    await create(activity, 'create-topic', [errorCode.topicAlreadyExists], actor);
  },
});
