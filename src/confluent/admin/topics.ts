/** Requests about topics and brokers, with results in the addon's shapes. */

import type { Uuid } from '../../base/ids.ts';
import { zeroUuid } from '../../base/ids.ts';
import { encodeUuid, uuidBytes } from '../../base/uuid.ts';
import type { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import { type MetadataResponse, metadataApi } from '../../kafka/protocol/apis/03-metadata.ts';
import { createTopicsApi } from '../../kafka/protocol/apis/19-create-topics.ts';
import { deleteTopicsApi } from '../../kafka/protocol/apis/20-delete-topics.ts';
import { createPartitionsApi } from '../../kafka/protocol/apis/37-create-partitions.ts';
import type { Api, RequestInput, ResponseOf } from '../../kafka/protocol/schema.ts';
import { toBase64 } from '../../kafka/security/sasl/encoding.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes, Failure, plainError } from '../errors.ts';

/** Repeats a request until a broker responds, or the call's time is over. */
export async function ask<A extends Api>(
  call: AdminCall,
  api: A,
  body: RequestInput<A>,
): Promise<ResponseOf<A>> {
  for (;;) {
    const { response } = await call.ask(api, body);
    if (response !== null) return response;
    await call.pause();
  }
}

/** Null asks for all topics. The response also fills the client's cache, as in librdkafka. */
export async function requestMetadata(
  session: Session,
  names: readonly string[] | null,
  timeoutMs: number,
): Promise<MetadataResponse> {
  const { settings, cache } = session.parts;
  const topics = names?.map((name) => ({ name })) ?? null;
  const body = { topics, allowAutoTopicCreation: settings.allowAutoTopicCreation };
  try {
    const response = await ask(session.call('metadata', timeoutMs), metadataApi, body);
    cache.apply(response);
    return response;
  } catch (error) {
    const timeout = session.network.isConnected ? codes.timedOut : codes.transport;
    throw new Failure(codeOf(error, timeout));
  }
}

export const metadataForJs = ({ brokers, topics }: MetadataResponse): object => ({
  orig_broker_id: brokers[0]?.nodeId ?? -1,
  orig_broker_name: `${brokers[0]?.host}:${brokers[0]?.port}/${brokers[0]?.nodeId}`,
  topics: topics.map(({ name, partitions }) => ({
    name,
    partitions: inOrder(partitions).map((one) => ({
      id: one.partitionIndex,
      leader: one.leaderId,
      replicas: [...one.replicaNodes],
      isrs: [...one.isrNodes],
    })),
  })),
  brokers: brokers.map(({ nodeId, host, port }) => ({ id: nodeId, host, port })),
});

const inOrder = (partitions: MetadataResponse['topics'][number]['partitions']) =>
  partitions.toSorted((a, b) => a.partitionIndex - b.partitionIndex);

/** The operations in a bit set. Nothing if they were not requested. */
export function operationsIn(bits: number): { authorizedOperations?: number[] } {
  if (bits < 0) return {};
  const all = Array.from({ length: 13 }, (_, operation) => operation);
  return { authorizedOperations: all.filter((operation) => (bits >> operation) & 1) };
}

function uuidForJs(id: Uuid): object {
  const bytes = new Uint8Array(uuidBytes);
  encodeUuid(id, bytes, 0);
  const view = new DataView(bytes.buffer);
  return {
    mostSignificantBits: view.getBigInt64(0),
    leastSignificantBits: view.getBigInt64(8),
    base64: toBase64(bytes).replaceAll('=', ''),
  };
}

export async function describeTopics(
  call: AdminCall,
  names: readonly string[],
  includeTopicAuthorizedOperations: boolean,
): Promise<object[]> {
  const { brokers, topics } = await ask(call, metadataApi, {
    topics: names.map((name) => ({ name })),
    allowAutoTopicCreation: false,
    includeTopicAuthorizedOperations,
  });
  const nodeOf = (id: number): object => {
    const { host = '', port = 0, rack = null } = brokers.find((one) => one.nodeId === id) ?? {};
    return { id, host, port, ...(rack !== null && { rack }) };
  };
  const asked = topics.toSorted((a, b) => names.indexOf(a.name!) - names.indexOf(b.name!));
  return asked.map((topic) => ({
    name: topic.name,
    topicId: uuidForJs(topic.topicId),
    isInternal: topic.isInternal,
    ...(topic.errorCode !== 0 && { error: plainError(topic.errorCode) }),
    ...(topic.errorCode === 0 ? operationsIn(topic.topicAuthorizedOperations) : {}),
    partitions: inOrder(topic.partitions).map((one) => ({
      partition: one.partitionIndex,
      leader: one.leaderId < 0 ? null : nodeOf(one.leaderId),
      isr: one.isrNodes.map(nodeOf),
      replicas: one.replicaNodes.map(nodeOf),
    })),
  }));
}

/** librdkafka does not send a change again if its response is lost. */
async function change<A extends Api>(
  call: AdminCall,
  api: A,
  body: RequestInput<A>,
): Promise<ResponseOf<A>> {
  for (;;) {
    const { response, maybeDone } = await call.ask(api, body);
    if (response !== null) return response;
    if (maybeDone) throw new Failure(call.leftMs > 1 ? codes.transport : codes.timedOut);
    await call.pause();
  }
}

function check(results: readonly { errorCode: number; errorMessage?: string | null }[]): void {
  const failed = results.find(({ errorCode }) => errorCode !== 0);
  if (failed !== undefined) throw new Failure(failed.errorCode, failed.errorMessage ?? undefined);
}

/** Throws at once if `given` is not a topic. */
export function newTopicOf(given: unknown) {
  const { topic, num_partitions, replication_factor, config } = Object(given);
  const configs = Object.entries(config ?? {}).map(([name, value]) => {
    if (typeof value !== 'string')
      throw new Error('Config values must all be provided as strings.');
    return { name, value };
  });
  const count = (value: unknown): number => (typeof value === 'number' ? value | 0 : 0);
  return {
    name: String(topic ?? ''),
    numPartitions: count(num_partitions),
    replicationFactor: count(replication_factor),
    assignments: [],
    configs,
  };
}

export async function createTopic(call: AdminCall, topic: ReturnType<typeof newTopicOf>) {
  check((await change(call, createTopicsApi, { topics: [topic], timeoutMs: call.leftMs })).topics);
}

export async function deleteTopic(call: AdminCall, name: string): Promise<void> {
  const body = {
    topics: [{ name, topicId: zeroUuid }],
    topicNames: [name],
    timeoutMs: call.leftMs,
  };
  const { responses } = await change(call, deleteTopicsApi, body);
  check(responses.map(({ errorCode }) => ({ errorCode })));
}

export async function createPartitions(call: AdminCall, name: string, count: number) {
  const body = { topics: [{ name, count, assignments: null }], timeoutMs: call.leftMs };
  check((await change(call, createPartitionsApi, { ...body, validateOnly: false })).results);
}
