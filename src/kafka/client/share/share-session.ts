/**
 * A member's share session with one broker (KIP-932). It sends one request at a time. An
 * acknowledgement is sent once: if it fails, its record is delivered again.
 */
import type { Offset, Uuid } from '../../../base/ids.ts';
import { shareFetchApi } from '../../protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../protocol/apis/79-share-acknowledge.ts';
import type { Api, RequestInput, ResponseOf } from '../../protocol/schema.ts';
import { acknowledgeType, shareSessionEpoch } from '../../protocol/share-fields.ts';
import type { BrokerConnection } from '../connect/connection.ts';

export interface SharePartition {
  readonly topicId: Uuid;
  readonly index: number;
}

export interface SessionOptions {
  readonly groupId: string;
  readonly maxWaitMs: number;
  readonly maxRecords: number;
  readonly shareAcquireMode: number;
}

export type ShareFetched = ResponseOf<typeof shareFetchApi>;
type Acknowledgement = SharePartition & { readonly offset: Offset; readonly type: number };
type Batch = { firstOffset: Offset; lastOffset: Offset; acknowledgeTypes: number[] };

const keyOf = ({ topicId, index }: SharePartition): string => `${topicId} ${index}`;
const without = (all: SharePartition[], some: SharePartition[]): SharePartition[] =>
  all.filter((one) => !some.some((it) => it.topicId === one.topicId && it.index === one.index));

export class ShareSession {
  /** Of the next request. */
  epoch: number = shareSessionEpoch.open;
  /** Not sent yet. The last one for an offset counts. */
  readonly pending: Acknowledgement[] = [];
  readonly #connection: BrokerConnection;
  readonly #options: SessionOptions & { readonly memberId: string };
  readonly #timeoutUs: number;
  /** Those that the broker has in the session. */
  #partitions: SharePartition[] = [];

  constructor(
    connection: BrokerConnection,
    options: SessionOptions & { readonly memberId: string },
    timeoutUs: number,
  ) {
    this.#connection = connection;
    this.#options = options;
    this.#timeoutUs = timeoutUs;
  }

  get isOpen(): boolean {
    return this.epoch > 0;
  }

  /** Also sends the pending acknowledgements, unless it opens the session. Null if it fails. */
  fetch(wanted: SharePartition[]): Promise<ShareFetched | null> {
    const known = this.isOpen ? this.#partitions : [];
    const sent = this.isOpen ? this.pending.splice(0) : [];
    const forgotten = without(known, [...wanted, ...sent]);
    this.#partitions = [...new Map([...wanted, ...sent].map((one) => [keyOf(one), one])).values()];
    const body = this.#bodyOf(sent, without(wanted, known));
    return this.#send(shareFetchApi, {
      ...body,
      minBytes: 1,
      maxBytes: 1_048_576,
      batchSize: body.maxRecords,
      // A request that renews a lock acquires nothing (KIP-1222).
      ...(body.isRenewAck && { maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 }),
      forgottenTopicsData: [...Map.groupBy(forgotten, (one) => one.topicId)].map(
        ([topicId, all]) => ({
          topicId,
          partitions: all.map(({ index }) => index),
        }),
      ),
    });
  }

  /** The session must be open. Closing it releases the records that the member still holds. */
  async acknowledge(closes = false): Promise<void> {
    if (closes) this.epoch = shareSessionEpoch.close;
    await this.#send(shareAcknowledgeApi, this.#bodyOf(this.pending.splice(0), []));
  }

  #bodyOf(
    sent: Acknowledgement[],
    added: SharePartition[],
  ): SessionOptions & RequestInput<typeof shareAcknowledgeApi> {
    const byPartition = Map.groupBy(sent, keyOf);
    const topics = [...Map.groupBy([...added, ...sent], (one) => one.topicId)].map(
      ([topicId, all]) => ({
        topicId,
        partitions: [...new Set(all.map(({ index }) => index))].map((index) => ({
          partitionIndex: index,
          acknowledgementBatches: batchesOf(byPartition.get(keyOf({ topicId, index })) ?? []),
        })),
      }),
    );
    const isRenewAck = sent.some(({ type }) => type === acknowledgeType.renew);
    return { ...this.#options, shareSessionEpoch: this.epoch++, isRenewAck, topics };
  }

  async #send<A extends Api>(api: A, body: RequestInput<A>): Promise<ResponseOf<A> | null> {
    const connection = this.#connection;
    const response = await new Promise<ResponseOf<A> | null>((resolve) =>
      connection.whenReady((failure) => {
        const version = failure === null ? connection.version(api, 2) : -1;
        if (version < 0) resolve(null);
        else connection.send(api, version, body, this.#timeoutUs, resolve);
      }),
    );
    if ((response as { errorCode: number } | null)?.errorCode === 0) return response;
    this.epoch = shareSessionEpoch.open;
    return null;
  }
}

/** One batch for each run of offsets. It has a single type if all of them have that type. */
function batchesOf(all: readonly Acknowledgement[]): Batch[] {
  const batches: Batch[] = [];
  const types = new Map(all.map(({ offset, type }) => [offset, type]));
  for (const [offset, type] of [...types].sort(([a], [b]) => a - b)) {
    if (batches.at(-1)?.lastOffset !== offset - 1)
      batches.push({ firstOffset: offset, lastOffset: offset, acknowledgeTypes: [] });
    batches.at(-1)!.lastOffset = offset;
    batches.at(-1)!.acknowledgeTypes.push(type);
  }
  for (const one of batches)
    if (new Set(one.acknowledgeTypes).size === 1) one.acknowledgeTypes.length = 1;
  return batches;
}
