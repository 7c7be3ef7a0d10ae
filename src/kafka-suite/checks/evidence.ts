/**
 * Evidence as data: references to operations, observations and logs, with their numbers and virtual
 * times. Words are made of it by whoever shows it (`report/text`).
 */

import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Facts, ProcessReport } from '../../harness/run/process-history.ts';
import type { Observation } from '../../kafka/observation.ts';
import { wallEpochMs } from '../../sim/clock.ts';
import type { OwnRecord, Send } from '../history/history.ts';
import type { BrokerView, Operation } from '../history/operations.ts';
import type { Outcome } from '../history/outcome.ts';
import type { BatchFact } from '../model/replica-log.ts';
import type { ClusterEvent } from '../model/seen.ts';
import type { Place, SeenRecord } from '../model/version-order.ts';

/** By `is`, what higher layers add to `Evidence` by declaration merging. */
// biome-ignore lint/suspicious/noEmptyInterface: it is merged
export interface AddedEvidence {}

export type Evidence =
  | {
      readonly is: 'send';
      /** The send's number in the history is its value. */
      readonly value: number;
      readonly producer: number;
      readonly atUs: Micros;
      readonly completedUs: Micros;
      readonly outcome: Outcome;
      readonly partition: string | null;
      readonly offset: Offset;
      readonly error: string | null;
    }
  | {
      readonly is: 'read';
      readonly atUs: Micros;
      readonly consumer: number;
      readonly partition: string;
      readonly offset: Offset;
      readonly value: number;
      /** For a result record, its input, such as `offset 65 of orders-0`. */
      readonly resultOf?: string;
    }
  | {
      readonly is: 'batch';
      /** The node whose log has it; null for the committed log. */
      readonly node: NodeId | null;
      /** Null if there is no batch at that offset. */
      readonly batch: BatchFact | null;
      /** The batch as it was appended, which may differ from the log now. */
      readonly isAsAppended?: boolean;
    }
  | {
      readonly is: 'observation';
      readonly id: number;
      readonly atUs: Micros;
      /** The incarnation of the node that emitted it. */
      readonly boot: number;
      readonly observation: Observation;
    }
  /** An unhandled exception. */
  | {
      readonly is: 'exception';
      readonly atUs: Micros;
      readonly machine: string;
      readonly name: string;
      readonly message: string;
    }
  | {
      readonly is: 'operation';
      readonly id: number;
      readonly kind: string;
      readonly by: string;
      readonly atUs: Micros;
      readonly completedUs: Micros;
      readonly outcome: Outcome;
      readonly about: Facts;
    }
  /** A broker's description of the cluster. */
  | {
      readonly is: 'told';
      readonly atUs: Micros;
      readonly broker: NodeId;
      readonly what: string;
      readonly told: string;
    }
  /**
   * A group member processed, read, committed or started at an offset, owns a partition (offset
   * −1), or closed its consumer.
   */
  | {
      readonly is: 'member';
      readonly does: 'processed' | 'committed' | 'read' | 'began' | 'owns' | 'closes';
      readonly atUs: Micros;
      readonly group: string;
      readonly by: string;
      readonly partition: string;
      readonly offset: Offset;
    }
  /** A node's response. */
  | {
      readonly is: 'answer';
      readonly atUs: Micros;
      readonly node: NodeId;
      readonly api: string;
      readonly says: Facts;
    }
  /** A client's request. */
  | {
      readonly is: 'request';
      readonly atUs: Micros;
      readonly machine: string;
      readonly api: string;
      readonly says: Facts;
    }
  /** A fact from `report()`. */
  | ({ readonly is: 'report' } & ProcessReport)
  /** A record that a service wrote, with its writer's timestamp. */
  | {
      readonly is: 'record';
      readonly atUs: Micros;
      readonly partition: string;
      readonly offset: Offset;
      readonly key: string | null;
      readonly value: string | null;
    }
  /** A step in the story of a user's service. */
  | AddedEvidence[keyof AddedEvidence]
  /** A line of a result of format 1, which stored evidence only as text. */
  | { readonly is: 'text'; readonly text: string }
  /** The highest offset that anybody read of the partition. */
  | { readonly is: 'highest-read'; readonly partition: string; readonly offset: Offset };

/** Without an offset: −1; without a partition: empty. */
export function memberEvidence(
  { by, group }: { readonly by: string; readonly group: string },
  does: Extract<Evidence, { is: 'member' }>['does'],
  { atUs, partition = '', offset = -1 }: { atUs: Micros; partition?: string; offset?: Offset },
): Evidence {
  return { is: 'member', does, atUs, group, by, partition, offset };
}

/** Cites a send of a built-in producer as evidence. */
export function sendEvidence(send: Send): Evidence {
  const { value, producer, invokedUs, completedUs, outcome, partition, offset, error } = send;
  return {
    is: 'send',
    value,
    producer,
    atUs: invokedUs,
    completedUs,
    outcome,
    partition,
    offset,
    error,
  };
}

export function placeEvidence(value: number, place: Place): Evidence {
  const { atUs, consumer, partition, offset } = place;
  return { is: 'read', atUs, consumer, partition, offset, value };
}

/** Cites a read of a built-in consumer as evidence. */
export function readEvidence(partition: string, offset: Offset, seen: SeenRecord): Evidence {
  const { atUs, consumer, value } = seen;
  return { is: 'read', atUs, consumer, partition, offset, value };
}

export function batchEvidence(
  node: NodeId | null,
  batch: BatchFact | null,
  isAsAppended = false,
): Evidence {
  return isAsAppended
    ? { is: 'batch', node, batch: plain(batch), isAsAppended }
    : { is: 'batch', node, batch: plain(batch) };
}

/** Without what else its bearer has. */
function plain(batch: BatchFact | null): BatchFact | null {
  if (batch === null) return null;
  const { baseOffset, lastOffset, leaderEpoch, crc } = batch;
  return { baseOffset, lastOffset, leaderEpoch, crc };
}

/** Cites an operation as evidence. */
export function operationEvidence(operation: Operation): Evidence {
  const { id, kind, by, invokedUs, completedUs, outcome, about } = operation;
  return { is: 'operation', id, kind, by, atUs: invokedUs, completedUs, outcome, about };
}

/** Cites a call of `report()` as evidence. */
export const reportEvidence = (report: ProcessReport): Evidence => ({ is: 'report', ...report });

/** Cites an entry of `history.records` as evidence. */
export function recordEvidence(record: OwnRecord): Evidence {
  const { topic, partition, offset, timestamp, key, value } = record;
  const atUs = record.atUs ?? msToMicros(timestamp - wallEpochMs);
  return { is: 'record', atUs, partition: `${topic}-${partition}`, offset, key, value };
}

export function toldEvidence(
  { atUs, broker }: Pick<BrokerView, 'atUs' | 'broker'>,
  { what, told }: { readonly what: string; readonly told: string },
): Evidence {
  return { is: 'told', atUs, broker, what, told };
}

/** Cites a cluster event as evidence. */
export const eventEvidence = ({ id, atUs, boot, observation }: ClusterEvent): Evidence => ({
  is: 'observation',
  id,
  atUs,
  boot,
  observation,
});
