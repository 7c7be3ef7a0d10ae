/**
 * Differences that stay, each with its reason. An explanation holds for the differences whose case
 * and path match; one that no longer explains anything is stale, and the run says so.
 */
import type { Difference, DifferenceKind } from './differences.ts';
import { quorumExplanations } from './explained-quorum.ts';
import { shareExplanations } from './explained-shares.ts';

export type Standing = 'better' | 'beyond' | 'not yet';

export interface Explanation {
  /** `better`: ours is kept on purpose. `beyond`: Apache lacks it. `not yet`: ours lacks it. */
  readonly standing: Standing;
  readonly what: string;
  readonly why: string;
  readonly cases?: RegExp;
  readonly path?: RegExp;
  readonly kind?: DifferenceKind;
  readonly apache?: RegExp;
  readonly ours?: RegExp;
}

export const explanations: readonly Explanation[] = [
  ...quorumExplanations,
  ...shareExplanations,
  {
    standing: 'better',
    what: 'An ACL with ANY or MATCH',
    why: 'Ordeal returns INVALID_REQUEST. Apache fails with UNKNOWN_SERVER_ERROR.',
    cases: /^CreateAcls /,
    apache: /^-1$/,
    ours: /^42$/,
  },
  {
    standing: 'better',
    what: 'Produce with null records',
    why: 'Ordeal returns INVALID_RECORD. Apache never responds, and the client times out.',
    cases: /^Produce .*: null records/,
  },
  {
    standing: 'better',
    what: 'ListTransactions by duration',
    why: 'Ordeal omits ids without an open transaction. Apache lists them as if one had begun in 1970.',
    cases: /^ListTransactions v1: of a long duration$/,
  },
  {
    standing: 'better',
    what: '`p.q` and `p_q` in one CreateTopics',
    why:
      'The two topics would have the same metric names. Ordeal rejects that collision even ' +
      'within one request. Apache creates both topics.',
    cases: /^CreateTopics .*: names that collide in metrics/,
  },
  {
    standing: 'better',
    what: 'Metadata v10 and v11 by id or with a null name',
    why: 'Ordeal’s response still lists the brokers and the cluster. Apache’s is empty.',
    cases: /^Metadata v1[0-3]: by (id|an unknown id|the zero id|id and name|the id of another)/,
    path: /\.(clusterId|controllerId|brokers\[\d\])$/,
  },
  {
    standing: 'better',
    what: 'Metadata by the zero id',
    why:
      'Ordeal returns INVALID_TOPIC_EXCEPTION for that topic. Apache fails with ' +
      'UNKNOWN_SERVER_ERROR.',
    cases: /^Metadata v1[23]: by the zero id$/,
    path: /rrorCode$/,
    apache: /^-1$/,
    ours: /^(0|17)$/,
  },
  {
    standing: 'better',
    what: 'IncrementalAlterConfigs with an operation that does not exist',
    why: 'Ordeal returns INVALID_REQUEST. Apache fails with UNKNOWN_SERVER_ERROR.',
    cases: /^IncrementalAlterConfigs v\d: operation (4|−1)/,
    path: /\.errorCode$/,
    apache: /^-1$/,
    ours: /^42$/,
  },
  {
    standing: 'better',
    what: 'Malformed records',
    why: 'Ordeal returns INVALID_RECORD. Apache fails with UNKNOWN_SERVER_ERROR.',
    cases: /^Produce v\d+: (length 2147483647(, acks 1)?|bytes ff|a varint of eleven bytes)$/,
    path: /\.errorCode$/,
    apache: /^-1$/,
    ours: /^87$/,
  },
  {
    standing: 'better',
    what: '`queued.max.request.bytes`',
    why:
      'Ordeal bounds it by default, so that requests cannot exhaust memory. Apache’s default is' +
      ' unlimited.',
    cases: /^DescribeConfigs v\d: broker 1, all keys$/,
    path: /\.configs\[queued\.max\.request\.bytes\]\.value$/,
    ours: /^268435456$/,
  },
  {
    standing: 'better',
    what: 'Additional broker settings',
    why:
      'Ordeal lists unset throttle rates and the prune interval of the share state. It has ' +
      'settings for the shutdown timeout and for pending requests per connection.',
    cases: /^DescribeConfigs v\d: broker 1, all keys$/,
    path: /\.configs\[((follower|leader)\.replication\.throttled\.rate|replica\.alter\.log\.dirs\.io\.max\.bytes\.per\.second|controlled\.shutdown\.timeout\.ms|queued\.max\.requests\.per\.connection|share\.coordinator\.state\.topic\.prune\.interval\.ms)\]$/,
    apache: /^\(absent\)$/,
  },
  {
    standing: 'better',
    what: 'One bad batch in a Produce request of several partitions',
    why: 'Ordeal handles each partition separately. Apache rejects the good batches too.',
    cases: /^Produce v\d+: one good, one wrong, acks/,
  },
  {
    standing: 'better',
    what: 'Compressed records with non-consecutive offsets',
    why: 'Ordeal renumbers them. Apache fails with UNKNOWN_SERVER_ERROR.',
    cases: /^Produce v9: (gzip|snappy|lz4|zstd): (an offset delta twice|one bit flipped)$/,
    apache: /^(-1|0)$/,
  },
  {
    standing: 'better',
    what: 'Bytes after the last gzip member',
    why: 'Ordeal rejects the batch. Apache stores the bytes and ignores them when reading.',
    cases: /^Produce v9: gzip: (bytes behind|a skippable frame last)$/,
  },
  {
    standing: 'better',
    what: 'A base time of 2^63 − 1',
    why:
      'Both return INVALID_TIMESTAMP. Ordeal does not name the records, because their ' +
      'timestamps exceed JavaScript’s exact integers.',
    cases: /^Produce v(9|13): base time 2\^63 − 1$/,
    path: /\.recordErrors\[\d+\]$/,
    ours: /^\(absent\)$/,
  },
  {
    standing: 'better',
    what: '`logStartOffset` for a batch with an impossible header',
    why: 'Ordeal rejects the batch before it looks at the log, and returns −1. The error is the same.',
    cases:
      /^Produce v\d+: (count -1|last offset delta -1|a base offset of −1|base time 2|no records, last)/,
    path: /\.logStartOffset$/,
    ours: /^-1$/,
  },
  {
    standing: 'not yet',
    what: '`consumer.assignment.interval.ms`, `share.assignment.interval.ms`',
    why:
      'Ordeal computes a target assignment in the heartbeat that needs it. By default Apache ' +
      'does so at most once a second. The comparison starts Apache with an interval of 0.',
    path: /\.configs\[(consumer|share)\.assignment\.interval\.ms\]/,
  },
  {
    standing: 'better',
    what: 'A join on an older connection, of a member that holds partitions',
    why:
      'Ordeal returns COORDINATOR_NOT_AVAILABLE once, and a retry succeeds. Apache accepts a ' +
      'join that the client has abandoned, and can then assign a partition to two members.',
    cases: /^Connections: a consumer joins again on its older connection$/,
    path: /^step 3 /,
  },
  {
    standing: 'better',
    what: 'A consumer joins without a topic',
    why:
      'In Ordeal, every new member raises the group epoch. Apache raises it when the member ' +
      'subscribes.',
    cases: /^ConsumerGroupHeartbeat v\d: an empty subscription$/,
    path: /Epoch$/,
    apache: /^1$/,
    ours: /^2$/,
  },
  {
    standing: 'better',
    what: 'CreatePartitions to more than 10,000',
    why:
      'Ordeal returns POLICY_VIOLATION: a request adds at most 10,000 partitions, and a cluster' +
      ' holds at most 4,000 replicas per broker. Apache adds the first 10,000 and fails beyond ' +
      'with UNKNOWN_SERVER_ERROR.',
    cases: /^CreatePartitions v\d: to (10001|20000|2147483647)$/,
  },
  {
    standing: 'better',
    what: 'One partition twice in one AlterPartitionReassignments',
    why:
      'Ordeal returns INVALID_REQUEST for the second entry. Apache accepts both entries, and ' +
      'computes each change from the partition’s state before the request.',
    cases: /^AlterPartitionReassignments v\d: one partition twice$/,
    path: /\.errorCode$/,
    apache: /^0$/,
    ours: /^42$/,
  },
  {
    standing: 'better',
    what: 'Creating the topics of Kafka’s coordinators',
    why:
      'Ordeal returns INVALID_REQUEST, because a manually created topic lacks the settings that' +
      ' its coordinator needs. It does allow a request with an explicit replica assignment, so ' +
      'that an operator can choose the brokers.',
    cases: /^CreateTopics v\d: __(transaction_state|share_group_state)$/,
  },
  {
    standing: 'better',
    what: 'DescribeQuorum for a partition other than the metadata log',
    why:
      'Leader, epoch and high watermark in Ordeal’s error response are −1. Apache returns 0, ' +
      'which is a valid node id.',
    cases:
      /^DescribeQuorum v\d: (partition 1|another topic|partitions 0 and 1|partition 0 twice|two topics)$/,
    path: /\.(leaderId|leaderEpoch|highWatermark)$/,
    ours: /^-1$/,
  },
  {
    standing: 'better',
    what: 'DescribeTopicPartitions with an empty name',
    why:
      'In Ordeal, that name gets INVALID_TOPIC_EXCEPTION and the other topics succeed. Apache ' +
      'fails the whole request with UNKNOWN_SERVER_ERROR.',
    cases: /^DescribeTopicPartitions v0: an empty name/,
  },
  {
    standing: 'better',
    what: 'Fetch responses end with a complete batch',
    why:
      'Ordeal sends only whole batches. Apache truncates at the byte limit, and clients drop ' +
      'the partial batch.',
    cases: /^Fetch /,
    path: /\.records\[rest\]$/,
    ours: /^\(absent\)$/,
  },
  {
    standing: 'better',
    what: '`transaction.version` among the settings of a broker',
    why: 'Ordeal has a setting for the initial value. Apache gets it when its storage is formatted.',
    cases: /^DescribeConfigs v\d: broker 1, all keys$/,
    path: /configs\[transaction\.version\]$/,
  },
  {
    standing: 'beyond',
    what: 'Directory ids of voters in DescribeQuorum',
    why: 'Ordeal always reports them. Apache does so only for a dynamic quorum.',
    cases: /^DescribeQuorum /,
    path: /\.replicaDirectoryId$/,
    apache: /^zero$/,
    ours: /^an id$/,
  },
  {
    standing: 'better',
    what: 'A group with only a pending member',
    why:
      'A pending member has got its id, but has not joined with it yet. In Ordeal, the group is' +
      ' Empty and can be deleted. Apache shows the group only after another write to its ' +
      'offsets partition.',
    cases: /told its id/,
    path: /(Describe|List)Groups\.groups\[[^\]]*\](\.(errorCode|groupState|authorizedOperations))?$/,
  },
  {
    standing: 'better',
    what: 'A rejected join of a nonexistent group',
    why:
      'Ordeal creates no group. Apache keeps an empty one in memory, unless the session ' +
      'timeout was invalid.',
    cases: /^JoinGroup .*: no protocol/,
    path: /DescribeGroups\.groups\[.*\]\.(errorCode|groupState)$/,
    ours: /^(69|Dead)$/,
  },
  {
    standing: 'better',
    what: 'A group whose offsets were all for deleted topics',
    why: 'Ordeal deletes the group immediately. Apache does so at its next expiry check.',
    cases: /: an empty (group )?id$/,
    path: /DescribeGroups\.groups\[\]\.(errorCode|groupState)$/,
    ours: /^(69|Dead)$/,
  },
  {
    standing: 'better',
    what: 'A consumer joins a classic group that is rebalancing',
    why:
      'Ordeal returns COORDINATOR_NOT_AVAILABLE until the group is stable. Apache converts the ' +
      'group immediately, using the last assignment.',
    cases: /^Consumer group .*: a consumer beside a classic member without assignment$/,
  },
  {
    standing: 'better',
    what: 'A pending member leaves',
    why: 'In Ordeal, the other members continue without a rebalance. Apache rebalances.',
    cases: /^Classic group .*: a member that was told its id joins a stable group and leaves$/,
  },
  {
    standing: 'better',
    what: 'A heartbeat with a subscription pattern',
    why:
      'Ordeal’s first response already assigns the matching partitions. Apache resolves the ' +
      'pattern later and bumps the epoch again.',
    cases: /^Consumer group .*: a regular expression/,
    path: /(\.(memberEpoch|groupEpoch|groupState|assignmentEpoch|assignment|topicPartitions)$|topicPartitions\[)/,
  },
  {
    standing: 'better',
    what: 'A rebalance timeout of −2',
    why: 'Ordeal returns INVALID_REQUEST, as for −1. Apache accepts it.',
    cases: /^ConsumerGroupHeartbeat .*: a rebalance timeout of −2$/,
  },
  {
    standing: 'not yet',
    what: 'APIs that are not served',
    why:
      'Streams groups, delegation tokens and telemetry are not in ApiVersions. A ' +
      'request for them closes the connection.',
    cases: /: the shortest request$/,
    ours: /^(closed|0|\(absent\))$/,
  },
  {
    standing: 'better',
    what: '`log.scrub.interval.ms`',
    why:
      'The interval at which a broker rereads its records to detect damage. Apache has no ' +
      'such check.',
    cases: /^DescribeConfigs v\d: broker 1, all keys$/,
    path: /\.configs\[log\.scrub\.interval\.ms\]$/,
  },
  {
    standing: 'better',
    what: 'DescribeLogDirs: `logDir`',
    why:
      'Ordeal names directories relative to the broker’s disk (`/`, `/disk2`). ' +
      'AlterReplicaLogDirs takes the same names.',
    cases: /^DescribeLogDirs /,
    path: /\.logDir$/,
  },
  {
    standing: 'not yet',
    what: 'DescribeLogDirs: `totalBytes`, `usableBytes`',
    why: 'Ordeal returns −1 (unknown).',
    cases: /^DescribeLogDirs v[45]/,
    path: /\.(total|usable)Bytes$/,
    ours: /^-1$/,
  },
  {
    standing: 'not yet',
    what: 'Entries of ApiVersions',
    why: 'APIs that are not served are not listed.',
    cases: /^ApiVersions /,
    path: /\.apiKeys\[(38|39|40|41|58|70|71|72|82|88|89|93|94)\]$/,
    ours: /^\(absent\)$/,
  },
  {
    standing: 'not yet',
    what: 'ApiVersions of a controller',
    why: 'Ordeal’s controller lacks Fetch before version 13 and BrokerHeartbeat 2. It also serves ListConfigResources.',
    cases: /^ApiVersions v5: a controller/,
    path: /\.apiKeys(\[1\]\.minVersion|\[63\]\.maxVersion|\[74\])$/,
  },
  {
    standing: 'better',
    what: 'A coordinator whose topic was just created',
    why:
      'Ordeal’s coordinator is available immediately. Apache returns COORDINATOR_NOT_AVAILABLE ' +
      'for a while.',
    cases:
      /^(FindCoordinator .*: (type [01]|two keys|one key)|InitProducerId .*: a transactional id)/,
    path: /\.(errorCode|nodeId|host|port|producerId|producerEpoch)$/,
    apache: /^(15|-1|)$/,
  },
  {
    standing: 'not yet',
    what: 'Settings of brokers for security',
    why: 'Ordeal’s DescribeConfigs does not list them. Ordeal reads them only at the start.',
    cases: /^DescribeConfigs .*: (broker|all brokers)/,
    path: /\.configs\[(ssl|sasl|security|delegation|authorizer|principal|listener\.security|connection\.failed|connections\.max\.reauth)\.[a-z0-9._]+\]$/,
    ours: /^\(absent\)$/,
  },
  {
    standing: 'better',
    what: 'A static member comes back and wants other topics',
    why:
      'Ordeal rebalances the group. Apache returns the old assignment, and the new topics stay ' +
      'unread until the next rebalance.',
    cases: /^Classic group v\d: a static member is replaced with another subscription$/,
  },
  {
    standing: 'better',
    what: 'The shortest EndTxn',
    why: 'It goes to a fixed node, which is the coordinator in only one of the clusters.',
    cases: /^EndTxn v0: the shortest request$/,
    apache: /00(10|31)$/,
    ours: /00(0f|10|31)$/,
  },
  {
    standing: 'better',
    what: 'The shortest DescribeAcls',
    why:
      'The responses to this minimal request are compared as bytes. Both are SECURITY_DISABLED,' +
      ' but their error messages differ.',
    cases: /^DescribeAcls v1: the shortest request$/,
    apache: /^0000004d000000000036/,
    ours: /^0000004d000000000036/,
  },
  {
    standing: 'better',
    what: 'Startup settings of the compared nodes',
    why:
      'Each cluster reports its own addresses, which are read-only in Ordeal. Apache was ' +
      'started with a few more settings.',
    cases: /^DescribeConfigs .*: broker/,
    path: /\.configs\[((advertised\.)?listeners|log\.dir|controller\.(quorum\.voters|listener\.names)|group\.(consumer|share)\.assignment\.interval\.ms)\]/,
  },
  {
    standing: 'not yet',
    what: 'Where `min.insync.replicas` comes from',
    why:
      'With eligible leader replicas, Apache writes the value to the metadata log as a ' +
      'cluster default. Ordeal reports the startup default.',
    path: /\.configs\[min\.insync\.replicas\](\.(configSource|synonyms\[min\.insync\.replicas( #2)?\](\.source)?))?$/,
    apache: /^(3|there)$/,
    ours: /^(5|\(absent\))$/,
  },
  {
    standing: 'not yet',
    what: 'Features and their levels in ApiVersions',
    why:
      'Ordeal has only the metadata.version of 4.0, and no feature levels for consumer ' +
      'or streams groups.',
    cases: /^ApiVersions v[3-5]: /,
    path: /\.(supported|finalized)Features\[(?!share)/,
  },
  {
    standing: 'not yet',
    what: '`share.version` 2',
    why: 'Ordeal has level 1, without dead-letter topics (KIP-1191).',
    path: /Features\[share\.version\]\./,
    apache: /^2$/,
    ours: /^1$/,
  },
  {
    standing: 'not yet',
    what: 'Settings that Kafka 4.4 adds',
    why: 'Ordeal has no dead-letter queues, streams groups or tiered storage, and no `max.decompressed.message.bytes`.',
    path: /\.configs\[(errors\.deadletterqueue|(group\.)?streams\.(assignor|rack|topology)|(log\.)?remote\.copy\.lag|max\.decompressed)[a-z.]+\]$/,
    ours: /^\(absent\)$/,
  },
  {
    standing: 'not yet',
    what: 'Loggers of a broker',
    why: 'Ordeal has one log and no configurable loggers.',
    cases: /^DescribeConfigs v\d: type 8, broker 1$/,
    path: /\.configs\[[A-Za-z.]+\]$/,
    ours: /^\(absent\)$/,
  },
];

export function explanationOf(name: string, difference: Difference): Explanation | undefined {
  return explanations.find(
    (each) =>
      (each.cases?.test(name) ?? true) &&
      (each.path?.test(difference.path) ?? true) &&
      (each.apache?.test(difference.apache) ?? true) &&
      (each.ours?.test(difference.ours) ?? true) &&
      (each.kind === undefined || each.kind === difference.kind),
  );
}
