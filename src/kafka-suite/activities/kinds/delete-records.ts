import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { partitionIndex } from '../../config/size.ts';
import { activityKind, topicName } from '../activity.ts';

const kind = 'delete-records';
const all = 1_000;

export const deleteRecords = activityKind({
  name: kind,
  does: 'the admin client deletes the oldest `perMille` thousandths of the committed records in `partition` of `topic` (DeleteRecords)',
  by: 'administrator',
  fields: {
    topic: topicName,
    partition: partitionIndex,
    perMille: z.int().min(0).max(all),
  },
  generate(random, { topics }) {
    const { name, partitions } = pickOne(topics, random);
    return {
      topic: name,
      partition: random.int(partitions),
      perMille: pickOne([100, 500, 900, all], random),
    };
  },
  consequences: ({ topic }) => ({ empties: topic, needs: topic }),
  async run({ topic, partition, perMille }, { admin, perform }) {
    let below: number | null = null;
    const about = { topic, index: partition };
    const isKnown = await perform({ kind, about }, async (options) => {
      const ends = (['earliest', 'latest'] as const).map((at) => ({ topic, partition, at }));
      const [first, last] = (await admin.listOffsets(ends, options)).map(({ offset }) => offset);
      const count = Math.floor(((last! - first!) * perMille) / all);
      below = perMille === all ? null : first! + count;
    });
    if (!isKnown) return;
    const change = { does: kind, topic, partition, below } as const;
    await perform({ kind, about: { ...about, below }, change }, async (options) => ({
      low: await admin.deleteRecords({ topic, partition, below }, options),
    }));
  },
});
