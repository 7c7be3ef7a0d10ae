/** Bugs of Kafka Streams in local state that outlives a failure. They need a stream application. */
import type { HistoricalBug } from './historical-bug.ts';

const common = {
  promise: 'with exactly-once, each input changes the state once',
  scenarios: ['stream-count', 'stream-windowed-average', 'stream-joins'],
};

export const kafka7192: HistoricalBug = {
  ...common,
  id: 'KAFKA-7192',
  until: 'after 2.0.0',
  sentence: 'A store without a checkpoint was restored on top of its uncommitted local writes.',
  rules: { client: { trustsLocalState: () => true } },
};

export const kafka16017: HistoricalBug = {
  ...common,
  id: 'KAFKA-16017',
  until: 'after 3.6.1',
  sentence:
    'A wiped store that was closed during its restore got a checkpoint with its old offset.',
  rules: { client: { offsetWhileRestoring: ({ restored, written }) => written ?? restored } },
};

export const kafka20685: HistoricalBug = {
  ...common,
  id: 'KAFKA-20685',
  until: 'after 4.2.1',
  sentence:
    'The checkpoint of a restore stayed while the task ran, so a crash did not wipe the store.',
  rules: { client: { keepsCheckpointWhileRunning: () => true } },
};
