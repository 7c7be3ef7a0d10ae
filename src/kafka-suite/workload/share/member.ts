/** A member of a share group. It records nothing: the checks read its requests at the brokers. */
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host, Program } from '../../../host/host.ts';
import type { Address } from '../../../host/network.ts';
import type { RandomStream } from '../../../host/random.ts';
import { type ClientParts, clientParts } from '../../../kafka/client/client-parts.ts';
import { ShareConsumer, type ShareRecord } from '../../../kafka/client/share/share-consumer.ts';
import { acquireMode } from '../../../kafka/protocol/share-fields.ts';
import type { ShareGroupWorkload } from '../../config/share-group.ts';
import { sleep } from '../disruptions.ts';
import { ShareInspector } from './inspector.ts';

export interface ShareRole {
  readonly group: ShareGroupWorkload;
  readonly topics: readonly string[];
  readonly bootstrap: readonly Address[];
  readonly isHealing: () => boolean;
}

export const shareMemberProgram =
  (role: ShareRole): Program =>
  (host) => {
    const member = new Member(host, role);
    void member.disrupt();
    void member.inspect();
    return { stop: () => void member.stop().then(() => host.exit(0, 'asked to stop')) };
  };

class Member {
  readonly #host: Host;
  readonly #role: ShareRole;
  readonly #client: ClientParts;
  readonly #random: RandomStream;
  /** Null while it closes. */
  #consumer: ShareConsumer | null = null;
  #latest: ShareRecord | undefined;
  #isStopped = false;

  constructor(host: Host, role: ShareRole) {
    this.#host = host;
    this.#role = role;
    this.#random = host.random.stream('share-member');
    const timeouts = { requestTimeoutMs: 10_000, metadataMaxAgeMs: 5_000 };
    this.#client = clientParts({
      host,
      clientId: host.machine,
      bootstrap: role.bootstrap,
      ...timeouts,
    });
    this.#join();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#consumer?.close();
  }

  async inspect(): Promise<void> {
    const { name, members } = this.#role.group;
    const inspector = new ShareInspector(this.#client, name);
    for (;;) {
      await this.#sleep(500 + this.#random.int(1_000 * members));
      await inspector.inspect(this.#random);
    }
  }

  async disrupt(): Promise<void> {
    const { group, topics, isHealing } = this.#role;
    const random = this.#random;
    while (group.disruptEveryMs !== undefined) {
      await this.#sleep(1 + random.int(2 * group.disruptEveryMs));
      if (isHealing() || this.#isStopped) return;
      const [consumer, latest] = [this.#consumer!, this.#latest];
      const session = latest && consumer.sessions.get(latest.node);
      const kind = pickOne(
        ['close', 'abort', 'subscribe', 'epoch', 'session', 'stray', 'stray'] as const,
        random,
      );
      if (kind === 'close' || kind === 'abort') {
        this.#consumer = null;
        await consumer[kind]();
        await this.#sleep(pickOne([0, 0, 1_500], random));
        this.#join();
      } else if (kind === 'subscribe') {
        consumer.membership.topics = [pickOne(topics, random)];
        await this.#sleep(2_000);
        consumer.membership.topics = topics;
      } else if (kind === 'epoch' && consumer.membership.epoch > 0)
        consumer.membership.epoch = pickOne([1, 1_000_000], random);
      else if (kind === 'session' && session?.isOpen)
        session.epoch = pickOne([0, session.epoch - 1, session.epoch + 1], random);
      else if (kind === 'stray' && session) {
        const offset = Math.max(0, latest.offset + 2 - random.int(12));
        consumer.acknowledge(
          { ...latest, offset },
          pickOne(['accept', 'release', 'renew'], random),
        );
      }
    }
  }

  #join(): void {
    const { group, topics } = this.#role;
    const consumer: ShareConsumer = new ShareConsumer(this.#client, {
      groupId: group.name,
      topics,
      maxWaitMs: 250,
      maxRecords: group.maxPollRecords,
      shareAcquireMode:
        acquireMode[group.acquireMode === 'record_limit' ? 'recordLimit' : 'batchOptimized'],
      acknowledgesSeparately: () => this.#random.int(2) === 0,
      onRecords: (records, lockMs) => void this.#process(consumer, records, lockMs),
    });
    this.#consumer = consumer;
  }

  async #process(consumer: ShareConsumer, records: ShareRecord[], lockMs: number): Promise<void> {
    const random = this.#random;
    this.#latest = records.at(-1);
    const isSlow = this.#happens(this.#role.group.slowPerMille);
    const slow = isSlow ? records.splice(random.int(records.length)) : [];
    for (const one of records) consumer.acknowledge(one, this.#outcomeOf(one));
    if (!isSlow || random.int(4) === 0) return;
    for (let left = pickOne([0, 0, 1, 3], random); left > 0 && !this.#role.isHealing(); left--) {
      await this.#sleep(lockMs * 0.4);
      for (const one of slow) consumer.acknowledge(one, 'renew');
    }
    await this.#sleep(lockMs * pickOne([0.3, 0.7, 0.7, 1.05, 1.5], random));
    for (const one of slow) consumer.acknowledge(one, this.#outcomeOf(one));
  }

  #outcomeOf({ deliveryCount }: ShareRecord): 'accept' | 'release' | 'reject' {
    const { releasePerMille: first, rejectPerMille } = this.#role.group;
    if (this.#happens(deliveryCount > 1 && first > 0 ? 500 : first)) return 'release';
    return this.#happens(rejectPerMille) ? 'reject' : 'accept';
  }

  #happens(perMille: number): boolean {
    return !this.#role.isHealing() && this.#random.int(1_000) < perMille;
  }

  #sleep(ms: number): Promise<void> {
    return sleep(this.#host, msToMicros(Math.floor(ms)));
  }
}
