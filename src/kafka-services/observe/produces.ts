/** Records the batches that clients produce, and their outcomes. */

import type { ProduceRequest, ProduceResponse } from '../../kafka/protocol/apis/00-produce.ts';
import { batchHeaderSize, crc, hasProducerId, recordCount } from '../../kafka/records/batch.ts';
import { type Codecs, decoderOf } from '../load/schemas.ts';
import { noRecords } from './contents.ts';
import type { ProduceEvent } from './observed.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';
import type { TopicLogs } from './topic-logs.ts';

/** `topics` is null if nothing reads the contents of records. */
export function observeProduces(
  recorder: Recorder,
  topics: TopicLogs | null,
  codecs: Codecs,
): RequestHandlers {
  const awaitingResponse = new WeakMap<ProduceRequest, ProduceEvent[]>();

  function onRequest({ origin, service, broker, body }: ClientRequest<ProduceRequest>): void {
    const events: ProduceEvent[] = [];
    for (const topic of body.topicData) {
      for (const { index, records: bytes } of topic.partitionData) {
        if (bytes === null || bytes.length < batchHeaderSize) continue;
        if (service) service.isIdempotent ||= hasProducerId(bytes);
        const event: ProduceEvent = {
          is: 'produce',
          machine: origin.machine,
          incarnation: origin.incarnation,
          atUs: origin.atUs,
          broker,
          topic: recorder.topicOf(topic),
          partition: recorder.partitionOf(topic, index),
          acks: body.acks === 0 || body.acks === 1 ? body.acks : 'all',
          transactionalId: body.transactionalId,
          count: recordCount(bytes),
          records:
            topics === null
              ? noRecords
              : topics.contents.of(bytes, decoderOf(codecs, recorder.topicOf(topic))),
          offset: -1,
          outcome: 'unknown',
          error: null,
          respondedUs: -1,
        };
        if (service !== undefined) Object.assign(event, origin);
        events.push(event);
        recorder.add(event);
        topics?.received(event, crc(bytes));
      }
    }
    awaitingResponse.set(body, events);
    if (service !== undefined) Object.assign(service, { workedUs: origin.atUs, hasEffect: true });
  }

  function onResponse(request: ClientRequest<ProduceRequest>, response: ProduceResponse): void {
    const events = awaitingResponse.get(request.body) ?? [];
    for (const topic of response.responses) {
      for (const { index, errorCode, baseOffset } of topic.partitionResponses) {
        const partition = recorder.partitionOf(topic, index);
        const event = events.find((one) => one.partition === partition);
        if (event === undefined) continue;
        if (errorCode === 0) event.offset = baseOffset;
        recorder.complete(event, errorCode, request.isClosed);
        topics?.responded(event);
      }
    }
  }

  return { onRequest: { Produce: onRequest }, onResponse: { Produce: onResponse } };
}
