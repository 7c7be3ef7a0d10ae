import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { partitionCount } from '../../config/size.ts';
import { activityKind, duration, topicName } from '../activity.ts';
import { create } from '../create.ts';
import { remove } from '../remove.ts';

export const recreateTopic = activityKind({
  name: 'recreate-topic',
  does: 'the admin client deletes `topic` and creates it again after `pauseMs`, while clients are using it',
  by: 'administrator',
  fields: {
    topic: topicName,
    pauseMs: duration.default(0),
    partitions: partitionCount.default(3),
    replicationFactor: z.int().min(1).max(9).default(3),
    configs: z.record(z.string(), z.string()).default({}),
  },
  generate(random, { topics }) {
    const topic = pickOne(topics, random);
    const { name, partitions, replicationFactor, configs } = topic;
    const fewer = Math.max(1, partitions - 1);
    return {
      topic: name,
      pauseMs: pickOne([0, 0, 100, 3_000], random),
      partitions: pickOne([partitions, partitions, fewer], random),
      replicationFactor,
      configs,
    };
  },
  consequences: ({ topic, partitions, replicationFactor, configs }) => ({
    creates: { topic, partitions, replicationFactor, configs },
    deletes: topic,
    needs: topic,
  }),
  async run(activity, actor) {
    await remove(activity.topic, 'recreate-topic', actor);
    await actor.wait(activity.pauseMs);
    await create(activity, 'recreate-topic', [errorCode.topicAlreadyExists], actor);
  },
});
