import type { Micros } from '../../base/ids.ts';
import type { FlowRecord } from '../declared/flow.ts';
import type { EventOrigin } from './effects.ts';

/** One input or output, as its end supplies it. */
export interface Entry {
  /** Which process wrote the entry, and when. */
  readonly origin: EventOrigin;
  readonly record: Pick<FlowRecord, 'value'> & Partial<FlowRecord>;
  /** Entries of one sequence have an order. By default, an end is one sequence. */
  readonly sequence?: string;
  /** If true, an entry without a key has no `per-key` order. */
  readonly isKeyed?: boolean;
  /** Set for a request to a service: when it was sent. `origin` is then the service. */
  readonly sentUs?: Micros;
  /** The input may have an output but needs none, such as a request that failed. */
  readonly isOptional?: boolean;
}
