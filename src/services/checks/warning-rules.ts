/** The kind and the class of each warning that is not an excuse. */

import type { Excuse } from '../../harness/check/excuse.ts';

/** A warning of the class `not-checked` is a gap, and says how to close it. */
export type Classified =
  | { readonly class: 'allowed' | 'advice' }
  | { readonly class: 'not-checked'; readonly remedy: string };

/** A built-in excuse whose cases are warnings. */
export type ServiceExcuse = Excuse & Classified;

export const warningRules = {
  'lost-by-setting': { kind: 'warning', class: 'allowed' },
  'relaxed-for-machine': { kind: 'allowed', class: 'allowed' },
  'lost-at-most-once': { kind: 'allowed', class: 'allowed' },
  'duplicate-at-least-once': { kind: 'allowed', class: 'allowed' },
  'recounted-at-least-once': { kind: 'allowed', class: 'allowed' },
  'dead-lettered': { kind: 'allowed', class: 'allowed' },
  'still-retrying': { kind: 'allowed', class: 'advice' },
  'write-expired': { kind: 'allowed', class: 'advice' },
  'shared-output': { kind: 'allowed', class: 'allowed' },
  'request-not-accepted': { kind: 'allowed', class: 'allowed' },
  'not-reached': { kind: 'allowed', class: 'allowed' },
  'before-first-start': { kind: 'allowed', class: 'allowed' },
  'skipped-by-seek': { kind: 'allowed', class: 'allowed' },
  'skipped-unacknowledged': { kind: 'allowed', class: 'allowed' },
  'skipped-beside-expected': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Run the service in a scenario without breaks and mayBreak too',
  },
  'statement-failed': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Give the database the tables and rows that the statement needs',
  },
  'protocol-not-read': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Give the server a protocol, or send it only plain requests (ordeal docs servers)',
  },
  'writes-not-lost': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Use the virtual clock, and files that no other machine shares',
  },
  'loss-not-read': {
    kind: 'warning',
    class: 'not-checked',
    remedy: "Check the server's own data with a flow",
  },
  'late-error': { kind: 'warning', class: 'advice' },
  'slow-recovery': { kind: 'warning', class: 'advice' },
  'timer-pending': { kind: 'warning', class: 'advice' },
  'refused-call': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Configure the service so that it does not need that call',
  },
  'version-refused': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Upgrade the client, or let the brokers serve the versions of Kafka 3',
  },
  'loss-not-checked': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Add flow() or handled() to expect',
  },
  'service-not-checked': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Send inputs that make the service write, or replace handled() with flows',
  },
  'outside-flows': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Add flow() or handled() for that service',
  },
  'writer-unknown': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Add handled() for that service, or end the flow in a topic or a table',
  },
  'shared-group': { kind: 'warning', class: 'advice' },
  'delivery-limit-reached': { kind: 'warning', class: 'allowed' },
  'record-rejected': { kind: 'warning', class: 'advice' },
  'unexplained-exit': { kind: 'warning', class: 'advice' },
  'liveness-restart': { kind: 'warning', class: 'advice' },
  'error-at-shutdown': { kind: 'warning', class: 'advice' },
  'uncommitted-offsets': { kind: 'warning', class: 'advice' },
  'setting-without-effect': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Correct the setting, or remove it',
  },
  'snapshots-differed': { kind: 'warning', class: 'advice' },
  'no-snapshot': { kind: 'warning', class: 'advice' },
  'setting-added': { kind: 'warning', class: 'advice' },
  'rejected-by-broker': { kind: 'warning', class: 'advice' },
  'unused-dependency': { kind: 'warning', class: 'advice' },
  'host-file-exposed': { kind: 'warning', class: 'advice' },
  'host-counter': { kind: 'warning', class: 'advice' },
  'temporary-files': { kind: 'warning', class: 'advice' },
  'host-file-hidden': { kind: 'warning', class: 'advice' },
  'directory-not-synced': { kind: 'warning', class: 'advice' },
  'not-isolated': { kind: 'warning', class: 'advice' },
  'blocking-transaction-ended': { kind: 'warning', class: 'advice' },
  'responses-not-used': { kind: 'warning', class: 'advice' },
  'server-not-deterministic': { kind: 'warning', class: 'advice' },
  'unknown-topic': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Declare every topic that the services use',
  },
  'load-not-sent': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Make the load fit into the trial',
  },
  'callback-changed': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Let id and filter depend only on their record',
  },
  'load-exhausted': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Return a new input for every n, or set count. Send intended bad inputs within chaosMs',
  },
  'not-recovered': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Find out with replay --logs why the service stays down',
  },
  'recovery-not-checked': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Declare a flow, and send valid inputs for the whole trial',
  },
  'faults-left-out': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Send inputs that the service can serve for the whole trial',
  },
  'calls-not-recorded': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Keep the traffic of the services under 32 MiB',
  },
  'story-failed': { kind: 'warning', class: 'advice' },
  'no-source-line': { kind: 'warning', class: 'advice' },
  'key-in-several-partitions': { kind: 'warning', class: 'advice' },
  'schema-mismatch': {
    kind: 'warning',
    class: 'not-checked',
    remedy: "Correct the service's encoding, or the schema",
  },
  'field-not-sent': {
    kind: 'warning',
    class: 'not-checked',
    remedy: "Correct the field's name in the load, or remove the field",
  },
  'apache-not-used': {
    kind: 'warning',
    class: 'not-checked',
    remedy: 'Run with --kafka, or remove the field',
  },
} as const satisfies Record<string, Classified & { kind: 'allowed' | 'warning' }>;
