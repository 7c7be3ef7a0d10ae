/** A transaction coordinator and a partition leader that a test scripts event by event. */
import type { Observation } from '../../../../src/kafka/observation.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { nodeSettings } from '../../../../src/kafka-suite/config/settings.ts';
import { Check } from '../checks-kit.ts';
import { guarantees, ordersLog, propertiesOf } from '../scenes.ts';

const coordinator = '__transaction_state-0';
export const stateLog = { topicId: 'transactions', partition: coordinator };
export const producer = { transactionalId: 't', producerId: 7 };

const settings = nodeSettings({
  transactionAbortTimedOutTransactionCleanupIntervalMs: 500,
  transactionalIdExpirationMs: 5_000,
  transactionStateLogMinIsr: 2,
  transactionRemoveExpiredTransactionCleanupIntervalMs: 1_000,
});

export class Script {
  nowMs = 0;
  /** How far the wall clocks are ahead. */
  skewMs = 0;
  /** The kind of fault that affects the coordinator. */
  fault: string | null = null;
  readonly checks = new Check([1], guarantees(), {
    nodes: {
      wallMs: () => ({ min: this.nowMs + this.skewMs, max: this.nowMs + this.skewMs }),
      settings: () => settings,
      wasAffected: (_, __, ___, kinds) =>
        this.fault !== null && kinds?.includes(this.fault) !== false,
    },
  });
  #node = 0;
  #offset = 0;
  #last: object = {};

  /** Starts with producer 7 in epoch 0, whose timeout is 1 s. */
  constructor() {
    this.elect();
    const respond = this.init();
    this.write('Empty', 0);
    respond({ producerId: 7, producerEpoch: 0 });
  }

  /** The properties that are violated so far. */
  get found(): string[] {
    return propertiesOf(this.checks.soFar());
  }

  observe(observation: object): void {
    this.checks.observe({ node: this.#node, ...observation } as Observation, this.nowMs * 1000);
  }

  /** The next node becomes the coordinator, and loads the last state. */
  elect(): void {
    const leaderEpoch = ++this.#node;
    const start = { leaderEpoch, epochStart: 0, highWatermark: 0, isr: [leaderEpoch, 9] };
    this.observe({ kind: 'leader-started', ...stateLog, ...start });
    if (leaderEpoch > 1) this.observe({ ...this.#last, leaderEpoch });
  }

  append(): void {
    const offset = this.#offset++;
    const batch = { baseOffset: offset, lastOffset: offset, leaderEpoch: this.#node, crc: offset };
    this.observe({ kind: 'batch-appended', ...stateLog, ...batch });
  }

  write(status: string, producerEpoch: number, others: object = {}): void {
    this.append();
    const partitions = /^(Ongoing|Prepare)/.test(status) ? [ordersLog.partition] : [];
    const state = { ...producer, status, producerEpoch, partitions, ...others };
    this.#last = { kind: 'transaction', coordinator, ...state };
    this.observe({ ...this.#last, leaderEpoch: this.#node });
  }

  /** Returns the function that responds. */
  receive(api: string, request: object, version: number): (answer?: object) => void {
    const message = () => ({ api, node: this.#node, atUs: this.nowMs * 1000, request });
    this.checks.onReceive.get(api)({ ...message(), version });
    return (answer = {}) =>
      this.checks.onResponse.get(api)({ ...message(), answer: { errorCode: 0, ...answer } });
  }

  init(producerEpoch = -1) {
    const claim = { producerId: producerEpoch < 0 ? -1 : 7, producerEpoch };
    const request = { ...producer, ...claim, transactionTimeoutMs: 1_000 };
    return this.receive('InitProducerId', request, 5);
  }

  end(producerEpoch: number, committed: boolean, version = 5) {
    return this.receive('EndTxn', { ...producer, producerEpoch, committed }, version);
  }

  /** A leader's request for `orders-0`. Returns the function that responds. */
  add(producerEpoch: number, verifyOnly = false): (code?: number) => void {
    const topics = [{ name: 'orders', partitions: [0] }];
    const transactions = [{ ...producer, producerEpoch, verifyOnly, topics }];
    const respond = this.receive('AddPartitionsToTxn', { transactions }, 5);
    return (partitionErrorCode = errorCode.none) => {
      const topicResults = [{ resultsByPartition: [{ partitionErrorCode }] }];
      respond({ resultsByTransaction: [{ topicResults }] });
    };
  }

  open(producerEpoch = 0): this {
    const respond = this.add(producerEpoch);
    this.write('Ongoing', producerEpoch);
    respond();
    return this;
  }

  /** Prepares the commit of epoch 0 in protocol 2. */
  commit(): this {
    const respond = this.end(0, true);
    this.write('PrepareCommit', 1);
    respond({ producerId: 7, producerEpoch: 1 });
    return this;
  }

  /** Time passes, in which the coordinator serves fetches. */
  wait(ms: number): this {
    for (const endMs = this.nowMs + ms; this.nowMs < endMs;) {
      this.nowMs += 100;
      this.fetched([]);
    }
    return this;
  }

  fetched(responses: readonly object[]): void {
    const request = { topics: [], replicaId: -1, replicaState: { replicaId: -1 } };
    const answer = { sessionId: 1, responses };
    const message = { node: this.#node, atUs: this.nowMs * 1000, request, answer };
    this.checks.onResponse.get('Fetch')(message);
  }
}
