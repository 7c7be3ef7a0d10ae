/** When the verification of a transactional write (KIP-890) ended, as its leader shows it. */
import type { NodeId, ProducerId } from '../../../base/ids.ts';
import type { ProduceRequest } from '../../../kafka/protocol/apis/00-produce.ts';
import * as batch from '../../../kafka/records/batch.ts';
import type { Moment, MomentOf } from '../../model/node-time.ts';
import type { SeenOf } from '../../model/seen.ts';

/** Undefined for a write that is not part of a transaction. */
export function transactionalProducerOf(request: ProduceRequest): ProducerId | undefined {
  if (request.transactionalId === null) return undefined;
  const records = request.topicData[0]?.partitionData[0]?.records;
  return records && records.length >= batch.batchHeaderSize ? batch.producerId(records) : -1;
}

export class Verifications {
  readonly #momentOf: MomentOf;
  /** By node and producer, the last batch of a transaction that it appended as a leader. */
  readonly #appended = new Map<`${NodeId} ${ProducerId}`, Moment>();
  readonly #hasAsked = new Set<NodeId>();

  constructor(momentOf: MomentOf) {
    this.#momentOf = momentOf;
  }

  /** The node has sent AddPartitionsToTxn. A write can wait behind that of another producer. */
  asked(node: NodeId | undefined): void {
    if (node !== undefined) this.#hasAsked.add(node);
  }

  appended({ atUs, observation: { node, producerId } }: SeenOf<'batch-appended'>): void {
    this.#appended.set(`${node} ${producerId!}`, this.#momentOf(node, atUs));
  }

  /** `unknown`: the write has appended nothing, so it may have waited for its coordinator throughout. */
  endOf(node: NodeId, producerId: ProducerId, since: Moment): Moment | 'unknown' {
    const appended = this.#appended.get(`${node} ${producerId}`);
    if (appended !== undefined && appended.atUs >= since.atUs) return appended;
    return this.#hasAsked.has(node) ? 'unknown' : since;
  }
}
