import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import { mostPartitions } from '../../config/size.ts';
import { activityKind, topicName } from '../activity.ts';

/** A seed grows a topic up to this count, and a larger topic by one partition. */
const most = 64;

export const addPartitions = activityKind({
  name: 'add-partitions',
  does: 'the admin client increases the partition count of `topic` to `partitions`',
  by: 'administrator',
  fields: { topic: topicName, partitions: z.int().min(2).max(mostPartitions) },
  generate(random, { topics }) {
    const { name, partitions } = pickOne(topics, random);
    const limit = partitions > most ? Math.min(mostPartitions, partitions + 1) : most;
    return { topic: name, partitions: Math.min(limit, partitions + 1 + random.int(4)) };
  },
  consequences: ({ topic, partitions }) => ({ grows: { topic, partitions }, needs: topic }),
  async run({ topic, partitions }, { admin, directory, perform }) {
    const grown = await perform(
      {
        kind: 'add-partitions',
        about: { topic, partitions },
        change: { does: 'grow', topic, partitions },
        doneBefore: [errorCode.invalidPartitions],
      },
      (options) => admin.createPartitions(topic, partitions, options),
    );
    if (grown) directory.note(topic, partitions);
  },
});
