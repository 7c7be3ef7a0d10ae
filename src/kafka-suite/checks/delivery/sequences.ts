/**
 * Verifies each decision of a leader about a batch of an idempotent producer, in both directions:
 * what it appends, what it acknowledges and what it rejects. A rejection may rest on any state
 * between request and response. It does not verify batches that coordinators write.
 */

import { getOrCreate } from '../../../base/collections.ts';
import type { Micros, NodeId } from '../../../base/ids.ts';
import { zeroUuid } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { producerOf } from '../../../kafka/log/log-observer.ts';
import type { ProducerHeader } from '../../../kafka/observation.ts';
import type { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import type { addPartitionsToTxnApi } from '../../../kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import { batchHeaderSize, isTransactional } from '../../../kafka/records/batch.ts';
import type { KafkaEvents } from '../../model/events.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { PartitionLogs } from '../../model/partition-logs.ts';
import type { ProducerState } from '../../model/producer-states.ts';
import { isUnsure, ProducerStates, verdictOn } from '../../model/producer-states.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { StoredBatch } from '../../model/stored/storage.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { batchRemoved, logReplacedMeanwhile, producerMayHaveExpired } from './excuses.ts';
import { batchJudgedBySequence } from './properties.ts';

interface Replica {
  readonly log: ReplicaLog;
  readonly logs: PartitionLogs;
  readonly states: ProducerStates;
  /** The last time at which it was opened, truncated or deleted. */
  restoredUs: Micros;
  /** The last time at which it got a batch at offset 0. */
  firstBatchUs: Micros;
}

type Produce = Statement<typeof produceApi>;
type Outcome = Produce['answer']['responses'][number]['partitionResponses'][number];
type OfLog = SeenOf<'log-opened' | 'log-truncated' | 'batch-appended' | 'producers-expired'>;

const { none, outOfOrderSequenceNumber, invalidProducerEpoch, invalidTxnState } = errorCode;

const indexOf = (partition: string): number =>
  Number(partition.slice(topicOf(partition).length + 1));

export class SequenceCheck {
  readonly #context: CheckContext;
  readonly #replicas = new Map<ReplicaLog, Replica>();
  /** By node, topic id or name, and index. A name means the topic that the node opened last. */
  readonly #named = new Map<NodeId, Map<string, Replica[]>>();
  readonly #receivedUs = new WeakMap<object, Micros>();
  /** By transactional id, when a coordinator last denied that its transaction is open. */
  readonly #deniedUs = new Map<string, Micros>();

  constructor(context: CheckContext) {
    this.#context = context;
  }

  readonly on: EventHandlers<KafkaEvents> = {
    'log-opened': (seen) => this.#opened(seen),
    'log-truncated': (seen) => this.#restored(seen),
    'log-deleted': ({ atUs, observation: { node, topicId, partition } }) => {
      const replica = this.#named.get(node)?.get(topicId)?.[indexOf(partition)];
      if (replica !== undefined) replica.restoredUs = atUs;
    },
    'batch-appended': (seen) => this.#appended(seen),
    'producers-expired': (seen) =>
      this.#of(seen)?.states.expired(seen.observation.untilMs, seen.atUs),
    'receive Produce': ({ request, atUs }) => void this.#receivedUs.set(request as object, atUs),
    'response Produce': (message) => this.#responded(message as unknown as Produce),
    'response AddPartitionsToTxn': (message) => {
      const { answer, atUs } = message as unknown as Statement<typeof addPartitionsToTxnApi>;
      for (const { transactionalId = '', topicResults = [] } of answer.resultsByTransaction ?? []) {
        const codes = topicResults.flatMap((one) =>
          one.resultsByPartition.map((part) => part.partitionErrorCode),
        );
        if (codes.includes(invalidTxnState) || codes.includes(errorCode.transactionAbortable))
          this.#deniedUs.set(transactionalId, atUs);
      }
    },
  };

  #of({ observation: { node, partition, topicId } }: OfLog): Replica | undefined {
    const log = this.#context.logs.partition(partition, topicId).replicas.get(node);
    return log && this.#replicas.get(log);
  }

  #opened(seen: SeenOf<'log-opened'>): void {
    const { node, partition, topicId } = seen.observation;
    if (partition.startsWith('__')) return noCase;
    const logs = this.#context.logs.partition(partition, topicId);
    const log = logs.replica(node);
    const replica = { log, logs, states: new ProducerStates(), restoredUs: 0, firstBatchUs: -1 };
    this.#replicas.set(log, replica);
    const topics = getOrCreate(this.#named, node, () => new Map<string, Replica[]>());
    const partitions = getOrCreate(topics, topicId, () => []);
    partitions[indexOf(partition)] = replica;
    topics.set(topicOf(partition), partitions);
    this.#restored(seen);
  }

  #restored(seen: SeenOf<'log-opened' | 'log-truncated'>): void {
    const replica = this.#of(seen);
    if (replica === undefined) return noCase;
    replica.restoredUs = seen.atUs;
    replica.states.restored(seen.observation.knowledge, seen.atUs);
  }

  #appended(seen: SeenOf<'batch-appended'>): void {
    const { atUs, observation } = seen;
    const { producer, baseOffset, inTransaction, leaderEpoch } = observation;
    const replica = producer !== undefined || baseOffset === 0 ? this.#of(seen) : undefined;
    if (replica === undefined) return noCase;
    if (baseOffset === 0) replica.firstBatchUs = atUs;
    if (producer === undefined) return noCase;
    const isMarker = producer.firstSequence < 0;
    if (!isMarker && replica.log.leadsIn === leaderEpoch) {
      const state = replica.states.of(producer.producerId);
      if (verdictOn(state, producer, false) !== 'append')
        this.#report(replica, producer, [state], `appended it at offset ${baseOffset}`, atUs);
    }
    replica.states.appended(
      producer,
      isMarker ? 'marker' : inTransaction ? 'open-batch' : 'batch',
      atUs,
    );
  }

  #responded(said: Produce): void {
    const { node, request, answer } = said;
    const sinceUs = this.#receivedUs.get(request);
    if (sinceUs === undefined) return noCase;
    for (const { topicId, name, partitionResponses } of answer?.responses ?? []) {
      const key = topicId === undefined || topicId === zeroUuid ? name : topicId;
      const sent = request.topicData.findLast((one) => one.topicId === key || one.name === key);
      for (const outcome of partitionResponses) {
        const replica = this.#named.get(node)?.get(key ?? '')?.[outcome.index];
        const records = sent?.partitionData.findLast(
          ({ index }) => index === outcome.index,
        )?.records;
        if (replica && records && records.length >= batchHeaderSize)
          this.#checks(replica, records, outcome, said, sinceUs);
      }
    }
  }

  #checks(
    replica: Replica,
    records: Uint8Array,
    outcome: Outcome,
    said: Produce,
    sinceUs: Micros,
  ): void {
    const batch = producerOf(records);
    if (batch === undefined) return noCase;
    if (replica.restoredUs >= sinceUs) return skipped(batchJudgedBySequence, logReplacedMeanwhile);
    const { errorCode: code, baseOffset } = outcome;
    if (code === none && isRemoved(replica, baseOffset))
      return skipped(batchJudgedBySequence, batchRemoved);
    atRisk(batchJudgedBySequence);
    if (code === none && hasBatchAt(replica, baseOffset, batch)) return holds;
    const states = replica.states.since(batch.producerId, sinceUs);
    // A leader may require the first batch of a new log to have sequence 0.
    const wasNew = replica.log.end === 0 || replica.firstBatchUs >= sinceUs;
    const verdicts = states.map((state) => verdictOn(state, batch, wasNew));
    const inTransaction = isTransactional(records);
    let isWrong = code === none;
    if (code === outOfOrderSequenceNumber) isWrong = !verdicts.includes('out-of-order');
    // `transaction-error-has-cause` knows the epochs of coordinators.
    if (code === invalidProducerEpoch)
      isWrong = !inTransaction && !verdicts.includes('stale-epoch');
    if (code === invalidTxnState && inTransaction) {
      const isDenied = (this.#deniedUs.get(said.request.transactionalId ?? '') ?? -1) >= sinceUs;
      isWrong =
        !isDenied && !states.some((one) => one.after === 'marker' && one.sinceUs >= sinceUs);
    }
    const did =
      code === none
        ? `acknowledged offset ${baseOffset}, which has another batch`
        : `rejected it with ${errorName(code)}`;
    if (isWrong)
      this.#report(replica, batch, states, did, said.atUs, code === outOfOrderSequenceNumber);
  }

  #report(
    { log: { node, partition } }: Replica,
    { producerId, producerEpoch: epoch, firstSequence: sequence }: ProducerHeader,
    states: readonly ProducerState[],
    did: string,
    atUs: Micros,
    dependsOnExpiry = true,
  ): void {
    const { epoch: knownEpoch, lastSequence } = states.at(-1)!;
    const says = { partition, producerId, epoch, sequence, did };
    this.#context.report(batchJudgedBySequence, {
      about: { ...says, node, knownEpoch, lastSequence },
      atUs,
      partition,
      evidence: [{ is: 'answer', atUs, node, api: 'Produce', says }],
      excusedBy: dependsOnExpiry && states.some(isUnsure) ? producerMayHaveExpired : null,
    });
  }
}

/** Whether the batch at that offset has been deleted or compacted away. */
function isRemoved({ log, logs }: Replica, offset: number): boolean {
  const found = log.batchAt(offset);
  if (found === undefined) return offset >= 0 && offset < log.end;
  // Compaction leaves a placeholder without a producer, while the leader still knows the batch.
  const { producerId } = found.producer ?? (found as StoredBatch);
  return !(producerId >= 0) && offset < logs.compactedBelow;
}

function hasBatchAt({ log }: Replica, offset: number, batch: ProducerHeader): boolean {
  const found = log.batchAt(offset);
  if (found === undefined) return false;
  const { producerId, producerEpoch, lastSequence } = found.producer ?? (found as StoredBatch);
  return (
    found.baseOffset === offset &&
    producerId === batch.producerId &&
    producerEpoch === batch.producerEpoch &&
    lastSequence === batch.lastSequence
  );
}
