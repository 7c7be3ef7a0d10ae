/** Properties of what nodes say in their answers, judged as they say it. */
import { fromLoss, property } from '../../../harness/check/property.ts';

export const answersInEpoch = property({
  name: 'answers-in-epoch',
  sentence: 'a broker served a fetch whose leader epoch differed from its own',
  risk: 'a fetch carries an old leader epoch',
  riskMark: 'fetch-fenced',
  pledge: 'always',
  say: (c: { partition: string; node: number; asked: number; epoch: number }) =>
    `node ${c.node} served a fetch of ${c.partition} for epoch ${c.asked} while in epoch ` +
    `${c.epoch}`,
});

export const showsCommitted = property({
  name: 'shows-what-is-committed',
  sentence:
    'a broker reported a high watermark, or returned records to a consumer, beyond the ' +
    'committed offset',
  risk: 'a consumer receives records',
  pledge: 'committed-stays',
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

export const listsWhatIsCommitted = property({
  name: 'lists-what-is-committed',
  sentence:
    'ListOffsets returned an offset beyond the committed offset, or a log end below what ' +
    'earlier leaders had committed',
  risk: 'a leader gets a request for its log end offset after an earlier leader committed records',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} listed offset ${c.offset} of ${c.partition}, but the committed log ` +
    `ends at ${c.committed}`,
});

export const showsWhatIsDecided = property({
  name: 'shows-what-is-decided',
  sentence:
    'a broker reported a last stable offset, or returned an offset to a read_committed ' +
    'consumer, beyond the start of an open transaction',
  risk: 'a broker reports the last stable offset of a partition with an open transaction',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; upTo: number; firstOpen: number }) =>
    `node ${c.node} reported last stable offset ${c.upTo} for ${c.partition}, but a ` +
    `transaction that starts at ${c.firstOpen} is open`,
});

export const ackedWhenCommitted = property({
  name: 'acked-when-committed',
  sentence: 'an acks=all produce request succeeded before its records were committed',
  risk: 'an acks=all produce request succeeds',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} acknowledged offset ${c.offset} of ${c.partition} when only offsets ` +
    `below ${c.committed} were committed`,
});

export const heedsFormerLife = property({
  name: 'heeds-a-former-life',
  sentence:
    'a leader served a fetch with a stale broker epoch, or added a replica to the ISR ' +
    'based on one',
  risk: 'a replica joins an ISR',
  pledge: 'always',
  say: (c: { node: number; of: number; epoch: number; registered: number; partition: string }) =>
    `node ${c.node} ` +
    `${c.partition === '' ? 'served a fetch from' : `added to the ISR of ${c.partition}`} ` +
    `node ${c.of} with broker epoch ${c.epoch}, but the registered epoch is ${c.registered}`,
});

export const voteIsKept = property({
  name: 'vote-is-kept',
  sentence: 'a voter sent its vote before the vote was durable on disk',
  risk: 'a voter votes for another node',
  pledge: 'always',
  say: (c: { node: number; candidate: number; epoch: number; onDisk: string }) =>
    `node ${c.node} voted for node ${c.candidate} in epoch ${c.epoch}; its disk has ${c.onDisk}`,
});

export const askedBeforeElected = property({
  name: 'asked-before-elected',
  sentence: 'a voter raised the quorum epoch without winning a pre-vote',
  risk: 'a voter starts an election in a quorum of several nodes',
  pledge: 'always',
  say: (c: { node: number; epoch: number; would: readonly number[]; needed: number }) =>
    `node ${c.node} started an election in epoch ${c.epoch} with ${c.would.length + 1} of ` +
    `the required ${c.needed} pre-votes`,
});

export const leadsWithMajority = property({
  name: 'leads-with-majority',
  sentence:
    'a controller stayed leader although it had not heard from a majority within its timeouts',
  risk: 'a controller responds after a long time without contact with a majority',
  pledge: 'always',
  say: (c: { node: number; epoch: number; seconds: number }) =>
    `node ${c.node} is still the controller in epoch ${c.epoch}, ${c.seconds} s after its ` +
    'last contact with a majority',
});

export const numbersInOrder = property({
  name: 'numbers-in-order',
  sentence:
    'an idempotent producer skipped sequence numbers, or did not restart at 0 in a new epoch',
  risk: 'a producer sends to a partition with a new epoch',
  pledge: 'always',
  say: (c: {
    machine: string;
    partition: string;
    epoch: number;
    sequence: number;
    expected: number;
  }) =>
    `${c.machine} sent sequence ${c.sequence} to ${c.partition} in epoch ${c.epoch}, but ` +
    `the next sequence is ${c.expected}`,
});

export const onlyVotersVote = property({
  name: 'only-voters-vote',
  sentence: 'a voter whose disk was replaced voted or started an election under its old identity',
  risk: 'the disk of a voter is replaced',
  pledge: 'always',
  say: (c: { node: number; epoch: number; does: string }) =>
    `node ${c.node} ${c.does} in epoch ${c.epoch}, although its disk was replaced`,
});

export const votesForCompleteLogs = property({
  name: 'votes-for-complete-logs',
  sentence:
    'a voter granted a vote or pre-vote to a candidate whose metadata log is behind its own',
  risk: 'a voter grants a vote or a pre-vote',
  pledge: 'always',
  say: (c: {
    node: number;
    candidate: number;
    ends: number;
    inEpoch: number;
    own: number;
    ownEpoch: number;
  }) =>
    `node ${c.node} (log end ${c.own}, epoch ${c.ownEpoch}) supports node ${c.candidate} ` +
    `(log end ${c.ends}, epoch ${c.inEpoch})`,
});

export const healthyControllerStays = property({
  name: 'healthy-controller-stays',
  sentence: 'a voter started an election while the controller was in contact with a majority',
  risk: 'a voter starts an election while another voter hears from the leader',
  pledge: 'always',
  say: (c: { node: number; epoch: number; leader: number; refusing: readonly number[] }) =>
    `node ${c.node} started an election in epoch ${c.epoch}, although node ${c.leader} was ` +
    `leader and node ${c.refusing.join(', ')} heard from it`,
});

export const highWatermarkMoves = property({
  name: 'high-watermark-moves',
  sentence: 'a high watermark stalled although every replica that it waits for had the records',
  risk: 'a leader serves a fetch while it has uncommitted records',
  pledge: 'always',
  say: (c: { partition: string; node: number; highWatermark: number; held: number; ms: number }) =>
    `the high watermark of ${c.partition} on leader ${c.node} is ${c.highWatermark}, ` +
    `although offsets below ${c.held} have been replicated for ${c.ms} ms`,
});
