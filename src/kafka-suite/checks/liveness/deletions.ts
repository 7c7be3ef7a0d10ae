/**
 * When a waiting DeleteRecords request could have been answered: once the leader has served a fetch
 * of every follower that reported the new log start. With a follower that is down, that is never.
 */

import type { NodeId } from '../../../base/ids.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { fetchApi } from '../../../kafka/protocol/apis/01-fetch.ts';
import type { DeleteRecordsRequest } from '../../../kafka/protocol/apis/21-delete-records.ts';
import type { MomentOf } from '../../model/node-time.ts';
import type { OffsetTimes, ReplicaTimes } from '../../model/offset-times.ts';
import { replicaOf } from '../replication/responses.ts';
import type { Statement } from '../requests.ts';
import type { Ready } from './ready.ts';

interface Deletion {
  readonly node: NodeId;
  /** For each partition, the followers that have reported. */
  readonly heard: Map<ReplicaTimes | undefined, Set<NodeId>>;
  ready: Ready | null;
}

export class Deletions {
  readonly #times: OffsetTimes;
  readonly #momentOf: MomentOf;
  readonly #waiting = new Map<DeleteRecordsRequest, Deletion>();

  constructor(times: OffsetTimes, momentOf: MomentOf) {
    this.#times = times;
    this.#momentOf = momentOf;
  }

  received(node: NodeId, request: DeleteRecordsRequest): void {
    const replicas = request.topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex }) =>
        this.#times.find(node, undefined, name, partitionIndex),
      ),
    );
    const heard = new Map(replicas.map((one) => [one, new Set([node])]));
    this.#waiting.set(request, { node, heard, ready: null });
  }

  forget(node: NodeId): void {
    for (const [request, one] of this.#waiting)
      if (one.node === node) this.#waiting.delete(request);
  }

  take(request: DeleteRecordsRequest): Ready | null {
    const { ready = null } = this.#waiting.get(request) ?? {};
    this.#waiting.delete(request);
    return ready;
  }

  fetched({ node, atUs, request, answer }: Statement<typeof fetchApi>): void {
    if (this.#waiting.size === 0 || answer.errorCode) return noCase;
    const told = answer.responses.flatMap(({ partitions }) => partitions);
    if (told.some((one) => one.errorCode !== 0 || one.divergingEpoch !== undefined)) return noCase;
    for (const { topicId, topic, partitions } of request.topics) {
      for (const { partition: index, logStartOffset } of partitions) {
        const replica = this.#times.find(node, topicId, topic, index);
        if (!replica || logStartOffset < (replica.logs.replicas.get(node)?.start ?? Infinity)) {
          continue; // no case
        }
        for (const one of this.#waiting.values()) {
          if (!one.heard.get(replica)?.add(replicaOf(request))) continue; // no case
          if ([...one.heard].every(([of, heard]) => of?.assigned()?.every((id) => heard.has(id))))
            one.ready ??= { at: this.#momentOf(node, atUs), partition: replica.logs.partition };
        }
      }
    }
  }
}
