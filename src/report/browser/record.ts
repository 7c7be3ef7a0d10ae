/** What the page goes through: the records of a trace, and the operations of clients among them. */
import type { TraceRecord } from '../../harness/trace/record.ts';

/** An operation of a client, as a record among those of the trace. */
export interface ClientRecord {
  readonly is: 'client';
  readonly event: number;
  readonly atUs: number;
  readonly machine: string;
  readonly untilUs: number;
  readonly outcome: 'ok' | 'fail' | 'info' | 'pending';
  readonly what: string;
  readonly partition: string | null;
}

export type PageRecord = TraceRecord | ClientRecord;
