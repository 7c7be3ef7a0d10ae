/** Properties of leaders, followers, the ISR and the high watermark. */
import { diagnostic, fromLoss, lastCommitted, truncatedAt } from '../property.ts';

export const monotonicHighWatermark = diagnostic({
  name: 'monotonic-high-watermark',
  headline: 'A high watermark decreases',
  sentence: 'a high watermark decreased under one leader, or on one node of the quorum',
  risk: 'a high watermark advances after the first epoch',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; before: number; now: number }) =>
    `the high watermark of ${c.partition} on node ${c.node} fell from ${c.before} to ${c.now}`,
});

export const highWatermarkReplicated = diagnostic({
  name: 'high-watermark-replicated',
  headline: 'An in-sync replica lacks a committed record',
  sentence:
    'a record below the high watermark was missing on an ISR member (for the quorum: on a ' +
    'majority)',
  risk: 'a high watermark advances while a replica lags behind it',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    partition: string;
    highWatermark: number;
    lacking: readonly number[];
    ends: readonly number[];
    counted: readonly number[];
  }) =>
    `the high watermark of ${c.partition} advanced to ${c.highWatermark} based on nodes ` +
    `${c.counted.join(', ')}, but node ${c.lacking.join(', ')} ends at ${c.ends.join(', ')}`,
  subject: lastCommitted,
});

const differs = (c: { partition: string; node: number; offset: number }): string =>
  `node ${c.node} differs from the committed log of ${c.partition} at offset ${c.offset}`;

export const logMatching = diagnostic({
  name: 'log-matching',
  headline: 'A replica diverges from the committed log',
  sentence: 'a replica differed from the committed log below its own high watermark',
  risk: 'a replica truncates its log',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: differs,
});

export const followerMatchesLeader = diagnostic({
  name: 'follower-matches-leader',
  sentence:
    'a follower appended records that its leader does not have at that offset, or has ' +
    'after a different record',
  risk: 'a follower starts to copy records of a new leader epoch',
  appliesWhen: 'always',
  follows: fromLoss,
  say: (c: { partition: string; node: number; leader: number; offset: number }) =>
    `node ${c.node} replicates ${c.partition} from node ${c.leader} but differs from it at ` +
    `offset ${c.offset}`,
});

export const truncatesOnlyDivergent = diagnostic({
  name: 'truncates-only-divergent',
  sentence: 'a follower truncated records that its leader has at the same offsets',
  risk: 'a replica truncates records',
  appliesWhen: 'always',
  follows: fromLoss,
  say: (c: { partition: string; node: number; leader: number; to: number }) =>
    `node ${c.node} truncated ${c.partition} to ${c.to}, although its leader, node ` +
    `${c.leader}, has the same records`,
  subject: truncatedAt,
});

export const metadataLogMatching = diagnostic({
  name: 'metadata-log-matching',
  headline: 'A node diverges from the committed metadata log',
  sentence: 'a node differed from the committed metadata log below its own high watermark',
  risk: 'a node truncates its metadata log',
  appliesWhen: 'always',
  say: differs,
});

export const ackedByMinIsr = diagnostic({
  name: 'acked-by-min-isr',
  headline: 'A write is acknowledged with too few copies',
  sentence:
    'the high watermark advanced past records held by fewer than min.insync.replicas replicas',
  risk: 'records are committed while the ISR is at its minimum size',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    partition: string;
    node: number;
    highWatermark: number;
    holding: readonly number[];
    minimum: number;
  }) =>
    `leader ${c.node} of ${c.partition} advanced the high watermark to ${c.highWatermark} ` +
    `with ${c.holding.length} of the required ${c.minimum} replicas: ` +
    `[${c.holding.join(', ')}]`,
  subject: lastCommitted,
});

type Lacking = { partition: string; node: number; end: number; committed: number };

export const leaderCompleteness = diagnostic({
  name: 'leader-completeness',
  headline: 'A new leader lacks a committed record',
  sentence: 'a new leader lacked a committed record',
  risk: 'a leader starts while another replica lacks committed records',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: Lacking & { epoch: number }) =>
    `node ${c.node} became leader of ${c.partition} in epoch ${c.epoch} with log end ` +
    `offset ${c.end}, but offsets below ${c.committed} were already committed`,
});

export const candidateCompleteness = diagnostic({
  name: 'candidate-completeness',
  headline: 'An electable replica lacks a committed record',
  sentence: 'a live member of the ISR or ELR lacked a committed record',
  risk: 'an ISR is committed while a replica outside it lacks committed records',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: Lacking) =>
    `node ${c.node} can be elected leader of ${c.partition} with log end offset ${c.end}, ` +
    `but offsets below ${c.committed} were committed`,
});

export const noTruncationBelowHighWatermark = diagnostic({
  name: 'no-truncation-below-hw',
  headline: 'A replica truncates committed records',
  sentence: 'a replica truncated below its own high watermark',
  risk: 'a replica with a high watermark truncates its log',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; to: number; highWatermark: number }) =>
    `node ${c.node} truncated ${c.partition} to ${c.to}, below its high watermark ` +
    `${c.highWatermark}`,
  subject: truncatedAt,
});

export const isrSuperset = diagnostic({
  name: 'isr-superset',
  headline: 'A leader waits for too few replicas',
  sentence: "the leader waited for fewer replicas than the controller's ISR contains",
  risk: "a leader's ISR differs from the one that the controller confirmed",
  appliesWhen: 'always',
  say: (c: {
    partition: string;
    leader: number;
    counted: readonly number[];
    isr: readonly number[];
    missing: readonly number[];
  }) =>
    `leader ${c.leader} of ${c.partition} waits for [${c.counted.join(', ')}], but the ` +
    `controller's ISR [${c.isr.join(', ')}] also has node ${c.missing.join(', ')}`,
});

export const moveKeepsCopies = diagnostic({
  name: 'move-keeps-copies',
  headline: 'A reassignment removes replicas too early',
  sentence: 'a reassignment removed in-sync replicas while a target replica was out of sync',
  risk: 'a reassignment removes an in-sync replica',
  say: (c: { partition: string; gone: readonly number[]; behind: readonly number[] }) =>
    `${c.partition} lost its replicas on node ${c.gone.join(', ')} while node ` +
    `${c.behind.join(', ')} was out of sync`,
});

export const singleLeader = diagnostic({
  name: 'single-leader',
  headline: 'Two nodes lead at once',
  sentence: 'a partition or the quorum had two leaders in one epoch',
  risk: 'leadership moves to another node',
  appliesWhen: 'always',
  say: (c: { what: string; epoch: number; first: number; second: number }) =>
    `nodes ${c.first} and ${c.second} both lead ${c.what} in epoch ${c.epoch}`,
});

export const monotonicEpoch = diagnostic({
  name: 'monotonic-epoch',
  headline: 'An epoch decreases',
  sentence: 'a leader epoch, partition epoch or quorum epoch decreased',
  risk: 'an epoch increases',
  appliesWhen: 'always',
  say: (c: { what: string; before: number; now: number }) =>
    `the ${c.what} went from ${c.before} to ${c.now}`,
});

export const noFencedBrokerInIsr = diagnostic({
  name: 'no-fenced-broker-in-isr',
  sentence:
    'a fenced broker was leader or in an ISR, or a broker in controlled shutdown joined an ' +
    'ISR or was elected',
  risk: 'a broker joins an ISR or is elected',
  appliesWhen: 'always',
  say: (c: { partition: string; node: number; is: string; leads: boolean }) =>
    `node ${c.node} ${c.leads ? 'leads' : 'is in the ISR of'} ${c.partition}, and is ${c.is}`,
});

export const uncleanRestartDetected = diagnostic({
  name: 'unclean-restart-detected',
  sentence:
    'a broker that registered after an unclean shutdown still counted as in sync or as an ' +
    'eligible leader',
  risk: 'a broker restarts after an unclean shutdown',
  appliesWhen: 'always',
  say: (c: { partition: string; node: number }) =>
    `node ${c.node} restarted after an unclean shutdown but can still be elected leader of ` +
    `${c.partition}`,
});

export const respondsInCurrentEpoch = diagnostic({
  name: 'responds-in-current-epoch',
  sentence: 'a broker served a fetch whose leader epoch differed from its own',
  risk: 'a fetch carries an old leader epoch',
  riskMark: 'fetch-fenced',
  appliesWhen: 'always',
  say: (c: { partition: string; node: number; asked: number; epoch: number }) =>
    `node ${c.node} served a fetch of ${c.partition} for epoch ${c.asked} while in epoch ` +
    `${c.epoch}`,
});

export const showsCommitted = diagnostic({
  name: 'reads-stop-at-high-watermark',
  sentence:
    'a broker reported a high watermark, or returned records to a consumer, beyond the ' +
    'committed offset',
  risk: 'a consumer receives records',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    partition: string;
    node: number;
    highWatermark: number;
    offset: number;
    committed: number;
  }) =>
    `node ${c.node} reported high watermark ${c.highWatermark} for ` +
    `${c.partition}${c.offset < 0 ? '' : ` and returned records from offset ${c.offset}`}, ` +
    `but only offsets below ${c.committed} are committed`,
});

export const listOffsetsWithinCommitted = diagnostic({
  name: 'list-offsets-within-committed',
  sentence:
    'ListOffsets returned an offset beyond the committed offset, or a log end below what ' +
    'earlier leaders had committed',
  risk: 'a leader gets a request for its log end offset after an earlier leader committed records',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} listed offset ${c.offset} of ${c.partition}, but the committed log ` +
    `ends at ${c.committed}`,
});

export const readsStopAtLso = diagnostic({
  name: 'reads-stop-at-lso',
  sentence:
    'a broker reported a last stable offset, or returned an offset to a read_committed ' +
    'consumer, beyond the start of an open transaction',
  risk: 'a broker reports the last stable offset of a partition with an open transaction',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; upTo: number; firstOpen: number }) =>
    `node ${c.node} reported last stable offset ${c.upTo} for ${c.partition}, but a ` +
    `transaction that starts at ${c.firstOpen} is open`,
});

export const ackedWhenCommitted = diagnostic({
  name: 'acked-when-committed',
  sentence: 'an acks=all produce request succeeded before its records were committed',
  risk: 'an acks=all produce request succeeds',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} acknowledged offset ${c.offset} of ${c.partition} when only offsets ` +
    `below ${c.committed} were committed`,
});

export const highWatermarkMoves = diagnostic({
  name: 'high-watermark-moves',
  dependsOn: 'time',
  sentence: 'a high watermark stalled although every replica that it waits for had the records',
  risk: 'a leader serves a fetch while it has uncommitted records',
  appliesWhen: 'always',
  say: (c: { partition: string; node: number; highWatermark: number; held: number; ms: number }) =>
    `the high watermark of ${c.partition} on leader ${c.node} is ${c.highWatermark}, ` +
    `although offsets below ${c.held} have been replicated for ${c.ms} ms`,
  subject: lastCommitted,
});

export const isrShrinksInTime = diagnostic({
  name: 'isr-shrinks-in-time',
  dependsOn: 'time',
  headline: 'A leader removes a follower from the ISR too early or too late',
  sentence:
    'a leader removed a follower that had caught up within replica.lag.time.max.ms, or kept ' +
    'one that had lagged for 1.5 times as long',
  risk: 'a leader proposes to remove a follower from the ISR, or a member of it stops catching up',
  say: (c: {
    partition: string;
    node: number;
    follower: number;
    removed: boolean;
    ms: number;
    lagMs: number;
  }) =>
    `leader ${c.node} of ${c.partition} ` +
    (c.removed
      ? `removes node ${c.follower} from the ISR ${c.ms} ms after it was caught up`
      : `keeps node ${c.follower} in the ISR after it has lagged for ${c.ms} ms`) +
    `; replica.lag.time.max.ms is ${c.lagMs}`,
});

export const caughtUpRejoins = diagnostic({
  name: 'caught-up-rejoins',
  headline: 'A follower that has caught up stays outside the ISR',
  sentence: "a leader did not propose to add an unfenced follower that fetched at the leader's end",
  risk: 'a leader proposes to add a follower to the ISR',
  say: (c: { partition: string; node: number; follower: number; ms: number }) =>
    `leader ${c.node} of ${c.partition} has not added node ${c.follower} to the ISR, although ` +
    `it caught up ${c.ms} ms ago`,
});

export const throttleRespected = diagnostic({
  name: 'throttle-respected',
  dependsOn: 'time',
  headline: 'A broker exceeds its replication throttle',
  sentence:
    'a broker sent or fetched records for a throttled, out-of-sync replica while its throttled ' +
    'traffic exceeded the rate',
  risk: 'a throttled, out-of-sync replica is sent records or fetches them',
  appliesWhen: 'always',
  say: (c: {
    node: number;
    side: string;
    partition: string;
    bytes: number;
    ms: number;
    rate: number;
  }) =>
    `broker ${c.node} kept replicating ${c.partition} as a ${c.side} after ${c.bytes} throttled ` +
    `bytes in ${c.ms} ms, although its rate is ${c.rate} bytes per second`,
});

export const fencedByLeaderEpoch = diagnostic({
  name: 'fenced-by-leader-epoch',
  sentence: "a leader's error, or its success, did not fit the leader epoch of the request",
  risk: 'a request for offsets names a leader epoch',
  follows: ['responds-in-current-epoch'],
  say: (
    c: Record<'node' | 'asked' | 'epoch', number> & Record<'partition' | 'api' | 'error', string>,
  ) =>
    `node ${c.node} leads ${c.partition} in epoch ${c.epoch}, and responded with error code ` +
    `${c.error} to a ${c.api} request of epoch ${c.asked}`,
});

export const epochEndAsWritten = diagnostic({
  name: 'epoch-end-as-written',
  sentence: "an OffsetForLeaderEpoch response did not match the leader's log",
  risk: 'a client asks where a leader epoch ends',
  say: (c: { node: number; partition: string; epoch: number; offset: number }) =>
    `node ${c.node} said that epoch ${c.epoch} of ${c.partition} ends at offset ${c.offset}, ` +
    'where it does not end in its log',
});

export const fetchWithinLimits = diagnostic({
  name: 'fetch-within-limits',
  sentence: 'a Fetch response exceeded a byte limit with more than its first batch',
  risk: 'a Fetch response has records',
  say: (c: { node: number; bytes: number; limit: number }) =>
    `node ${c.node} returned ${c.bytes} bytes of a partition, for which the request left ${c.limit}`,
});
