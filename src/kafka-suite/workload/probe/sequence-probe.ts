/**
 * An idempotent producer that sends batches with right and wrong sequences and epochs to one
 * partition at a time. `batch-judged-by-sequence` checks what the leaders do.
 *
 * Every request carries new values, even if it repeats a sequence. An acknowledgement may then be
 * that of an earlier batch, so the history has each record as a send with an unknown outcome.
 */

import type { Micros, ProducerId } from '../../../base/ids.ts';
import { pickOne } from '../../../base/pick.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Address } from '../../../host/network.ts';
import type { RandomStream } from '../../../host/random.ts';
import { type ClientParts, clientParts } from '../../../kafka/client/client-parts.ts';
import type { BrokerConnection } from '../../../kafka/client/connect/connection.ts';
import type { Endpoint } from '../../../kafka/client/connect/connection-pool.ts';
import { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import { initProducerIdApi } from '../../../kafka/protocol/apis/22-init-producer-id.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { Api, RequestInput, ResponseOf } from '../../../kafka/protocol/schema.ts';
import { buildBatch, type NewRecord } from '../../../kafka/records/builder.ts';
import type { History, Send } from '../../history/history.ts';
import { sleep } from '../disruptions.ts';
import { contentOf, probeKey } from '../values.ts';
import { type Numbering, SequenceMoves } from './sequence-moves.ts';

export interface SequenceProbeRole {
  /** The producer whose machine it runs on. */
  readonly index: number;
  readonly bootstrap: readonly Address[];
  readonly topics: () => readonly string[];
  readonly history: History;
  readonly now: () => Micros;
  readonly isHealing: () => boolean;
}

interface Target {
  readonly producerId: ProducerId;
  readonly topic: string;
  readonly index: number;
}

const ackTimeoutMs = 1_000;
const requestTimeoutUs: Micros = 2_000_000;
/** After this many attempts it takes a new producer id and chooses a partition again. */
const attemptsPerTarget = 120;
const shape = { valueBytes: 16, headers: 0 };
const key = new TextEncoder().encode(probeKey);
const rejections: readonly (number | undefined)[] = [
  errorCode.outOfOrderSequenceNumber,
  errorCode.invalidProducerEpoch,
];

export class SequenceProbe {
  readonly #host: Host;
  readonly #role: SequenceProbeRole;
  readonly #everyMs: number;
  readonly #random: RandomStream;
  readonly #client: ClientParts;

  /** Runs until healing begins. `everyMs` is the mean pause between two requests. */
  constructor(host: Host, role: SequenceProbeRole, everyMs: number) {
    this.#host = host;
    this.#role = role;
    this.#everyMs = everyMs;
    this.#random = host.random.stream('sequence-probe');
    this.#client = clientParts({ host, clientId: probeKey, bootstrap: role.bootstrap });
    void this.#run();
  }

  async #run(): Promise<void> {
    const { cache, control, updater } = this.#client;
    while (!this.#role.isHealing()) {
      const topic = pickOne(this.#role.topics(), this.#random);
      updater.addTopic(topic);
      await this.#pause();
      const body = { transactionalId: null, transactionTimeoutMs: 0 };
      const response = await this.#ask(null, initProducerIdApi, () => body);
      const count = cache.topic(topic)?.partitions.length ?? 0;
      if (response?.errorCode !== errorCode.none || count === 0) continue;
      await this.#probe({ producerId: response.producerId, topic, index: this.#random.int(count) });
    }
    updater.close();
    control.close();
  }

  async #probe(target: Target): Promise<void> {
    const { isHealing, topics } = this.#role;
    const moves = new SequenceMoves(this.#random);
    let batch = moves.next();
    for (let attempt = 0; attempt < attemptsPerTarget; attempt++) {
      if (isHealing() || !topics().includes(target.topic)) return;
      const code = await this.#produce(target, batch);
      if (code === errorCode.none) moves.acknowledged(batch);
      if (rejections.includes(code)) moves.rejected(batch);
      // Without a decision, the next leader gets the same numbers.
      if (code === errorCode.none || rejections.includes(code)) batch = moves.next();
      else this.#client.updater.request();
      await this.#pause();
    }
  }

  /** Resolves to the partition's error code, or to undefined without a response. */
  async #produce({ producerId, topic, index }: Target, { epoch, first, count }: Numbering) {
    const { cache } = this.#client;
    const [leader, topicId] = [cache.leaderOf(topic, index), cache.topic(topic)?.id];
    if (leader === undefined || topicId === undefined) return undefined;
    // With acks=1 it goes on at a deposed leader, whose log is truncated later.
    const acks = pickOne(['all', 1] as const, this.#random);
    const response = await this.#ask(leader, produceApi, () => {
      const records = buildBatch({
        records: this.#records(topic, count, acks),
        producerId,
        producerEpoch: epoch,
        baseSequence: first,
      });
      return {
        transactionalId: null,
        acks: acks === 'all' ? -1 : acks,
        timeoutMs: ackTimeoutMs,
        topicData: [{ name: topic, topicId, partitionData: [{ index, records }] }],
      };
    });
    return response?.responses[0]?.partitionResponses[0]?.errorCode;
  }

  #records(topic: string, count: number, acks: Send['acks']): NewRecord[] {
    const { history, index: producer, now } = this.#role;
    // Only the records of one batch have a guaranteed order.
    const incarnation = -1 - history.sends.length;
    const from = { producer, incarnation, topic, key: probeKey, acks, invokedUs: now() };
    return Array.from({ length: count }, () => {
      const send = history.invokeSend(from);
      history.shapes[send.value] = shape;
      history.failSend(send, now(), 'info', { error: 'sent by a probe', cause: probeKey });
      return { ...contentOf(send.value, shape), key, timestamp: this.#host.clock.wallMs() };
    });
  }

  /** Sends one request to that broker, or to any. It sends none once healing has begun. */
  async #ask<A extends Api>(broker: Endpoint | null, api: A, body: () => RequestInput<A>) {
    const { control } = this.#client;
    return new Promise<ResponseOf<A> | null>((resolve) => {
      const send = (connection: BrokerConnection | null): void => {
        if (connection === null || this.#role.isHealing()) resolve(null);
        else connection.send(api, connection.version(api), body(), requestTimeoutUs, resolve);
      };
      if (broker === null) control.any(send);
      else control.to(broker, send);
    });
  }

  #pause(): Promise<void> {
    return sleep(this.#host, this.#random.int(msToMicros(2 * this.#everyMs)));
  }
}
