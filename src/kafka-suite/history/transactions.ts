/**
 * What producers did in transactions. One begins with its first record and ends when its producer
 * is told how, or its process dies. The sends of a transaction have its outcome: none of them is
 * acknowledged before it is committed.
 */
import { assert } from '../../base/assert.ts';
import type { Micros, Offset } from '../../base/ids.ts';
import type { Outcome } from './outcome.ts';

export interface Transaction {
  readonly id: number;
  readonly transactionalId: string;
  /** The client's machine, `p1`, `m1`. */
  readonly by: string;
  readonly beganUs: Micros;
  /** When its end was asked for; −1 before. */
  endingUs: Micros;
  endedUs: Micros;
  /** `ok`: committed; `fail`: certainly aborted; `info`: nobody knows. */
  outcome: Outcome;
  /** Values of its sends, in order. */
  readonly values: number[];
  /**
   * By value, where a leader acknowledged it, committed or not. Null if the response has no topic
   * id and several topics have had that name.
   */
  readonly places: Map<number, { readonly partition: string; readonly offset: Offset } | null>;
  error: string | null;
  /** How long its producer retries a retriable error; absent if that is not known. */
  readonly retriesForUs?: Micros;
}

export type TransactionStart = Pick<
  Transaction,
  'transactionalId' | 'by' | 'beganUs' | 'retriesForUs'
>;

export class Transactions {
  readonly all: Transaction[] = [];
  /** By machine, the call that keeps its producer from beginning the next transaction. */
  readonly waiting = new Map<string, string>();

  begin(from: TransactionStart): Transaction {
    const transaction: Transaction = {
      id: this.all.length,
      ...from,
      endingUs: -1,
      endedUs: -1,
      outcome: 'pending',
      values: [],
      places: new Map(),
      error: null,
    };
    this.all.push(transaction);
    return transaction;
  }

  end(
    transaction: Transaction,
    outcome: Exclude<Outcome, 'pending'>,
    atUs: Micros,
    error: string | null = null,
  ): void {
    assert(transaction.outcome === 'pending', 'a transaction ends once');
    transaction.outcome = outcome;
    transaction.endedUs = atUs;
    transaction.error = error;
  }

  /** The process ended before it was told of these: nobody knows. */
  abandon(by: string, atUs: Micros): readonly Transaction[] {
    this.waiting.delete(by);
    const left = this.all.filter((one) => one.by === by && one.outcome === 'pending');
    for (const one of left) this.end(one, 'info', atUs, 'its client died');
    return left;
  }
}
