/**
 * The observed history: what clients did, recorded where their requests reach the brokers. It has
 * one shape for every client library and needs no change to a service. Each event names its
 * machine and process.
 */

import { ofKind } from '../../base/growing.ts';
import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import type { DependencyEvent } from '../../dependencies/events.ts';
import type { Change } from '../../kafka-suite/history/operations.ts';
import type { EventOrigin, ProcessEvent } from '../../services/observed/effects.ts';

/**
 * The content of a record. Text fields are UTF-8, or JSON for data of a schema in
 * `schemaRegistry()`. The byte fields are exact.
 */
export interface RecordContent {
  readonly key: string | null;
  readonly value: string | null;
  readonly headers: Readonly<Record<string, string | null>>;
  readonly keyBytes: Uint8Array | null;
  readonly valueBytes: Uint8Array | null;
}

/** `unknown`: the client got no response, because of `acks=0` or a closed connection. */
export type RequestOutcome = 'acknowledged' | 'rejected' | 'unknown';

interface Request extends EventOrigin {
  outcome: RequestOutcome;
  /** The Kafka error name of a rejected request. */
  error: string | null;
  /** When the broker responded; -1 if it never did. */
  respondedUs: Micros;
}

/** One batch of a Produce request. A retry is another event. */
export interface ProduceEvent extends Request {
  readonly is: 'produce';
  readonly broker: NodeId;
  readonly topic: string;
  /** For example `orders-0`. */
  readonly partition: string;
  readonly acks: 'all' | 0 | 1;
  readonly transactionalId: string | null;
  readonly count: number;
  /** Empty in a scenario without `machines`, `load` or `expect`: `history.sends` has those. */
  readonly records: readonly RecordContent[];
  /** The offset of the first record; -1 if the batch was not appended. */
  offset: Offset;
}

/**
 * A Fetch response carried the offsets from `from` up to, but not including, `to`, or a ShareFetch
 * response acquired them.
 */
export interface DeliveryEvent extends EventOrigin {
  readonly is: 'delivery';
  readonly topic: string;
  readonly partition: string;
  readonly from: Offset;
  readonly to: Offset;
  /** Records in that range, without transaction markers. */
  readonly count: number;
  /** Only in a share group: its id, and how often it has acquired these records. */
  readonly group?: string;
  readonly deliveryCount?: number;
}

/** It covers the offsets from `from` up to, but not including, the `offset` of its commit. */
export interface Acknowledgement {
  readonly type: 'accept' | 'release' | 'reject' | 'renew';
  readonly from: Offset;
}

export interface CommitEvent extends Request {
  readonly is: 'commit';
  readonly group: string;
  readonly topic: string;
  readonly partition: string;
  /** The next offset that the group reads. */
  readonly offset: Offset;
  /** Set if the commit is part of a transaction. */
  readonly transactionalId: string | null;
  /** Only in a share group, where a commit says nothing about the offsets outside its range. */
  readonly acknowledgement?: Acknowledgement;
}

/** False for a release or a renewal, after which the records can come again. */
export const isFinal = ({ acknowledgement }: CommitEvent): boolean =>
  acknowledgement?.type !== 'release' && acknowledgement?.type !== 'renew';

export const covers = (commit: CommitEvent, offset: Offset): boolean =>
  (commit.acknowledgement?.from ?? 0) <= offset && offset < commit.offset;

/** `evicted`: the coordinator told the member that it is no longer in the group. */
export interface MembershipEvent extends EventOrigin {
  readonly is: 'join' | 'leave' | 'evicted';
  readonly group: string;
}

export interface AssignmentEvent extends EventOrigin {
  readonly is: 'assignment';
  readonly group: string;
  /** The generation, or the member epoch under KIP-848. */
  readonly generation: number;
  readonly partitions: readonly string[];
}

/** `timeout`: the coordinator aborted it. `fenced`: another producer took its id. */
export interface TransactionEvent extends EventOrigin {
  readonly is: 'transaction';
  readonly step: 'begin' | 'commit' | 'abort' | 'timeout' | 'fenced';
  readonly transactionalId: string;
}

/** A service requested a change to a topic or a setting. It may or may not have been applied. */
export interface AdminEvent extends EventOrigin {
  readonly is: 'admin';
  readonly change: Change;
}

export type ObservedEvent =
  | AdminEvent
  | ProduceEvent
  | DeliveryEvent
  | CommitEvent
  | MembershipEvent
  | AssignmentEvent
  | TransactionEvent
  | ProcessEvent
  | DependencyEvent;

export type ObservedOf<Is extends ObservedEvent['is']> = ObservedEvent & { readonly is: Is };

export class ObservedHistory {
  /** In order of time. */
  readonly events: ObservedEvent[] = [];

  /** The events of one kind, for example `of('commit')`. */
  of<Is extends ObservedEvent['is']>(kind: Is): ObservedOf<Is>[] {
    return ofKind(this.events, kind) as ObservedOf<Is>[];
  }
}

/** An event as JSON: record contents keep their text and lose their bytes. */
export function eventAsJson(event: ObservedEvent): ObservedEvent {
  if (event.is !== 'produce') return event;
  const records = event.records.map(({ key, value, headers }) => ({ key, value, headers }));
  return { ...event, records: records as RecordContent[] };
}
