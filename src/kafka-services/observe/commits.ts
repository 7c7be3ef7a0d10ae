/** Records offset commits, and the offsets that brokers tell a service to start from. */
import type { Offset } from '../../base/ids.ts';
import type { ListOffsetsResponse } from '../../kafka/protocol/apis/02-list-offsets.ts';
import type { OffsetCommitResponse } from '../../kafka/protocol/apis/08-offset-commit.ts';
import type { OffsetFetchResponse } from '../../kafka/protocol/apis/09-offset-fetch.ts';
import { noteEviction } from './groups.ts';
import type { CommitEvent } from './observed.ts';
import type { ClientRequest, Recorder, RequestHandlers, TopicReference } from './recorder.ts';

/** What OffsetCommit and TxnOffsetCommit have in common. */
interface CommitRequest {
  readonly groupId: string;
  readonly transactionalId?: string;
  readonly topics: readonly (TopicReference & {
    readonly partitions: readonly { partitionIndex: number; committedOffset: Offset }[];
  })[];
}

export interface StartOffset {
  readonly service: string;
  readonly partition: string;
  readonly offset: Offset;
  readonly atUs: number;
}

/** `startOffsets` receives what ListOffsets and OffsetFetch return to services. */
export function observeCommits(recorder: Recorder, startOffsets: StartOffset[]): RequestHandlers {
  const awaitingResponse = new WeakMap<CommitRequest, CommitEvent[]>();

  function onRequest({ origin, body }: ClientRequest<CommitRequest>): void {
    const events = body.topics.flatMap((topic) =>
      topic.partitions.map(
        ({ partitionIndex, committedOffset }): CommitEvent => ({
          is: 'commit',
          ...origin,
          group: body.groupId,
          topic: recorder.topicOf(topic),
          partition: recorder.partitionOf(topic, partitionIndex),
          offset: committedOffset,
          transactionalId: body.transactionalId ?? null,
          outcome: 'unknown',
          error: null,
          respondedUs: -1,
        }),
      ),
    );
    for (const event of events) recorder.add(event);
    awaitingResponse.set(body, events);
  }

  function onResponse(request: ClientRequest<CommitRequest>, response: OffsetCommitResponse): void {
    const events = awaitingResponse.get(request.body) ?? [];
    for (const topic of response.topics) {
      for (const { partitionIndex, errorCode } of topic.partitions) {
        const partition = recorder.partitionOf(topic, partitionIndex);
        const event = events.find((one) => one.partition === partition);
        if (event !== undefined) recorder.complete(event, errorCode, request.isClosed);
      }
    }
    noteEviction(recorder, request, response.topics[0]?.partitions[0]?.errorCode ?? 0);
  }

  /** A response with an error leaves the offset out. */
  function told(
    request: ClientRequest<unknown>,
    topic: TopicReference,
    at: number,
    offset: Offset = -1,
  ) {
    const { service } = request.service ?? {};
    if (service === undefined || offset < 0) return;
    const partition = recorder.partitionOf(topic, at);
    startOffsets.push({ service, partition, offset, atUs: recorder.now });
  }

  return {
    onRequest: { OffsetCommit: onRequest, TxnOffsetCommit: onRequest },
    onResponse: {
      OffsetCommit: onResponse,
      TxnOffsetCommit: onResponse,
      ListOffsets(request: ClientRequest<unknown>, { topics }: ListOffsetsResponse) {
        for (const topic of topics)
          for (const one of topic.partitions) told(request, topic, one.partitionIndex, one.offset);
      },
      OffsetFetch(request: ClientRequest<unknown>, response: OffsetFetchResponse) {
        const ofGroups = response.groups?.flatMap((group) => group.topics) ?? [];
        for (const topic of [...(response.topics ?? []), ...ofGroups])
          for (const { partitionIndex, committedOffset } of topic.partitions)
            told(request, topic, partitionIndex, committedOffset);
      },
    },
  };
}
