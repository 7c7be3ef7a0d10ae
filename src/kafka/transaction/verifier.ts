/**
 * Asks the coordinators of transactions whether partitions that this broker leads belong to an open
 * one, or has them added (KIP-890). One request is under way to each coordinator; what comes
 * meanwhile travels together in the next, each transactional id once. A leader that adds asks again
 * for a while where the transaction before has not ended, which spares the producer its back-off.
 */
import { getOrCreate } from '../../base/collections.ts';
import type { Micros, NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Clock } from '../../host/clock.ts';
import type { NodeSettings } from '../config.ts';
import type { BrokerChannels } from '../coordinator/broker-channels.ts';
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnApi,
} from '../protocol/apis/24-add-partitions-to-txn.ts';
import { errorCode } from '../protocol/errors.ts';
import type { TransactionCoordinator } from './coordinator.ts';
import { byTopic } from './records.ts';
import type { ProducerClaim } from './rules.ts';
import { nameOf, type TransactionPartition } from './transaction.ts';

export interface Verifying extends ProducerClaim {
  readonly transactionalId: string;
  /** They are added where they do not belong to it yet. */
  readonly adds: boolean;
  readonly partitions: readonly TransactionPartition[];
}

/** Gives the code of each partition. */
export type OnVerified = (codeOf: (partition: TransactionPartition) => number) => void;

interface Waiting {
  readonly asked: Verifying;
  readonly done: OnVerified;
  /** Until then it is asked again. */
  readonly untilUs: Micros;
}

interface Queue {
  waiting: Waiting[];
  isBusy: boolean;
}

const version = 5;

export class Verifier {
  readonly #channels: BrokerChannels;
  readonly #coordinator: Pick<TransactionCoordinator, 'partitionOf'>;
  readonly #clock: Clock;
  readonly #timeoutUs: Micros;
  readonly #patienceUs: Micros;
  readonly #queues = new Map<NodeId, Queue>();

  constructor(
    channels: BrokerChannels,
    coordinator: Pick<TransactionCoordinator, 'partitionOf'>,
    clock: Clock,
    settings: NodeSettings,
  ) {
    this.#channels = channels;
    this.#coordinator = coordinator;
    this.#clock = clock;
    this.#timeoutUs = msToMicros(settings.requestTimeoutMs);
    this.#patienceUs = msToMicros(settings.addPartitionsToTxnRetryBackoffMaxMs);
  }

  /** `done` runs once, within the call or later. */
  verify(asked: Verifying, done: OnVerified): void {
    const leader = this.#coordinator.partitionOf(asked.transactionalId)?.leader ?? -1;
    if (leader < 0) {
      done(() => errorCode.coordinatorNotAvailable);
      return;
    }
    const queue = getOrCreate(this.#queues, leader, () => ({ waiting: [], isBusy: false }));
    queue.waiting.push({ asked, done, untilUs: this.#clock.monotonicUs() + this.#patienceUs });
    this.#send(leader, queue);
  }

  #send(leader: NodeId, queue: Queue): void {
    if (queue.isBusy || queue.waiting.length === 0) return;
    const together = new Map<string, Waiting>();
    const later: Waiting[] = [];
    for (const one of queue.waiting) {
      const { transactionalId } = one.asked;
      if (together.has(transactionalId)) later.push(one);
      else together.set(transactionalId, one);
    }
    queue.waiting = later;
    const channel = this.#channels.to(leader);
    if (channel === null) {
      for (const { done } of together.values()) done(() => errorCode.coordinatorNotAvailable);
      this.#send(leader, queue);
      return;
    }
    queue.isBusy = true;
    const transactions = Array.from(together.values(), ({ asked }) => requestOf(asked));
    const body = { transactions };
    channel.send(addPartitionsToTxnApi, version, body, this.#timeoutUs, (answer) => {
      queue.isBusy = false;
      for (const one of together.values()) {
        const codeOf = codesIn(answer, one.asked);
        if (this.#asksAgain(one, codeOf(one.asked.partitions[0]!))) queue.waiting.push(one);
        else one.done(codeOf);
      }
      this.#send(leader, queue);
    });
  }

  /** Without a pause: as a rule the coordinator has waited before it answered so. */
  #asksAgain({ asked, untilUs }: Waiting, code: number): boolean {
    if (!asked.adds || code !== errorCode.concurrentTransactions) return false;
    return this.#clock.monotonicUs() < untilUs;
  }
}

const requestOf = ({
  adds,
  partitions,
  producerEpoch,
  producerId,
  transactionalId,
}: Verifying) => ({
  transactionalId,
  producerId,
  producerEpoch,
  verifyOnly: !adds,
  topics: byTopic(partitions).map(({ topic: name, partitionIds }) => ({
    name,
    partitions: partitionIds,
  })),
});

function codesIn(answer: AddPartitionsToTxnResponse | null, { transactionalId }: Verifying) {
  if (answer === null) return () => errorCode.networkException;
  const codes = new Map<string, number>();
  for (const result of answer.resultsByTransaction) {
    if (result.transactionalId !== transactionalId) continue;
    for (const { name, resultsByPartition } of result.topicResults) {
      for (const { partitionErrorCode, partitionIndex } of resultsByPartition) {
        codes.set(`${name}-${partitionIndex}`, partitionErrorCode);
      }
    }
  }
  const otherwise = answer.errorCode || errorCode.unknownServerError;
  return (partition: TransactionPartition) => codes.get(nameOf(partition)) ?? otherwise;
}
