/** Properties of elections in the metadata quorum. */
import { diagnostic } from '../property.ts';

export const voteIsKept = diagnostic({
  name: 'vote-is-kept',
  sentence: 'a voter sent its vote before the vote was durable on disk',
  risk: 'a voter votes for another node',
  appliesWhen: 'always',
  say: (c: { node: number; candidate: number; epoch: number; onDisk: string }) =>
    `node ${c.node} voted for node ${c.candidate} in epoch ${c.epoch}; its disk has ${c.onDisk}`,
});

export const preVoteBeforeElection = diagnostic({
  name: 'pre-vote-before-election',
  sentence: 'a voter raised the quorum epoch without winning a pre-vote',
  risk: 'a voter starts an election in a quorum of several nodes',
  appliesWhen: 'always',
  say: (c: { node: number; epoch: number; would: readonly number[]; needed: number }) =>
    `node ${c.node} started an election in epoch ${c.epoch} with ${c.would.length + 1} of ` +
    `the required ${c.needed} pre-votes`,
});

export const leadsWithMajority = diagnostic({
  name: 'leads-with-majority',
  dependsOn: 'time',
  sentence:
    'a controller stayed leader although it had not heard from a majority within its timeouts',
  risk: 'a controller responds after a long time without contact with a majority',
  appliesWhen: 'always',
  say: (c: { node: number; epoch: number; seconds: number }) =>
    `node ${c.node} is still the controller in epoch ${c.epoch}, ${c.seconds} s after its ` +
    'last contact with a majority',
});

export const onlyVotersVote = diagnostic({
  name: 'only-voters-vote',
  sentence: 'a voter whose disk was replaced voted or started an election under its old identity',
  risk: 'the disk of a voter is replaced',
  appliesWhen: 'always',
  say: (c: { node: number; epoch: number; does: string }) =>
    `node ${c.node} ${c.does} in epoch ${c.epoch}, although its disk was replaced`,
});

export const votesForCompleteLogs = diagnostic({
  name: 'votes-for-complete-logs',
  sentence:
    'a voter granted a vote or pre-vote to a candidate whose metadata log is behind its own',
  risk: 'a voter grants a vote or a pre-vote',
  appliesWhen: 'always',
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

export const healthyControllerStays = diagnostic({
  name: 'healthy-controller-stays',
  dependsOn: 'time',
  sentence: 'a voter started an election while the controller was in contact with a majority',
  risk: 'a voter starts an election while another voter hears from the leader',
  appliesWhen: 'always',
  say: (c: { node: number; epoch: number; leader: number; refusing: readonly number[] }) =>
    `node ${c.node} started an election in epoch ${c.epoch}, although node ${c.leader} was ` +
    `leader and node ${c.refusing.join(', ')} heard from it`,
});

export const singleVote = diagnostic({
  name: 'single-vote',
  headline: 'A voter votes twice',
  sentence: 'a voter voted for two candidates in one epoch',
  risk: 'a voter gets a second vote request in the same epoch',
  riskMark: 'vote-asked-again',
  appliesWhen: 'always',
  say: (c: { node: number; epoch: number; first: number; second: number }) =>
    `node ${c.node} voted for node ${c.first} and for node ${c.second} in epoch ${c.epoch}`,
});

export const snapshotAsLogged = diagnostic({
  name: 'snapshot-as-logged',
  headline: 'A snapshot differs from the metadata log',
  sentence: "a node's metadata after loading a snapshot differed from the log up to that offset",
  risk: 'a node loads a snapshot',
  appliesWhen: 'always',
  say: (c: { node: number; offset: number; has: string; lacks: string }) =>
    `node ${c.node} has loaded a snapshot of the metadata log up to ${c.offset}, and ` +
    (c.has === '' ? `lacks "${c.lacks}"` : `says "${c.has}"`) +
    (c.has === '' || c.lacks === '' ? '' : ` instead of "${c.lacks}"`),
});

export const trimsBelowSnapshot = diagnostic({
  name: 'trims-below-snapshot',
  sentence: 'a node deleted metadata records that none of its durable snapshots contains',
  risk: 'a node deletes the start of its metadata log',
  appliesWhen: 'always',
  say: (c: { node: number; start: number; covered: number }) =>
    `node ${c.node} deleted its metadata log below offset ${c.start}, but its newest snapshot ` +
    `ends at ${c.covered}`,
});

export const metadataLogBounded = diagnostic({
  name: 'metadata-log-bounded',
  dependsOn: 'time',
  sentence: "at the end, a node's metadata log was overdue for a snapshot or for deletion",
  risk: 'a node that has a snapshot is up at the end',
  appliesWhen: 'always',
  say: (c: { node: number; setting: string; bytes: number; limit: number }) =>
    `node ${c.node} keeps ${c.bytes} bytes of metadata, although ${c.setting} is ${c.limit}`,
});

export const oneVoterAtATime = diagnostic({
  name: 'one-voter-at-a-time',
  sentence:
    'a leader changed several voters at once, or changed one before its epoch and the previous ' +
    'change were committed',
  risk: 'a leader changes the voters',
  appliesWhen: 'always',
  say: (c: { node: number; voters: readonly number[]; problem: string }) =>
    `node ${c.node} changed the voters to ${c.voters.join(', ')}, although ${c.problem}`,
});

export const voterChangeCommitted = diagnostic({
  name: 'voter-change-committed',
  sentence: 'a voter change was acknowledged before it was committed',
  risk: 'a voter change is acknowledged',
  appliesWhen: 'always',
  say: (c: { change: string; voter: number }) =>
    `the request to ${c.change} voter ${c.voter} succeeded, but no such change is committed`,
});

export const votersAsLogged = diagnostic({
  name: 'voters-as-logged',
  headline: 'A node has the wrong voters',
  sentence: "a node's committed voters differed from those in the metadata log",
  risk: 'a node learns that a voter change is committed',
  say: (c: {
    node: number;
    offset: number;
    voters: readonly number[];
    logged: readonly number[];
  }) =>
    `node ${c.node} has the voters ${c.voters.join(', ')} as of offset ${c.offset}, but the log ` +
    `has ${c.logged.join(', ')}`,
});

export const quorumResponseMatchesState = diagnostic({
  name: 'quorum-response-matches-state',
  headline: 'A voter decides a request wrongly',
  sentence:
    'a quorum member accepted a request of another epoch, rejected its own epoch, refused a ' +
    'vote without a cause, or granted one as the leader',
  risk: 'a quorum request has another epoch, or an up-to-date candidate is refused',
  say: (c: {
    node: number;
    role: string;
    epoch: number;
    api: string;
    requested: number;
    response: string;
  }) =>
    `node ${c.node} (${c.role} in epoch ${c.epoch}) responded to ${c.api} of epoch ` +
    `${c.requested} with ${c.response}`,
});
