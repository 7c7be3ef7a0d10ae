import * as z from 'zod';
import { pickOne } from '../../../base/pick.ts';
import { offsetsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { activityKind, duration, topicName } from '../activity.ts';
import { onClient } from '../on-client.ts';

export const vanish = activityKind({
  name: 'vanish',
  does: 'a consumer joins a new group using `protocol` and reads `topic`. After `durationMs` it disappears without leaving, so it is removed only after `sessionTimeoutMs`',
  by: 'consumer',
  ofGroups: true,
  fields: {
    topic: topicName,
    protocol: z.enum(['classic', 'consumer']).default('classic'),
    sessionTimeoutMs: z.int().min(100).max(45_000).default(10_000),
    durationMs: duration,
  },
  generate(random, { consumers, groups, topics }) {
    if (consumers === 0 || groups.length === 0) return null;
    const { protocol, sessionTimeoutMs } = pickOne(groups, random);
    return {
      ...onClient('c', consumers, random),
      topic: pickOne(topics, random).name,
      protocol,
      sessionTimeoutMs: Math.min(sessionTimeoutMs, 45_000),
      durationMs: random.int(5_000),
    };
  },
  consequences: ({ topic }) => ({ needs: topic, coordinatedIn: [offsetsTopic] }),
  async run({ topic, protocol, sessionTimeoutMs, durationMs }, { client, perform, wait }) {
    // No group of a scenario can have this name.
    const group = `vanishing ${protocol}`;
    await perform({ kind: 'vanish', about: { group, topic, durationMs } }, async () => {
      const consumer = client.groupConsumer({
        groupId: group,
        groupProtocol: protocol,
        sessionTimeoutMs,
        heartbeatIntervalMs: Math.floor(sessionTimeoutMs / 3),
        maxPollIntervalMs: durationMs + sessionTimeoutMs,
        enableAutoCommit: false,
        onError: () => {},
      });
      consumer.subscribe([topic]);
      await wait(durationMs);
      consumer.abort();
    });
  },
});
