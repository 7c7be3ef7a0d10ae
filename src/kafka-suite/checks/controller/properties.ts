/** Properties of the controller's decisions and the metadata that nodes apply. */
import { diagnostic, guarantee } from '../property.ts';

export const fencedBySession = diagnostic({
  name: 'fenced-by-session',
  dependsOn: 'time',
  headline: 'A controller fences a broker too early or too late',
  sentence:
    'a controller fenced a broker before its session had expired, or did not fence one whose ' +
    'session had expired',
  risk: 'a broker is fenced without requesting it',
  say: (c: {
    node: number;
    broker: number;
    fenced: boolean;
    silentMs: number;
    sessionMs: number;
  }) =>
    `controller ${c.node} has ${c.fenced ? '' : 'not '}fenced broker ${c.broker} after ` +
    `${c.silentMs} ms without a heartbeat; the session timeout is ${c.sessionMs} ms`,
});

export const decidesOnCommitted = diagnostic({
  name: 'decides-on-committed',
  headline: 'A controller responds from uncommitted state',
  sentence: 'a controller responded to a request before its earlier decisions were committed',
  risk: 'a heartbeat response waits for the quorum',
  say: (c: { node: number; offset: number }) =>
    `controller ${c.node} responded to a heartbeat based on the uncommitted record at ` +
    `offset ${c.offset} of the metadata log`,
});

export const producerIdsDiffer = guarantee({
  name: 'producer-ids-differ',
  headline: 'Two producers have the same id',
  sentence: 'a producer id was assigned to two producers',
  risk: 'a second producer requests an id',
  say: (c: { node: number; producerId: number; first: number }) =>
    `node ${c.node} assigned producer id ${c.producerId}, which node ${c.first} had ` +
    'already assigned',
});

export const metadataAsLogged = diagnostic({
  name: 'metadata-as-logged',
  headline: 'Nodes disagree about the metadata',
  sentence:
    "at the end, a node's metadata (brokers, topics, partitions, settings, features, " +
    'producer ids) differed from the metadata log',
  risk: 'a node with comparable metadata is up at the end',
  appliesWhen: 'always',
  say: (c: { node: number; offset: number; has: string; lacks: string }) =>
    `node ${c.node} has applied the metadata log up to ${c.offset}, and ` +
    (c.has === '' ? `lacks "${c.lacks}"` : `says "${c.has}"`) +
    (c.has === '' || c.lacks === '' ? '' : ` instead of "${c.lacks}"`),
});

export const settingsAsCommitted = diagnostic({
  name: 'settings-as-committed',
  headline: 'A replica uses the wrong setting',
  sentence:
    'at the end, a replica used a setting that differs from the metadata log and its ' +
    "node's configuration",
  risk: 'a replica is up at the end and settings were committed',
  appliesWhen: 'always',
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

export const heedsFormerLife = diagnostic({
  name: 'stale-broker-epoch-accepted',
  sentence:
    'a leader served a fetch with a stale broker epoch, or added a replica to the ISR ' +
    'based on one',
  risk: 'a replica joins an ISR',
  appliesWhen: 'always',
  say: (c: { node: number; of: number; epoch: number; registered: number; partition: string }) =>
    `node ${c.node} ` +
    `${c.partition === '' ? 'served a fetch from' : `added to the ISR of ${c.partition}`} ` +
    `node ${c.of} with broker epoch ${c.epoch}, but the registered epoch is ${c.registered}`,
});

export const controllerResponseMatchesLog = diagnostic({
  name: 'controller-response-matches-log',
  headline: 'A controller decides a request wrongly',
  sentence:
    "a controller's response to an ISR proposal, registration, heartbeat or election did not " +
    'follow from its metadata log, or it misread a broker epoch',
  risk: 'a controller decides such a request',
  say: (c: { node: number; api: string; broker: number; problem: string }) =>
    `controller ${c.node} decided ${c.api}${c.broker < 0 ? '' : ` from broker ${c.broker}`} ` +
    `wrongly: ${c.problem}`,
});

export const legalPartitionChange = diagnostic({
  name: 'legal-partition-change',
  headline: 'A controller changes a partition wrongly',
  sentence: 'a metadata record left a partition with the wrong leader, epochs, ISR or ELR',
  risk: 'the controller changes a partition',
  say: (c: { partition: string; record: number; problem: string }) =>
    `${c.partition} is wrong after offset ${c.record} of the metadata log: ${c.problem}`,
});

export const brokerReportsItsState = diagnostic({
  name: 'broker-reports-its-state',
  headline: 'A broker misreports its state',
  sentence: 'a broker reported a wrong metadata offset, or a clean shutdown that did not happen',
  risk: 'a broker sends a heartbeat',
  say: (c: { node: number; field: string; value: number; fact: string }) =>
    `broker ${c.node} sent ${c.field}=${c.value}, but ${c.fact}`,
});

export const brokerFollowsLifecycle = diagnostic({
  name: 'broker-follows-lifecycle',
  headline: 'A broker skips a step of its start-up or shutdown',
  sentence:
    'a broker asked to be unfenced before it had caught up, or shut down without handing over ' +
    'its leaderships',
  risk: 'a broker sends a heartbeat',
  say: (c: { node: number; what: string }) => `broker ${c.node} ${c.what}`,
});
