/** Historical bugs of a broker's start and stop: what the mark of a clean shutdown vouches for. */
import { type HistoricalBug, together } from './historical-bug.ts';

export const kafka13773: HistoricalBug = {
  id: 'KAFKA-13773',
  until: '3.2.1',
  sentence: 'A disk failure during recovery still leaves a clean-shutdown file.',
  promise: 'an unclean shutdown is detected',
  rules: { broker: { mayMarkCleanShutdown: () => true }, log: { closesCleanly: () => true } },
};

export const redpanda9711Mark: HistoricalBug = {
  id: 'Redpanda-9711-mark',
  until: 'Redpanda',
  sentence: 'The clean-shutdown file is not removed at the next start.',
  promise: 'an unclean shutdown is detected',
  rules: { broker: { removesMarkAtStart: () => false } },
  coveredBy: 'Redpanda-9711-files',
};

export const redpanda9711Files: HistoricalBug = {
  id: 'Redpanda-9711-files',
  until: 'Redpanda',
  sentence: 'The clean-shutdown file is trusted whatever the log files contain.',
  promise: 'an unclean shutdown is detected',
  rules: { broker: { contradictions: () => [] } },
  coveredBy: 'Redpanda-9711-mark',
};

export const redpanda9711: HistoricalBug = together(
  {
    id: 'Redpanda-9711',
    until: 'Redpanda',
    sentence:
      'After a clean shutdown, a start and a crash, the old clean-shutdown file causes ' +
      'recovery to be skipped.',
    promise: 'an unclean shutdown is detected',
  },
  [redpanda9711Mark, redpanda9711Files],
);
