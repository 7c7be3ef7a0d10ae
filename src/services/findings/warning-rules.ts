/**
 * The built-in kinds of warning, called rules. A rule names what a check observed. Rules are
 * grouped by outcome: a category that decides how the warning affects the verdict, and where it is
 * printed.
 */

export interface GapRule {
  /**
   * Returns advice on how to get the unchecked part of a trial (the gap) checked. `subject` is what
   * went unchecked, such as a service, as the scenario's `acceptGaps` would name it.
   */
  remedy(subject: string): string;
  /**
   * Which field of the warning names the thing that went unchecked. Null if the warning concerns
   * the whole trial.
   */
  readonly by: 'subject' | 'detail' | null;
  /**
   * The name to suggest for the scenario's `acceptGaps` in place of this rule's own. It is shared
   * by rules that one cause can trigger in different seeds, so that one entry accepts them all.
   */
  readonly acceptedAs?: string;
}

const gap = (by: GapRule['by'], remedy: string): GapRule => ({ by, remedy: () => remedy });

const missingWrite: GapRule = {
  by: 'detail',
  remedy: (to) =>
    `Add a flow() that ends in ${to}. If that is a cache or a log, give handled() except: [${JSON.stringify(to)}]`,
  acceptedAs: 'write-unexplained',
};

/** The gaps, by category. A gap makes a trial inconclusive, unless the scenario accepts it. */
export const gapRules = {
  'write-unexplained': {
    'secondary-write': missingWrite,
    'unread-write': missingWrite,
    'unmatched-write': missingWrite,
    'no-counterpart': missingWrite,
    'depends-on-order': missingWrite,
  },
  'service-not-checked': {
    'service-not-checked': gap(
      'subject',
      'Send inputs that make the service write, or replace handled() with flows',
    ),
    'outside-flows': gap('subject', 'Add flow() or handled() for that service'),
    'writer-unknown': gap(
      'subject',
      'Add handled() for that service, or end the flow in a topic or a table',
    ),
    'loss-not-checked': gap(null, 'Add flow() or handled() to expect'),
    'skipped-beside-expected': gap(
      'subject',
      'Run the service in a scenario without breaks and mayBreak too',
    ),
    'key-changed': gap('subject', "Keep the key of the input, or use order: 'per-partition'"),
    'key-in-several-partitions': gap('subject', 'Write the outputs of one key to one partition'),
  },
  'not-observed': {
    'protocol-not-read': gap(
      'detail',
      'Give the server a protocol, or send it only plain requests (ordeal docs servers)',
    ),
    'calls-not-recorded': gap(null, 'Keep the traffic of the services under 32 MiB'),
    'loss-not-read': gap('subject', "Check the server's own data with a flow"),
    'old-output': gap(
      'subject',
      'Remove that record from the fixtures, migrations or old files, or give the inputs other ids',
    ),
    'old-records': gap('subject', 'Let the files and servers start without outputs'),
    'timer-pending': gap('subject', 'State catchUpWithinMs on each service'),
    'snapshots-differed': gap(
      null,
      'If a repeated id or time of the start-up caused that, set snapshots: false',
    ),
  },
  'fault-not-tested': {
    'writes-not-lost': gap(
      'subject',
      'Use the virtual clock, and files that no other machine shares',
    ),
    'faults-left-out': gap('subject', 'Send inputs that the service can serve for the whole trial'),
    'recovery-not-checked': gap(
      'subject',
      'Declare a flow, and send valid inputs for the whole trial',
    ),
    'load-exhausted': gap('subject', 'Send inputs for the whole trial'),
    'load-not-sent': gap('subject', 'Make the load fit into the trial'),
  },
  'environment-lacks': {
    'statement-failed': gap(
      'detail',
      'Give the database the tables and rows that the statement needs',
    ),
    'refused-call': gap('detail', 'Configure the service so that it does not need that call'),
    'unknown-topic': gap('detail', 'Declare every topic that the services use'),
    'version-refused': gap(
      'subject',
      'Upgrade the client, or let the brokers serve the versions of Kafka 3',
    ),
  },
} as const satisfies Record<string, Record<string, GapRule>>;

/** The warnings about anomalies that are allowed, so the trial still passes. Grouped by reason. */
export const allowedRules = {
  declared: [
    'duplicate-at-least-once',
    'recounted-at-least-once',
    'lost-at-most-once',
    'shared-output',
    'relaxed-for-machine',
    'not-reached',
  ],
  'set-aside': ['dead-lettered', 'handled-otherwise', 'request-not-accepted'],
  'caused-by-fault': [
    'exit-during-fault',
    'session-not-expired',
    'killed-during-fault',
    'transaction-interrupted',
    'removed-before-delivery',
    'liveness-restart',
    'error-at-shutdown',
    'uncommitted-offsets',
  ],
  'order-dependent': [
    'possibly-late',
    'window-possibly-open',
    'table-update-race',
    'partitions-interleaved',
  ],
  /** Records were skipped or lost, but none that needs an output: that would be a violation. */
  'no-required-input': [
    'lost-by-setting',
    'delivery-limit-reached',
    'record-rejected',
    'shared-group',
    'skipped-by-seek',
    'before-first-start',
    'group-replaced',
  ],
  /** Warnings about ordinary behaviour, not anomalies. They are printed only with `--coverage`. */
  coverage: [
    'still-starting',
    'once-per-process',
    'state-restored',
    'finished-reader',
    'offset-set-by-tool',
    'input-after-cutoff',
    'key-moved-by-growth',
    'skipped-unacknowledged',
    'unidentified-request',
    'spoiled-input',
    'fixture',
  ],
} as const;

/** The informational warnings, by category. They do not affect whether a trial passes. */
export const adviceRules = {
  inexact: ['host-counter', 'responses-not-used', 'server-not-deterministic'],
  advice: [
    'still-retrying',
    'write-expired',
    'unused-dependency',
    'slow-recovery',
    'late-error',
    'setting-without-effect',
  ],
  /** Warnings that help to explain a failed or inconclusive trial, and are printed with it. */
  explanation: [
    'host-file-hidden',
    'directory-not-synced',
    'rejected-by-broker',
    'blocking-transaction-ended',
    'no-source-line',
    'story-failed',
  ],
  progress: ['no-snapshot'],
} as const;

type Listed<Table extends Record<string, readonly string[]>> = Table[keyof Table][number];
type Gaps = typeof gapRules;

export type WarningRule =
  | { [Outcome in keyof Gaps]: keyof Gaps[Outcome] }[keyof Gaps]
  | Listed<typeof allowedRules>
  | Listed<typeof adviceRules>;

export type Classified = { readonly outcome: string } & (
  | { readonly class: 'allowed' | 'advice' }
  | ({ readonly class: 'not-checked' } & GapRule)
);

const listed = (
  table: Record<string, readonly string[]>,
  name: 'allowed' | 'advice',
): [string, Classified][] =>
  Object.entries(table).flatMap(([outcome, rules]) =>
    rules.map((rule): [string, Classified] => [rule, { outcome, class: name }]),
  );

export const builtInWarnings: ReadonlyMap<string, Classified> = new Map([
  ...Object.entries(gapRules).flatMap(([outcome, rules]) =>
    Object.entries<GapRule>(rules).map(([rule, one]): [string, Classified] => [
      rule,
      { outcome, class: 'not-checked', ...one },
    ]),
  ),
  ...listed(allowedRules, 'allowed'),
  ...listed(adviceRules, 'advice'),
]);
