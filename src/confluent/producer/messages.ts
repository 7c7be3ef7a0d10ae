/** Converts between the arguments and reports of `produce` and the records of our client. */

import type { RecordHeader } from '../../kafka/client/produce/producer-types.ts';
import { produceApi } from '../../kafka/protocol/apis/00-produce.ts';
import { decodeRequest, decodeRequestHeader } from '../../kafka/protocol/message.ts';
import { readRecords } from '../../kafka/records/reader.ts';
import { utf8 } from '../../kafka/security/sasl/encoding.ts';
import { union } from '../../node-runtime/probe/work.ts';
import type { Bridge, Site } from '../bridge.ts';
import type { Session } from '../connection/session.ts';
import type { Delivery, Message } from './outbox.ts';

/** Copies, because the application may reuse its buffer. */
function bytesOf(given: unknown): Uint8Array | null {
  if (!ArrayBuffer.isView(given)) return null;
  return new Uint8Array(given.buffer, given.byteOffset, given.byteLength).slice();
}

function headerOf(given: object): RecordHeader {
  const [key, value] = Object.entries(given)[0] ?? [];
  const bytes = typeof value === 'string' ? utf8(value) : bytesOf(value);
  if (bytes === null) throw new Error('Header value must be a string or buffer');
  return { key: key!, value: bytes };
}

/** Takes the arguments of `produce`, and throws what the addon throws. */
export function messageOf(bridge: Bridge, values: readonly unknown[]): Message {
  const [topic, partition, payload, key, timestamp, opaque, headers] = values;
  const value = bytesOf(payload);
  if (value === null && payload !== null) throw new Error('Message must be a buffer or null');
  if (typeof (timestamp ?? 0) !== 'number') throw new Error('Timestamp must be a number');
  return {
    topic: String(topic),
    partition: Math.max(-1, Number(partition ?? -1) | 0),
    key: key === null || key === undefined ? null : (bytesOf(key) ?? utf8(String(key))),
    value,
    headers: Array.isArray(headers) ? headers.map(headerOf) : [],
    timestamp: Math.trunc(timestamp as number) || bridge.host.clock.wallMs(),
    opaque,
    site: bridge.site(),
  };
}

export function reportForJs(
  { bufferOf }: Bridge,
  { topic, partition, key, value, opaque }: Message,
  { offset, timestamp }: Delivery,
  hasValue: boolean,
): object {
  return {
    ...{ topic, partition, offset, key: key && bufferOf(key) },
    ...(opaque !== undefined && { opaque }),
    ...(timestamp >= 0 && { timestamp }),
    ...(hasValue && { value: value && bufferOf(value) }),
    size: value?.length ?? 0,
  };
}

/** The line that produced the first record of a Produce request, and the work of all. */
export function siteOfProduce(session: Session, sent: Iterable<Message>, frame: Uint8Array): Site {
  const { apiVersion } = decodeRequestHeader(frame, 4);
  const { name, topicId, partitionData } = decodeRequest(produceApi, apiVersion, frame, 4).body
    .topicData[0]!;
  const topic = name || session.parts.cache.topicNameOf(topicId);
  const { index, records } = partitionData[0]!;
  const times = new Set(readRecords(records!).map(({ timestamp }) => timestamp));
  const causes = [...sent]
    .filter((one) => one.topic === topic && one.partition === index && times.has(one.timestamp))
    .map(({ site }) => site);
  return { site: causes[0]?.site ?? null, work: union(causes.map((one) => one?.work ?? null)) };
}
