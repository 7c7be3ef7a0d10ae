/** Follows the settings of share groups, and the state that leaders read and write for them. */

import { appendTo, getOrCreate } from '../../base/collections.ts';
import type { AlterConfigsRequest } from '../../kafka/protocol/apis/33-alter-configs.ts';
import type { readShareGroupStateApi } from '../../kafka/protocol/apis/84-read-share-group-state.ts';
import type { writeShareGroupStateApi } from '../../kafka/protocol/apis/85-write-share-group-state.ts';
import type { RequestOf, ResponseOf } from '../../kafka/protocol/schema.ts';
import type { Said } from '../../kafka/rpc/tap.ts';
import type { ShareSettings } from '../../kafka/share/settings.ts';
import type { ReadSpans } from './read-spans.ts';
import type { Recorder } from './recorder.ts';
import { SharePartition, type StoredState } from './share-partition.ts';
import type { TopicLogs } from './topic-logs.ts';

type Read = typeof readShareGroupStateApi;
type Write = typeof writeShareGroupStateApi;

interface Parts {
  readonly recorder: Recorder;
  readonly spans: ReadSpans;
  readonly topics: TopicLogs;
}

const groupResource = 32;

export class ShareGroups {
  readonly #partitions = new Map<string, SharePartition>();
  /** By group and name. */
  readonly #configs = new Map<string, string | null>();
  readonly #parts: Parts;
  readonly #settings: ShareSettings;

  constructor(parts: Parts, settings: ShareSettings) {
    this.#parts = parts;
    this.#settings = settings;
  }

  of(group: string, partition: string): SharePartition {
    const create = (): SharePartition => new SharePartition(group, partition);
    return getOrCreate(this.#partitions, `${group} ${partition}`, create);
  }

  sessionTimeoutMs(group: string): number {
    return this.#number(group, 'session.timeout.ms', this.#settings.groupShareSessionTimeoutMs);
  }

  deliveryLimit(group: string): number {
    return this.#number(group, 'delivery.count.limit', this.#settings.groupShareDeliveryCountLimit);
  }

  lockDurationMs(group: string): number {
    const fallback = this.#settings.groupShareRecordLockDurationMs;
    return this.#number(group, 'record.lock.duration.ms', fallback);
  }

  /** By API, for the responses to any machine. */
  readonly onResponse: Readonly<Record<string, (said: Said) => void>> = {
    IncrementalAlterConfigs: ({ request, answer }) => {
      const { resources, validateOnly } = request as AlterConfigsRequest;
      const { responses } = answer as { responses: { resourceName: string; errorCode: number }[] };
      for (const { resourceType, resourceName: group, configs } of resources) {
        const hasFailed = responses.some((one) => one.resourceName === group && one.errorCode);
        if (resourceType !== groupResource || validateOnly || hasFailed) continue;
        for (const { name, value } of configs) this.#configs.set(`${group} ${name}`, value);
      }
    },
    ReadShareGroupState: ({ request, answer, peer, isClosed }) => {
      const { groupId } = request as RequestOf<Read>;
      for (const topic of isClosed ? [] : (answer as ResponseOf<Read>).results) {
        for (const state of topic.partitions.filter(({ errorCode }) => !errorCode)) {
          const share = this.of(groupId, this.#parts.recorder.partitionOf(topic, state.partition));
          share.hasStarted = true;
          if (state.startOffset < 0) this.#reset(share);
          else this.#store(share, state, peer);
        }
      }
    },
    WriteShareGroupState: ({ request, answer, peer }) => {
      const { groupId, topics } = request as RequestOf<Write>;
      const named = <T extends { partition: number }>(topic: {
        topicId: string;
        partitions: T[];
      }) =>
        topic.partitions.map((one) => ({
          ...one,
          name: this.#parts.recorder.partitionOf(topic, one.partition),
        }));
      const results = Map.groupBy(
        (answer as ResponseOf<Write>).results.flatMap(named),
        ({ name }) => name,
      );
      for (const state of topics.flatMap(named)) {
        // A request can write a partition twice. Apache Kafka then returns one result for both.
        const own = results.get(state.name) ?? [];
        const result = own.length > 1 ? own.shift() : own[0];
        if (result?.errorCode === 0) this.#store(this.of(groupId, state.name), state, peer);
      }
    },
  };

  #store(share: SharePartition, state: StoredState, peer: string): void {
    const limit = this.deliveryLimit(share.group);
    share.stored(state, peer.split(':')[0]!, this.#parts.recorder.now, limit);
  }

  /** Apache Kafka stores the start only with a record's state. Until then, each leader resets. */
  #reset(share: SharePartition): void {
    const { recorder, spans, topics } = this.#parts;
    const { group, partition, fetcher: client } = share;
    if (client === undefined) return;
    const policy = this.#configs.get(`${group} share.auto.offset.reset`)?.trim() ?? 'latest';
    const from = policy === 'earliest' ? 0 : topics.read(partition).readableEnd;
    const reset = policy === 'latest' ? 'no-commit' : null;
    share.span = { client, groups: [group], atUs: recorder.now, from, to: from, reset, holes: [] };
    appendTo(spans.all, partition, share.span);
  }

  #number(group: string, name: string, fallback: number): number {
    return Number(this.#configs.get(`${group} share.${name}`) ?? fallback);
  }
}
