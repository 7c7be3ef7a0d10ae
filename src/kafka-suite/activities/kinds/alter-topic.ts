import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { activityKind, topicName } from '../activity.ts';
import { generatedChange } from '../generated-configs.ts';

export const alterTopic = activityKind({
  name: 'alter-topic',
  does: 'the admin client sets `configs` on `topic` (IncrementalAlterConfigs). A null value deletes the setting',
  by: 'administrator',
  fields: { topic: topicName, configs: z.record(z.string(), z.string().nullable()) },
  generate(random, stage) {
    const topic = pickOne(stage.topics, random);
    return {
      topic: topic.name,
      configs: generatedChange(random, topic, stage.copiesOf(topic.name)),
    };
  },
  consequences: ({ topic, configs }) => ({ configures: { topic, configs }, needs: topic }),
  async run({ topic, configs }, { admin, perform }) {
    await perform(
      {
        kind: 'alter-topic',
        about: { topic, configs },
        change: { does: 'configure', resource: 'topic', name: topic, configs },
      },
      (options) => admin.alterConfigs({ type: 'topic', name: topic }, configs, options),
    );
  },
});
