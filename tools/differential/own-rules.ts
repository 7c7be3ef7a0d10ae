/** Deliberate rules and bounds that a client can notice, and that no dialogue shows. */
import { maxResourcesNamed, maxTopicsNamed } from '../../src/kafka/broker/request-bounds.ts';
import { maxReplicasPerBroker } from '../../src/kafka/controller/request-bounds.ts';
import { maxPatternSize } from '../../src/kafka/coordinator/name-pattern.ts';
import { mostRequestElements } from '../../src/kafka/protocol/message-reader.ts';

const n = (count: number): string => count.toLocaleString('en-US');
const unbounded = 'No bound.';

export const ownRules: readonly (readonly [what: string, ours: string, apache: string])[] = [
  [
    'Array elements and tagged fields in a request',
    `More than ${n(mostRequestElements)} close the connection.`,
    unbounded,
  ],
  [
    'Topics in one Metadata or DescribeTopicPartitions',
    `More than ${n(maxTopicsNamed)} get INVALID_REQUEST.`,
    unbounded,
  ],
  [
    'Resources in one DescribeConfigs',
    `More than ${n(maxResourcesNamed)} get INVALID_REQUEST.`,
    unbounded,
  ],
  [
    'Replicas in a cluster',
    `More than ${n(maxReplicasPerBroker)} for each broker get POLICY_VIOLATION.`,
    'Bounded by open files and memory maps.',
  ],
  [
    'Topics that are being created automatically',
    'At most 10,000 at a time. The client’s next Metadata request creates the rest.',
    unbounded,
  ],
  [
    'Partitions in all fetch sessions of a broker',
    'Beyond 250,000 a client gets no session, and sends full fetches.',
    'Only the number of sessions is bounded.',
  ],
  [
    'Decompressed size of a batch',
    'MESSAGE_TOO_LARGE above 64 MiB or four times the compressed size, whichever is larger.',
    unbounded,
  ],
  ['Rejected records that a Produce response names', 'At most 10,000.', unbounded],
  [
    'Member ids that were issued and not yet used',
    'GROUP_MAX_SIZE_REACHED beyond 10,000 in one group.',
    unbounded,
  ],
  [
    'A pattern of topics or transactional ids',
    `INVALID_REGULAR_EXPRESSION above ${n(maxPatternSize)} elements, with counted repetitions written out.`,
    'Only the length of a string is bounded.',
  ],
  ['64-bit numbers', 'Offsets, timestamps and durations are exact up to 2^53.', 'Exact.'],
  [
    'Deleting, or adding partitions to, `__consumer_offsets`, `__transaction_state` or ' +
      '`__share_group_state`',
    'INVALID_REQUEST.',
    'Allowed, although groups and transactions then lose their state.',
  ],
  [
    'Altering a security setting of a running broker',
    'INVALID_REQUEST. These settings are read at the start.',
    'Keystores and listeners can be replaced.',
  ],
  [
    'The first batch of a transactional producer that a partition does not know',
    'Any sequence number is accepted.',
    'With transaction version 2, only sequence number 0 is accepted.',
  ],
  [
    'A JoinGroup that a later one of the same member replaces',
    'REBALANCE_IN_PROGRESS.',
    'No response.',
  ],
  [
    'A static member of a classic group returns while it was required to rejoin',
    'The group rebalances.',
    'The member gets its old assignment, and the partitions that it gave up stay unassigned.',
  ],
  [
    'A coordinator that has just loaded its partition',
    'COORDINATOR_LOAD_IN_PROGRESS until all that it loaded is replicated.',
    'It serves at once.',
  ],
  [
    'A broker that restarts within its session',
    'It takes on its replicas once it is registered.',
    'It at once leads the partitions that it led before the restart, even before its ' +
      'listeners are open.',
  ],
  [
    'A transaction whose start lies further in the future than its timeout',
    'It is aborted.',
    'It stays open until the clock has caught up.',
  ],
  [
    'Producer expiry',
    'Checked every `producer.id.expiration.ms`, and at least every ten minutes.',
    'Checked every ten minutes.',
  ],
  [
    'Uncompressed records with non-consecutive offset deltas',
    'They are renumbered.',
    'They are stored as they are, and consumers skip some.',
  ],
  [
    'A run of records that compaction has removed',
    'An empty batch takes its place.',
    'The offsets are missing from the log.',
  ],
  [
    '`.index` and `.snapshot` files',
    'Ordeal has its own formats, which DumpLogSegments cannot read. That tool can read ' +
      'Ordeal’s `.log` files.',
    'DumpLogSegments reads all of them.',
  ],
  ['SASL PLAIN', 'It accepts SCRAM users too.', 'Only the users of its login module.'],
  [
    'A SCRAM client that repeats its nonce (librdkafka before 2.6.1)',
    'It is accepted.',
    'Rejected since 3.8.1.',
  ],
  [
    'A `PLAINTEXT` controller listener beside a listener that authenticates',
    'It requires SASL.',
    'It requires no authentication.',
  ],
  [
    'A SASL token, or a repeated re-authentication',
    'A SCRAM message has at most 8 KiB. A session can be renewed at any time.',
    'A token has at most 512 KiB. A session can be renewed at most once a second.',
  ],
  [
    'A fetch over its quota',
    'It returns its records with the throttle time.',
    'It returns no records.',
  ],
  [
    '`controller_mutation_rate`',
    'Each broker measures it over the quota window.',
    'The controller keeps one token bucket.',
  ],
  [
    'A connection over `connection_creation_rate`',
    'It is closed at its first request.',
    'It is delayed for up to a second, and then closed.',
  ],
  [
    '`request_percentage`',
    'It counts the time until a handler returns, which is zero in a trial.',
    'It counts network and I/O thread time.',
  ],
  ['A quota for an `ip`', 'It takes an address.', 'It also takes a host name.'],
  [
    'A share session, or DescribeShareGroupOffsets, with more than 50,000 partitions',
    'INVALID_REQUEST.',
    'No bound.',
  ],
  [
    'The assignment of a share group with several members and partitions',
    'It is balanced, but a member may get other partitions than on Apache.',
    'It is balanced.',
  ],
];
