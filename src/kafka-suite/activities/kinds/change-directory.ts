import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { brokerId, partitionIndex } from '../../config/size.ts';
import { activityKind, topicName } from '../activity.ts';

const kind = 'change-directory';

export const changeDirectory = activityKind({
  name: kind,
  does: 'the admin client moves the replica of `partition` of `topic` on `broker` to the log directory that `pick` selects (AlterReplicaLogDirs). It does nothing if the broker has no such replica or only one directory',
  by: 'administrator',
  fields: {
    topic: topicName,
    partition: partitionIndex,
    broker: brokerId,
    pick: z.int().min(0).max(7).default(0),
  },
  generate(random, { brokers, coordinators, logDirectories, topics }) {
    if (logDirectories < 2) return null;
    const { name, partitions } = pickOne([...topics, ...coordinators], random);
    return {
      topic: name,
      partition: random.int(partitions),
      broker: 1 + random.int(brokers),
      pick: random.int(logDirectories),
    };
  },
  consequences: ({ topic }) => ({ needs: topic }),
  async run({ broker, partition, pick, topic }, { admin, brokers, perform }) {
    const from = brokers.find(({ id }) => id === broker)?.address;
    if (from === undefined) return;
    let directory: string | undefined;
    const about = { topic, index: partition, broker };
    await perform({ kind, about }, async (options) => {
      const all = await admin.describeLogDirectories({ ...options, from });
      const holds = ({ replicas }: (typeof all)[number]): boolean =>
        replicas.some((one) => one.topic === topic && one.partition === partition);
      const others = all.filter((one) => one.isOnline && !holds(one));
      if (all.some(holds) && others.length > 0) directory = others[pick % others.length]?.path;
    });
    if (directory === undefined) return;
    const place = { topic, partition, directory };
    await perform({ kind, about: { ...about, directory } }, (options) =>
      admin.moveReplica(place, { ...options, from }),
    );
  },
});
