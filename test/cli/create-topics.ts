import { setTimeout as pause } from 'node:timers/promises';
import type { Admin, ITopicConfig } from 'kafkajs';

/**
 * Creates topics with kafkajs and waits until they have leaders. kafkajs's own `waitForLeaders`
 * throws if the broker that it asks has not yet applied the new topics, as it does with Kafka.
 */
export async function createTopics(admin: Admin, topics: ITopicConfig[]): Promise<void> {
  await admin.createTopics({ topics, waitForLeaders: false });
  const names = topics.map(({ topic }) => topic);
  for (let attempt = 1; ; attempt++) {
    try {
      await admin.fetchTopicMetadata({ topics: names });
      return;
    } catch (error) {
      if (attempt === 600) throw error;
      await pause(100);
    }
  }
}
