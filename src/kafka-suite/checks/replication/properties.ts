/** Properties of the replicas of a partition. */
import { fromLoss, property } from '../../../harness/check/property.ts';

export const monotonicHighWatermark = property({
  name: 'monotonic-high-watermark',
  headline: 'A high watermark decreases',
  sentence: 'a high watermark decreased under one leader, or on one node of the quorum',
  risk: 'a high watermark advances after the first epoch',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; before: number; now: number }) =>
    `the high watermark of ${c.partition} on node ${c.node} fell from ${c.before} to ${c.now}`,
});

export const highWatermarkReplicated = property({
  name: 'high-watermark-replicated',
  headline: 'An in-sync replica lacks a committed record',
  sentence:
    'a record below the high watermark was missing on an ISR member (for the quorum: on a ' +
    'majority)',
  risk: 'a high watermark advances while a replica lags behind it',
  pledge: 'committed-stays',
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
});

const differs = (c: { partition: string; node: number; offset: number }): string =>
  `node ${c.node} differs from the committed log of ${c.partition} at offset ${c.offset}`;

export const logMatching = property({
  name: 'log-matching',
  headline: 'A replica diverges from the committed log',
  sentence: 'a replica differed from the committed log below its own high watermark',
  risk: 'a replica truncates its log',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: differs,
});

export const copiesItsLeader = property({
  name: 'copies-its-leader',
  sentence:
    'a follower appended records that its leader does not have at that offset, or has ' +
    'after a different record',
  risk: 'a follower starts to copy records of a new leader epoch',
  pledge: 'always',
  follows: fromLoss,
  say: (c: { partition: string; node: number; leader: number; offset: number }) =>
    `node ${c.node} replicates ${c.partition} from node ${c.leader} but differs from it at ` +
    `offset ${c.offset}`,
});

export const cutsWhatDiffers = property({
  name: 'cuts-what-differs',
  sentence: 'a follower truncated records that its leader has at the same offsets',
  risk: 'a replica truncates records',
  pledge: 'always',
  follows: fromLoss,
  say: (c: { partition: string; node: number; leader: number; to: number }) =>
    `node ${c.node} truncated ${c.partition} to ${c.to}, although its leader, node ` +
    `${c.leader}, has the same records`,
});

export const metadataLogMatching = property({
  name: 'metadata-log-matching',
  headline: 'A node diverges from the committed metadata log',
  sentence: 'a node differed from the committed metadata log below its own high watermark',
  risk: 'a node truncates its metadata log',
  pledge: 'always',
  say: differs,
});

export const ackedByMinIsr = property({
  name: 'acked-by-min-isr',
  headline: 'A write is acknowledged with too few copies',
  sentence:
    'the high watermark advanced past records held by fewer than min.insync.replicas replicas',
  risk: 'records are committed while the ISR is at its minimum size',
  pledge: 'committed-stays',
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
});

export const retentionSafe = property({
  name: 'retention-safe',
  headline: 'Records are deleted too early',
  sentence:
    'a replica deleted uncommitted records, or records that neither a DeleteRecords ' +
    'request nor retention allowed it to delete',
  risk: 'the log start offset advances',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; start: number; though: string }) =>
    `node ${c.node} deleted ${c.partition} below ${c.start}, although ${c.though}`,
});

type Lacking = { partition: string; node: number; end: number; committed: number };

export const leaderCompleteness = property({
  name: 'leader-completeness',
  headline: 'A new leader lacks a committed record',
  sentence: 'a new leader lacked a committed record',
  risk: 'a leader starts while another replica lacks committed records',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: Lacking & { epoch: number }) =>
    `node ${c.node} became leader of ${c.partition} in epoch ${c.epoch} with log end ` +
    `offset ${c.end}, but offsets below ${c.committed} were already committed`,
});

export const candidateCompleteness = property({
  name: 'candidate-completeness',
  headline: 'An electable replica lacks a committed record',
  sentence: 'a live member of the ISR or ELR lacked a committed record',
  risk: 'an ISR is committed while a replica outside it lacks committed records',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: Lacking) =>
    `node ${c.node} can be elected leader of ${c.partition} with log end offset ${c.end}, ` +
    `but offsets below ${c.committed} were committed`,
});

export const noTruncationBelowHighWatermark = property({
  name: 'no-truncation-below-hw',
  headline: 'A replica truncates committed records',
  sentence: 'a replica truncated below its own high watermark',
  risk: 'a replica with a high watermark truncates its log',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; to: number; highWatermark: number }) =>
    `node ${c.node} truncated ${c.partition} to ${c.to}, below its high watermark ` +
    `${c.highWatermark}`,
});

export const isrSuperset = property({
  name: 'isr-superset',
  headline: 'A leader waits for too few replicas',
  sentence: "the leader waited for fewer replicas than the controller's ISR contains",
  risk: "a leader's ISR differs from the one that the controller confirmed",
  pledge: 'always',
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

export const ackedNotLost = property({
  name: 'acked-not-lost',
  headline: 'An acknowledged write is lost',
  sentence: 'at the end, no live replica had an acknowledged record',
  risk: 'a fault affects a replica of a partition with acknowledged records',
  pledge: 'acknowledged-stays',
  say: (c: { partition: string; offset: number; acks: string }) =>
    `offset ${c.offset} of ${c.partition} was acknowledged (acks=${c.acks}) but is on no live replica`,
});

export const moveKeepsCopies = property({
  name: 'move-keeps-copies',
  headline: 'A reassignment removes replicas too early',
  sentence: 'a reassignment removed in-sync replicas while a target replica was out of sync',
  risk: 'a reassignment removes an in-sync replica',
  say: (c: { partition: string; gone: readonly number[]; behind: readonly number[] }) =>
    `${c.partition} lost its replicas on node ${c.gone.join(', ')} while node ` +
    `${c.behind.join(', ')} was out of sync`,
});
