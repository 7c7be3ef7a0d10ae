/** Properties of recovery, availability and latency. */
import { diagnostic, guarantee } from '../property.ts';

export const failsOverInTime = diagnostic({
  name: 'fails-over-in-time',
  dependsOn: 'time',
  headline: 'A partition stays without a leader',
  sentence: 'after healing, a partition had no live leader within the time that its timeouts allow',
  risk: 'a partition has no live leader when the faults end',
  appliesWhen: 'always',
  say: (c: { partition: string; leader: number; boundMs: number }) =>
    `${c.boundMs} ms after healing ${c.partition} is ` +
    (c.leader < 0 ? 'without a leader' : `led by node ${c.leader}, which is down`),
});

export const availableWhenDegraded = diagnostic({
  name: 'available-when-degraded',
  dependsOn: 'time',
  headline: 'The cluster is unavailable during an outage that it should tolerate',
  sentence:
    'with no more machines down than the configuration tolerates and no other fault, a ' +
    'send was not acknowledged in time',
  risk: 'as many machines as the configuration tolerates are kept down',
  appliesWhen: 'always',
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

export const stableWhenIdle = diagnostic({
  name: 'stable-when-idle',
  dependsOn: 'time',
  headline: 'A process floods an idle cluster with requests',
  sentence: 'on an idle cluster, a process sent far more requests than its timeouts explain',
  risk: 'the cluster is idle',
  appliesWhen: 'always',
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

export const backgroundTasksComplete = diagnostic({
  name: 'background-tasks-complete',
  dependsOn: 'time',
  headline: "A broker's background task is overdue",
  sentence:
    'on an idle cluster, preferred leader election, retention or a flush.ms flush was long ' +
    'overdue',
  risk: 'at the end, a preferred leader election, a retention deletion or a flush is due',
  appliesWhen: 'always',
  say: (c: { node: number; partition: string; what: string; ms: number }) =>
    `node ${c.node} had to ${c.what} (${c.partition}) and did not within ${c.ms} ms`,
});

export const sendsComplete = guarantee({
  name: 'sends-complete',
  dependsOn: 'time',
  headline: 'A send never completes',
  sentence: 'after healing, a send did not complete within its delivery timeout',
  risk: 'a send is not acknowledged within a second',
  appliesWhen: 'always',
  say: (c: { producer: number; value: number }) =>
    `value ${c.value} was sent by p${c.producer} and the send never completed`,
});

export const availableAfterRecovery = diagnostic({
  name: 'available-after-recovery',
  dependsOn: 'time',
  headline: 'Sends fail on a healthy cluster',
  sentence: 'a valid send or transaction failed while the cluster was healthy',
  risk: 'records are sent after the cluster has healed',
  appliesWhen: 'always',
  say: (c: { by: string; value: number; topic: string; cause: string }) =>
    `value ${c.value}, sent by ${c.by} to ${c.topic} on a healthy cluster, failed: ${c.cause}`,
});

export const lowLatencyAfterRecovery = diagnostic({
  name: 'low-latency-after-recovery',
  dependsOn: 'time',
  headline: 'Sends are slow on a healthy cluster',
  sentence:
    'on a healthy cluster, half of the acks=all sends took longer than linger and ' +
    'replication require, which points to a wait for a timeout',
  risk: 'records are sent on a healthy cluster whose followers use long fetch waits',
  appliesWhen: 'always',
  say: (c: { count: number; tookMs: number; withinMs: number }) =>
    `half of ${c.count} sends took ${c.tookMs} ms or more; the limit is ${c.withinMs} ms`,
});

export const latencyPromised = guarantee({
  name: 'latency-promised',
  dependsOn: 'time',
  sentence: "on a healthy cluster, operations exceeded the scenario's latency bound",
  risk: 'the scenario sets a latency bound',
  appliesWhen: 'always',
  say: (c: { of: string; percentile: number; withinMs: number; tookMs: number; count: number }) =>
    `${c.percentile} % of ${c.count} operations (${c.of}) took up to ${c.tookMs} ms; the ` +
    `bound is ${c.withinMs} ms`,
});

export const availabilityPromised = guarantee({
  name: 'availability-promised',
  dependsOn: 'time',
  sentence: "no operation completed for longer than the scenario's availability bound",
  risk: 'the scenario sets an availability bound',
  appliesWhen: 'always',
  say: (c: { of: string; withinMs: number; silentMs: number }) =>
    `no operation (${c.of}) completed for ${c.silentMs} ms although some were pending; the ` +
    `bound is ${c.withinMs} ms`,
});

export const wakesWaitingRequests = diagnostic({
  name: 'wakes-waiting-requests',
  dependsOn: 'time',
  headline: 'A broker does not wake a waiting request',
  sentence:
    'a Fetch kept waiting after its records were available, a Produce after its ' +
    'records were committed or, with acks=1, flushed, or a DeleteRecords after they were deleted',
  risk: 'the records that a Fetch or Produce request waits for arrive',
  say: (c: { node: number; api: string; partition: string; ms: number }) =>
    `node ${c.node} responded to a ${c.api} request ${c.ms} ms after its records in ` +
    `${c.partition} were ${{ Fetch: 'available', DeleteRecords: 'deleted' }[c.api] ?? 'stored'}`,
});

export const respondsAtTimeout = diagnostic({
  name: 'responds-at-timeout',
  dependsOn: 'time',
  headline: "A broker does not keep to a request's timeout",
  sentence:
    'a Fetch, Produce or DeleteRecords request waited beyond its timeout, or a Produce or ' +
    'DeleteRecords request timed out early',
  risk: 'a request waits until its timeout',
  say: (c: { node: number; api: string; ms: number; timeoutMs: number }) =>
    `node ${c.node} ${c.ms < c.timeoutMs ? 'timed out' : 'had not responded to'} a ${c.api} ` +
    `request after ${c.ms} ms; its timeout is ${c.timeoutMs} ms`,
});

export const brokerChangeCompletes = diagnostic({
  name: 'broker-change-completes',
  dependsOn: 'time',
  headline: 'A broker is not added or removed',
  sentence:
    'after healing, an added broker did not get its replicas in time, or a removed broker was ' +
    'not drained, stopped and unregistered',
  risk: 'the plan adds or removes a broker',
  appliesWhen: 'always',
  say: (c: { kind: string; broker: number; step: string; withinMs: number }) =>
    `${c.kind} of broker ${c.broker} was still ${c.step} after a further ${c.withinMs} ms`,
});
