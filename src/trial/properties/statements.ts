/** Properties of what nodes say in their answers, judged as they say it. */
import { fromLoss, property } from './property.ts';

export const answersInEpoch = property({
  name: 'answers-in-epoch',
  sentence: 'a broker answered a fetch that named another leader epoch than its own',
  risk: 'a fetch names a leader epoch that is over',
  riskMark: 'fetch-fenced',
  pledge: 'always',
  say: (c: { partition: string; node: number; asked: number; epoch: number }) =>
    `node ${c.node} answered a fetch of ${c.partition} in epoch ${c.asked}, and is in ${c.epoch}`,
});

export const showsCommitted = property({
  name: 'shows-what-is-committed',
  sentence: 'a broker told a high watermark, or gave a consumer records, beyond what is committed',
  risk: 'a consumer is given records',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    partition: string;
    node: number;
    highWatermark: number;
    offset: number;
    committed: number;
  }) =>
    `node ${c.node} told the high watermark ${c.highWatermark} of ${c.partition}` +
    `${c.offset < 0 ? '' : ` and gave records from offset ${c.offset} on`}, but what is below ` +
    `${c.committed} is committed`,
});

export const listsWhatIsCommitted = property({
  name: 'lists-what-is-committed',
  sentence:
    'a leader listed an offset beyond what is committed, or an end of its log below what its ' +
    'predecessors had committed',
  risk: 'a leader is asked where its log ends, and one before it has committed records',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} listed offset ${c.offset} of ${c.partition}, but what is below ` +
    `${c.committed} is committed`,
});

export const showsWhatIsDecided = property({
  name: 'shows-what-is-decided',
  sentence:
    'a broker told a last stable offset, or gave a reader of committed records an offset, beyond ' +
    'the beginning of an open transaction',
  risk: 'a broker tells how far a partition can be read that has an open transaction',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; upTo: number; firstOpen: number }) =>
    `node ${c.node} told that all of ${c.partition} below offset ${c.upTo} is decided, but a ` +
    `transaction that begins at ${c.firstOpen} is open`,
});

export const ackedWhenCommitted = property({
  name: 'acked-when-committed',
  sentence: 'a produce with acks=all was answered with success before its records were committed',
  risk: 'a produce with acks=all is answered with success',
  pledge: 'committed-stays',
  follows: fromLoss,
  say: (c: { partition: string; node: number; offset: number; committed: number }) =>
    `node ${c.node} acknowledged offset ${c.offset} of ${c.partition} when what is below ` +
    `${c.committed} was committed`,
});

export const heedsFormerLife = property({
  name: 'heeds-a-former-life',
  sentence:
    'a leader answered a fetch of a process that another has replaced, or a replica came into an ' +
    'ISR for what such a process had',
  risk: 'a replica comes into an ISR',
  pledge: 'always',
  say: (c: { node: number; of: number; epoch: number; registered: number; partition: string }) =>
    `node ${c.node} ${c.partition === '' ? 'answered a fetch of' : `let into ${c.partition}`} node ` +
    `${c.of} as of broker epoch ${c.epoch}, and ${c.registered} is registered`,
});

export const voteIsKept = property({
  name: 'vote-is-kept',
  sentence: 'a voter told its vote before it was on its disk for good',
  risk: 'a voter votes for another',
  pledge: 'always',
  say: (c: { node: number; candidate: number; epoch: number; onDisk: string }) =>
    `node ${c.node} voted for node ${c.candidate} in epoch ${c.epoch}; its disk has ${c.onDisk}`,
});

export const askedBeforeElected = property({
  name: 'asked-before-elected',
  sentence: 'a voter raised the epoch of the quorum though no majority had said it would elect it',
  risk: 'a voter of several stands for election',
  pledge: 'always',
  say: (c: { node: number; epoch: number; would: readonly number[]; needed: number }) =>
    `node ${c.node} stood for election in epoch ${c.epoch} with ${c.would.length + 1} of ` +
    `${c.needed} voters for it`,
});

export const leadsWithMajority = property({
  name: 'leads-with-majority',
  sentence: 'a controller went on though it had not heard a majority within its time-outs',
  risk: 'a controller answers though it has not heard a majority for so long',
  pledge: 'always',
  say: (c: { node: number; epoch: number; seconds: number }) =>
    `node ${c.node} is still the controller in epoch ${c.epoch}, ${c.seconds} s after it had a majority`,
});

export const numbersInOrder = property({
  name: 'numbers-in-order',
  sentence:
    'an idempotent producer left out sequence numbers, or did not begin at 0 under another epoch',
  risk: 'a producer sends to a partition under another epoch than before',
  pledge: 'always',
  say: (c: {
    machine: string;
    partition: string;
    epoch: number;
    sequence: number;
    expected: number;
  }) =>
    `${c.machine} sent sequence ${c.sequence} to ${c.partition} in its epoch ${c.epoch}, where ` +
    `${c.expected} is next`,
});

export const onlyVotersVote = property({
  name: 'only-voters-vote',
  sentence: 'a voter whose disk was replaced votes, or stands for election, as if it were the same',
  risk: 'the disk of a voter is replaced',
  pledge: 'always',
  say: (c: { node: number; epoch: number; does: string }) =>
    `node ${c.node} ${c.does} in epoch ${c.epoch}, though its disk was replaced`,
});

export const votesForCompleteLogs = property({
  name: 'votes-for-complete-logs',
  sentence: 'a voter voted, or said that it would, for one whose metadata log ends before its own',
  risk: 'a voter votes, or says that it would',
  pledge: 'always',
  say: (c: {
    node: number;
    candidate: number;
    ends: number;
    inEpoch: number;
    own: number;
    ownEpoch: number;
  }) =>
    `node ${c.node}, whose log ends at ${c.own} in epoch ${c.ownEpoch}, is for node ${c.candidate}, ` +
    `whose log ends at ${c.ends} in epoch ${c.inEpoch}`,
});

export const healthyControllerStays = property({
  name: 'healthy-controller-stays',
  sentence: 'a voter stood for election while the controller was in touch with a majority',
  risk: 'a voter stands for election while another hears from its leader',
  pledge: 'always',
  say: (c: { node: number; epoch: number; leader: number; refusing: readonly number[] }) =>
    `node ${c.node} stood for election in epoch ${c.epoch}, though node ${c.leader} led and ` +
    `node ${c.refusing.join(', ')} heard from it`,
});

export const highWatermarkMoves = property({
  name: 'high-watermark-moves',
  sentence: 'a high watermark stood still though every replica that it waits for had the records',
  risk: 'a leader answers a fetch while it has records that are not committed',
  pledge: 'always',
  say: (c: { partition: string; node: number; highWatermark: number; held: number; ms: number }) =>
    `the high watermark of ${c.partition} on leader ${c.node} is ${c.highWatermark}, though all ` +
    `below ${c.held} is where it must be for ${c.ms} ms`,
});
