/** Properties of the admin APIs. */
import { diagnostic, fromLoss, guarantee } from '../property.ts';

export const adminDurable = guarantee({
  name: 'admin-durable',
  headline: 'An administrative change is lost',
  sentence: 'at the end of the trial, a broker did not report an acknowledged admin change',
  risk: 'a broker is queried at the end, after an acknowledged admin change',
  appliesWhen: 'always',
  say: (c: { broker: number; what: string; told: string; owed: string }) =>
    `broker ${c.broker} reports ${c.what} as ${c.told}, but the acknowledged state is ${c.owed}`,
});

export const uncommittedMetadataReturned = guarantee({
  name: 'uncommitted-metadata-returned',
  headline: 'A broker reports metadata that nobody created',
  sentence: 'a broker reported a topic, partitions or a setting that no client requested',
  risk: 'a broker is queried after an admin change was requested',
  appliesWhen: 'always',
  say: (c: { broker: number; what: string; told: string }) =>
    `broker ${c.broker} reported ${c.what} as ${c.told}, which no client requested`,
});

export const adminApiConsistent = diagnostic({
  name: 'admin-api-consistent',
  dependsOn: 'time',
  headline: 'A broker reports the wrong cluster state',
  sentence:
    "on an idle cluster, a broker's admin responses kept differing from the real state " +
    '(brokers, quorum, partitions, logs, groups, producers, transactions)',
  risk: 'the final audit queries an idle cluster',
  appliesWhen: 'always',
  say: (c: { broker: number; what: string; told: string; is: string }) =>
    `broker ${c.broker} reports ${c.what} as ${c.told}, but the real state is ${c.is}`,
});

export const timeLookUp = guarantee({
  name: 'time-look-up',
  headline: 'A timestamp lookup returns the wrong offset',
  sentence: 'a timestamp lookup returned a record that is too old, or skipped an earlier match',
  risk: 'a timestamp lookup succeeds in a partition with acknowledged records',
  appliesWhen: 'committed-stays',
  follows: fromLoss,
  say: (c: {
    partition: string;
    asked: number;
    offset: number;
    timestamp: number;
    missed: number;
    missedTimestamp: number;
  }) =>
    `for the first record of ${c.partition} at or after timestamp ${c.asked}, the leader ` +
    'returned ' +
    (c.offset < 0 ? 'none' : `offset ${c.offset} with timestamp ${c.timestamp}`) +
    (c.missed < 0 ? '' : `, although offset ${c.missed} has timestamp ${c.missedTimestamp}`),
});

export const forwardedInTime = diagnostic({
  name: 'forwarded-in-time',
  dependsOn: 'time',
  headline: 'An admin request gets no response in time',
  sentence:
    'a CreateTopics, DeleteTopics, CreatePartitions or ElectLeaders request waited beyond its ' +
    "broker's request.timeout.ms",
  risk: 'a client sends such a request',
  say: (c: { node: number; api: string; ms: number; timeoutMs: number }) =>
    `node ${c.node} had not responded to ${c.api} after ${c.ms} ms; its request.timeout.ms is ` +
    `${c.timeoutMs}`,
});
