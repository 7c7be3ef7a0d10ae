import { pickOne } from '../../../base/pick.ts';
import { activityKind, topicName } from '../activity.ts';
import { remove } from '../remove.ts';

export const deleteTopic = activityKind({
  name: 'delete-topic',
  does: 'the admin client deletes `topic` by its id. Its records are no longer checked, and producers stop sending to it',
  by: 'administrator',
  fields: { topic: topicName },
  generate(random, { topics }) {
    // One of the scenario's stays, so that the clients have something to do.
    const others = topics.slice(1).map(({ name }) => name);
    return { topic: pickOne([...others, 'returns', 'stock'], random) };
  },
  consequences: ({ topic }) => ({ deletes: topic, needs: topic }),
  async run({ topic }, actor) {
    await remove(topic, 'delete-topic', actor);
  },
});
