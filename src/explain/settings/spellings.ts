/**
 * How Kafka's clients and frameworks spell the settings that can be the cause of a violation. A
 * story only says that it found such a line, so a pattern never decides a cause.
 */

export interface Spelling {
  /** The line sets it, perhaps to a value from elsewhere. */
  readonly name: RegExp;
  /** The line has a value with which the violation cannot occur. */
  readonly harmless?: RegExp;
}

/** Matches `a.b`, `a-b`, `a_b` and `aB`, in any case. */
const words = (...patterns: string[]): RegExp =>
  new RegExp(patterns.join('|').replaceAll(' ', '[._-]?'), 'i');

export const spellings = {
  'automatic commits': {
    name: words('auto commit', 'auto offset store', 'commit interval', 'ack mode'),
    harmless: /^(?!.*interval).*(\b(false|manual\w*)\b|DisableAutoCommit)/i,
  },
  'the start of reading': {
    name: words(
      ...['offset reset', 'reset offset', 'offsets initial', 'start offset', 'from beginning'],
      ...[
        'offset (end|newest)',
        '\\.LastOffset\\b',
        '\\.AtEnd\\(',
        'seek to end',
        '["\']latest["\']',
      ],
    ),
    harmless: /earliest|smallest|Oldest|FirstOffset|AtStart|OFFSET_BEGINNING|\btrue\b/i,
  },
  acks: {
    name: /(?<![a-z])acks(?![a-z])|Required_?Acks|Require(None|One)|WaitForLocal|(No|Leader)Ack\(/i,
    harmless: /\ball\b|-1\b|RequireAll|WaitForAll|AllISRAcks/i,
  },
  idempotence: {
    name: words('idempoten(ce|t)', 'max in flight', 'max open requests'),
    harmless: /\btrue\b|[=:,]\s*["']?1\b/i,
  },
  'the isolation level': {
    name: words('isolation level', 'read uncommitted'),
    harmless: /read[._-]?committed/i,
  },
  'the partitioner': { name: words('partitioner', '\\bbalancer\\b') },
  'the timeouts of a group member': {
    name: words('max poll (interval|records)', 'session timeout'),
  },
  'the group id': { name: words('group id', 'consumer group\\(') },
} satisfies Record<string, Spelling>;

export type SettingName = keyof typeof spellings;

const commits = '(commit(?!ted|_?transaction)\\w*|ack(nowledge)?|send_?offsets\\w*)';

/** A call with which code commits an offset, or that commits on the code's behalf. */
export const commitCall = new RegExp(`(?<!db|tx|conn\\w*)\\.${commits}\\(`, 'i');

/**
 * Wider than `commitCall`: it also matches a plain function, and a method that is passed as a
 * callback. It leaves out only `auto.commit`, and objects named exactly `db`, `tx` or the like.
 */
export const possibleCommitCall = new RegExp(
  `(?<!\\b(db|tx|conn|connection|auto))(\\.|::)${commits}\\b|(?<![.\\w])${commits}\\(`,
  'i',
);

/** A call after which the client commits an offset. In Go, `ReadMessage` does that on its own. */
export const markCall =
  /\.\s*(Mark(Message|Offset|Commit\w+)|store_?offsets?|offsets?Store\w*|ReadMessage)\s*\(/i;

export const sendCall =
  /\.(produce(Sync)?|TryProduce|send(_and_wait|Messages?)?|WriteMessages)\(|\.Input\(\) *<-/i;
