/** Makes the topics of the trial, by the client on trial. */

import { setTimeout as pause } from 'node:timers/promises';
import { created, settings, topics } from 'ordeal:workload';

const { createTopic } = await import(`./${settings.client}.mjs`);
for (const topic of topics) {
  // Not all brokers have registered yet, at first.
  for (let isThere = false; !isThere;) {
    try {
      await createTopic(settings, topic);
      isThere = true;
    } catch (error) {
      console.error(error.message);
      await pause(500);
    }
  }
}
created();
