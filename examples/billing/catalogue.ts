/**
 * The files in `scenarios`. A narrow bug needs two faults, or one fault between two effects that
 * follow each other without a wait.
 */
export const bugs: { name: string; isNarrow: boolean }[] = [
  { name: 'acks-one', isNarrow: false },
  { name: 'commit-first', isNarrow: false },
  { name: 'crash-loop', isNarrow: false },
  { name: 'dedupe-in-memory', isNarrow: false },
  { name: 'hang-at-sigterm', isNarrow: false },
  { name: 'no-outbox', isNarrow: false },
  { name: 'open-transaction', isNarrow: false },
  { name: 'parallel-batch', isNarrow: false },
  { name: 'poison-record', isNarrow: false },
  { name: 'retry-later', isNarrow: false },
  { name: 'slow-handler', isNarrow: false },
  { name: 'swallowed-error', isNarrow: false },
  { name: 'unawaited-send', isNarrow: false },
  { name: 'redis-claim', isNarrow: true },
  { name: 'bank-retry', isNarrow: true },
  { name: 'spool-recovery', isNarrow: true },
  { name: 'split-inbox', isNarrow: true },
  { name: 'retried-insert', isNarrow: true },
  { name: 'eager-relay', isNarrow: true },
  { name: 'fast-commit', isNarrow: false },
  { name: 'redis-lock', isNarrow: true },
  { name: 'dead-letter', isNarrow: true },
  { name: 'state-file', isNarrow: true },
  { name: 'separate-offsets', isNarrow: true },
  { name: 'shutdown-flush', isNarrow: false },
];

export const correct: string[] = ['exactly-once', 'inbox', 'outbox'];
