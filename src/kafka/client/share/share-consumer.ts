/**
 * A member of a share group with explicit acknowledgement (KIP-932). It fetches from each leader
 * all the time, so only the group's record locks limit what it holds. It needs Kafka 4.2.
 */
import type { NodeId } from '../../../base/ids.ts';
import { acknowledgeType } from '../../protocol/share-fields.ts';
import { isControl } from '../../records/batch.ts';
import { forEachBatch, readRecords, type StoredRecord } from '../../records/reader.ts';
import type { ClientParts } from '../client-parts.ts';
import { ConnectionPool } from '../connect/connection-pool.ts';
import type { BrokerInfo } from '../metadata/metadata-cache.ts';
import { ShareMembership } from './share-membership.ts';
import {
  type SessionOptions,
  type ShareFetched,
  type SharePartition,
  ShareSession,
} from './share-session.ts';

export interface ShareRecord extends StoredRecord, SharePartition {
  readonly deliveryCount: number;
  /** The broker that has its lock. */
  readonly node: NodeId;
}

export interface ShareConsumerOptions extends SessionOptions {
  readonly topics: readonly string[];
  /** Whether the pending acknowledgements go in a ShareAcknowledge instead of the next fetch. */
  acknowledgesSeparately(): boolean;
  /** The records of one partition in one response. */
  onRecords(records: ShareRecord[], lockMs: number): void;
}

const retryUs = 200_000;

export class ShareConsumer {
  readonly membership: ShareMembership;
  readonly sessions = new Map<NodeId, ShareSession>();
  readonly #client: ClientParts;
  readonly #options: ShareConsumerOptions;
  readonly #pool: ConnectionPool;
  readonly #loops: Promise<void>[] = [];
  #isClosed = false;

  constructor(client: ClientParts, options: ShareConsumerOptions) {
    this.#client = client;
    this.#options = options;
    this.#pool = new ConnectionPool(client.settings, () => {});
    for (const topic of options.topics) client.updater.addTopic(topic);
    this.membership = new ShareMembership(client, options.groupId, options.topics);
    void this.membership.run(() => this.#findLeaders());
  }

  acknowledge(
    { node, topicId, index, offset }: Pick<ShareRecord, 'node' | 'topicId' | 'index' | 'offset'>,
    type: keyof typeof acknowledgeType,
  ): void {
    this.sessions.get(node)!.pending.push({ topicId, index, offset, type: acknowledgeType[type] });
  }

  /** Sends the pending acknowledgements, closes the sessions and leaves the group. */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#loops);
    await this.membership.leave();
    this.abort();
  }

  /** Only closes the connections. */
  abort(): void {
    this.#isClosed = true;
    this.membership.abort();
    this.#pool.close();
  }

  #leaderOf({ topicId, index }: SharePartition): BrokerInfo | undefined {
    const { cache } = this.#client;
    return cache.leaderOf(cache.topicNameOf(topicId) ?? '', index);
  }

  #findLeaders(): void {
    for (const leader of this.membership.assigned.map((one) => this.#leaderOf(one)))
      if (leader === undefined) this.#client.updater.request();
      else if (!this.sessions.has(leader.nodeId)) this.#loops.push(this.#run(leader));
  }

  async #run(broker: BrokerInfo): Promise<void> {
    const { settings, updater } = this.#client;
    const { nodeId } = broker;
    const options = { ...this.#options, memberId: this.membership.memberId };
    const session = new ShareSession(this.#pool.get(broker), options, settings.requestTimeoutUs);
    this.sessions.set(nodeId, session);
    while (!this.#isClosed) {
      const wanted = this.membership.assigned.filter(
        (one) => this.#leaderOf(one)?.nodeId === nodeId,
      );
      const isIdle = wanted.length === 0;
      if (
        session.isOpen &&
        session.pending.length > 0 &&
        (isIdle || options.acknowledgesSeparately())
      )
        await session.acknowledge();
      if (!isIdle && this.#deliver(nodeId, await session.fetch(wanted))) continue;
      if (!isIdle) updater.request();
      await new Promise<void>((done) => settings.host.timers.after(retryUs, done));
    }
    if (session.isOpen) await session.acknowledge(true);
  }

  /** False if the request or one of its partitions has failed. */
  #deliver(node: NodeId, response: ShareFetched | null): boolean {
    if (response === null) return false;
    for (const { topicId, partitions } of response.responses)
      for (const { partitionIndex: index, records: bytes, acquiredRecords } of partitions) {
        const stored = new Map<number, StoredRecord>();
        forEachBatch(bytes ?? new Uint8Array(0), (all, at) => {
          if (!isControl(all, at))
            for (const one of readRecords(all, at)) stored.set(one.offset, one);
        });
        const records: ShareRecord[] = [];
        for (const { firstOffset, lastOffset, deliveryCount } of acquiredRecords)
          for (let offset = firstOffset; offset <= lastOffset; offset++) {
            const record = stored.get(offset);
            if (record) records.push({ ...record, node, topicId, index, deliveryCount });
            else this.acknowledge({ node, topicId, index, offset }, 'gap');
          }
        if (records.length > 0) this.#options.onRecords(records, response.acquisitionLockTimeoutMs);
      }
    return response.responses.every((topic) =>
      topic.partitions.every((one) => one.errorCode === 0),
    );
  }
}
