/**
 * The observed history: what clients did, recorded where their requests reach the brokers. It has
 * one shape for every client library and needs no change to a service. Each event names its
 * machine and process.
 */

import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import type { Attempt } from '../../dependencies/http/load.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Change } from './operations.ts';

export type { SourceSite };

export interface EventOrigin {
  readonly machine: string;
  /** 1 for the machine's first process, 2 after its first restart, and so on. */
  readonly incarnation: number;
  /** Virtual microseconds since the trial began. */
  readonly atUs: Micros;
  /** The line of the service that caused the event. Set only in a run with `callSites`. */
  readonly site?: SourceSite;
}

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

/** A Fetch response carried the offsets from `from` up to, but not including, `to`. */
export interface DeliveryEvent extends EventOrigin {
  readonly is: 'delivery';
  readonly topic: string;
  readonly partition: string;
  readonly from: Offset;
  readonly to: Offset;
  /** Records in that range, without transaction markers. */
  readonly count: number;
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
}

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

/** Only for `machines`. `killed`: by a fault, or after the grace period that follows SIGTERM. */
export interface ProcessEvent extends EventOrigin {
  readonly is: 'process';
  readonly step: 'start' | 'sigterm' | 'exit' | 'killed';
  /** The exit code of an `exit`. */
  readonly code?: number;
}

/** A request to a stub, or to the recording endpoint of a flow. */
export interface HttpEvent extends EventOrigin {
  readonly is: 'http';
  readonly method: string;
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  readonly status: number;
}

/** A request of the load has ended. The origin is the process that it was sent to. */
export interface RequestEvent extends EventOrigin, Attempt {
  readonly is: 'request';
  /** When the process wrote its response; -1 if it had not. */
  readonly respondedUs: Micros;
}

/** A statement on a `postgres()` machine, or the end of a transaction that wrote. */
export interface SqlEvent extends EventOrigin {
  readonly is: 'sql';
  readonly step: 'statement' | 'commit' | 'rollback';
  readonly database: string;
  /** The name that the client connected with. `database` is the machine. */
  readonly databaseName?: string;
  /** What `pg_backend_pid()` returns on its connection. */
  readonly connection: number;
  /** At most 2,000 characters, as is each parameter. */
  readonly text: string;
  readonly parameters: readonly (string | null)[];
  /** The command tag of a statement that succeeded, such as `INSERT 0 1`. */
  readonly result: string | null;
  /** The SQLSTATE and the message of one that failed. */
  readonly error: string | null;
  /** Whether the database sent a response. */
  isAcknowledged: boolean;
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
  | HttpEvent
  | RequestEvent
  | SqlEvent;

export type ObservedOf<Is extends ObservedEvent['is']> = ObservedEvent & { readonly is: Is };

export class ObservedHistory {
  /** In order of time. */
  readonly events: ObservedEvent[] = [];

  /** The events of one kind, for example `of('commit')`. */
  of<Is extends ObservedEvent['is']>(kind: Is): ObservedOf<Is>[] {
    return this.events.filter((event): event is ObservedOf<Is> => event.is === kind);
  }
}

/** An event as JSON: record contents keep their text and lose their bytes. */
export function eventAsJson(event: ObservedEvent): ObservedEvent {
  if (event.is !== 'produce') return event;
  const records = event.records.map(({ key, value, headers }) => ({ key, value, headers }));
  return { ...event, records: records as RecordContent[] };
}
