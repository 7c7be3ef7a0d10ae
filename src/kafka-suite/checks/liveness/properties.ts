/** Properties of leaders, votes, epochs, and of the cluster as a whole. */
import { property } from '../../../harness/check/property.ts';

export const singleLeader = property({
  name: 'single-leader',
  headline: 'Two nodes lead at once',
  sentence: 'a partition or the quorum had two leaders in one epoch',
  risk: 'leadership moves to another node',
  pledge: 'always',
  say: (c: { what: string; epoch: number; first: number; second: number }) =>
    `nodes ${c.first} and ${c.second} both lead ${c.what} in epoch ${c.epoch}`,
});

export const singleVote = property({
  name: 'single-vote',
  headline: 'A voter votes twice',
  sentence: 'a voter voted for two candidates in one epoch',
  risk: 'a voter gets a second vote request in the same epoch',
  riskMark: 'vote-asked-again',
  pledge: 'always',
  say: (c: { node: number; epoch: number; first: number; second: number }) =>
    `node ${c.node} voted for node ${c.first} and for node ${c.second} in epoch ${c.epoch}`,
});

export const monotonicEpoch = property({
  name: 'monotonic-epoch',
  headline: 'An epoch decreases',
  sentence: 'a leader epoch, partition epoch or quorum epoch decreased',
  risk: 'an epoch increases',
  pledge: 'always',
  say: (c: { what: string; before: number; now: number }) =>
    `the ${c.what} went from ${c.before} to ${c.now}`,
});

export const inSyncLives = property({
  name: 'in-sync-lives',
  sentence:
    'a fenced broker was leader or in an ISR, or a broker in controlled shutdown joined an ' +
    'ISR or was elected',
  risk: 'a broker joins an ISR or is elected',
  pledge: 'always',
  say: (c: { partition: string; node: number; is: string; leads: boolean }) =>
    `node ${c.node} ${c.leads ? 'leads' : 'is in the ISR of'} ${c.partition}, and is ${c.is}`,
});

export const uncleanReturnNoticed = property({
  name: 'unclean-return-noticed',
  sentence:
    'a broker that registered after an unclean shutdown still counted as in sync or as an ' +
    'eligible leader',
  risk: 'a broker restarts after an unclean shutdown',
  pledge: 'always',
  say: (c: { partition: string; node: number }) =>
    `node ${c.node} restarted after an unclean shutdown but can still be elected leader of ` +
    `${c.partition}`,
});

export const failsOverInTime = property({
  name: 'fails-over-in-time',
  headline: 'A partition stays without a leader',
  sentence: 'after healing, a partition had no live leader within the time that its timeouts allow',
  risk: 'a partition has no live leader when the faults end',
  pledge: 'always',
  say: (c: { partition: string; leader: number; boundMs: number }) =>
    `${c.boundMs} ms after healing ${c.partition} is ` +
    (c.leader < 0 ? 'without a leader' : `led by node ${c.leader}, which is down`),
});

export const servesWithout = property({
  name: 'serves-without',
  headline: 'The cluster is unavailable during an outage that it should tolerate',
  sentence:
    'with no more machines down than the configuration tolerates and no other fault, a ' +
    'send was not acknowledged in time',
  risk: 'as many machines as the configuration tolerates are kept down',
  pledge: 'always',
  say: (c: {
    producer: number;
    value: number;
    topic: string;
    down: readonly string[];
    ms: number;
  }) =>
    `value ${c.value}, which p${c.producer} sent to ${c.topic}, was not acknowledged ${c.ms} ms ` +
    `after ${c.down.join(', ')} went down`,
});

export const converges = property({
  name: 'converges',
  headline: 'The cluster does not recover',
  sentence: 'after healing, the cluster did not become healthy within the time limit',
  risk: 'the cluster is unhealthy when the faults end',
  pledge: 'always',
  say: (c: { obstacle: string }) => c.obstacle,
});

export const quietAtRest = property({
  name: 'quiet-at-rest',
  headline: 'A process floods an idle cluster with requests',
  sentence: 'on an idle cluster, a process sent far more requests than its timeouts explain',
  risk: 'the cluster is idle',
  pledge: 'always',
  say: (c: {
    machine: string;
    peer: string;
    api: string;
    count: number;
    most: number;
    ms: number;
  }) =>
    `${c.machine} sent ${c.count} ${c.api} requests to ${c.peer} in ${c.ms} ms; the limit ` +
    `is ${c.most}`,
});

export const choresDone = property({
  name: 'chores-done',
  headline: "A broker's background task is overdue",
  sentence:
    'on an idle cluster, preferred leader election, retention or a flush.ms flush was long ' +
    'overdue',
  risk: 'at the end, a preferred leader election, a retention deletion or a flush is due',
  pledge: 'always',
  say: (c: { node: number; partition: string; what: string; ms: number }) =>
    `node ${c.node} had to ${c.what} (${c.partition}) and did not within ${c.ms} ms`,
});

export const unhandledException = property({
  name: 'unhandled-exception',
  headline: 'An exception is not handled',
  sentence: 'a node or a client threw an exception that was not handled',
  risk: 'a fault takes effect',
  pledge: 'always',
  say: (c: { machine: string; message: string }) => `${c.machine} threw: ${c.message}`,
});

export const metadataAsLogged = property({
  name: 'metadata-as-logged',
  headline: 'Nodes disagree about the metadata',
  sentence:
    "at the end, a node's metadata (brokers, topics, partitions, settings, features, " +
    'producer ids) differed from the metadata log',
  risk: 'a node with comparable metadata is up at the end',
  pledge: 'always',
  say: (c: { node: number; offset: number; has: string; lacks: string }) =>
    `node ${c.node} has applied the metadata log up to ${c.offset}, and ` +
    (c.has === '' ? `lacks "${c.lacks}"` : `says "${c.has}"`) +
    (c.has === '' || c.lacks === '' ? '' : ` instead of "${c.lacks}"`),
});

export const settingsAsCommitted = property({
  name: 'settings-as-committed',
  headline: 'A replica uses the wrong setting',
  sentence:
    'at the end, a replica used a setting that differs from the metadata log and its ' +
    "node's configuration",
  risk: 'a replica is up at the end and settings were committed',
  pledge: 'always',
  say: (c: {
    partition: string;
    node: number;
    by: string;
    setting: string;
    used: string;
    committed: string;
  }) =>
    `the ${c.by} of ${c.partition} on node ${c.node} uses ${c.setting}=${c.used} instead ` +
    `of ${c.committed}`,
});
