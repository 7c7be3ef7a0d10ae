/**
 * One transaction as the history has it: its sends are invoked as they are made, and all have the
 * outcome of the transaction. None is acknowledged before it is committed.
 */
import { type Micros, zeroUuid } from '../../base/ids.ts';
import type { ClientError } from '../../kafka/client/errors.ts';
import type { Receipt } from '../../kafka/client/produce/producer-types.ts';
import { errorCode, errorName } from '../../kafka/protocol/errors.ts';
import type { History, Send } from '../history/history.ts';
import type { Transaction, TransactionStart } from '../history/transactions.ts';

interface Written {
  readonly send: Send;
  readonly createdMs: number;
  receipt: Receipt | null;
}

export class TransactionRecord {
  readonly transaction: Transaction;
  readonly #history: History;
  readonly #written: Written[] = [];

  constructor(history: History, from: TransactionStart) {
    this.#history = history;
    this.transaction = history.transactions.begin(from);
  }

  /** `createdMs`: by the clock of the machine, as the record has it. */
  wrote(send: Send, createdMs: number): void {
    this.#written.push({ send, createdMs, receipt: null });
  }

  /** The record that was written as number `at` stands there. */
  stands(at: number, receipt: Receipt): void {
    const written = this.#written[at];
    if (written === undefined) return;
    written.receipt = receipt;
    const { topic, topicId, offset } = receipt;
    const { incarnations } = this.#history;
    const partition =
      topicId === zeroUuid
        ? incarnations.onlyOf(topic, receipt.partition)
        : incarnations.nameOf(topic, receipt.partition, topicId);
    this.transaction.places.set(
      written.send.value,
      partition === null ? null : { partition, offset },
    );
  }

  /** Its end is asked for. */
  ends(atUs: Micros): void {
    this.transaction.endingUs = atUs;
  }

  /** Its commit or abort was rejected. Only a commit that may have arrived can make it count. */
  failed(error: ClientError, wasCommit: boolean, atUs: Micros): void {
    this.ended(wasCommit && error.outcome === 'unknown' ? 'info' : 'fail', atUs, error);
  }

  /** `fail`: certainly aborted. Nothing happens where the process has died since. */
  ended(outcome: 'ok' | 'fail' | 'info', atUs: Micros, error: ClientError | null = null): void {
    if (this.transaction.outcome !== 'pending') return;
    const cause = causeOf(error);
    const history = this.#history;
    history.transactions.end(this.transaction, outcome, atUs, cause);
    for (const { createdMs, receipt, send } of this.#written) {
      if (outcome === 'ok' && receipt !== null) {
        history.received(send, atUs, receipt, Math.min(createdMs, receipt.timestamp));
      } else {
        const text = error?.message ?? 'its transaction was aborted';
        const became = outcome === 'fail' ? 'fail' : 'info';
        history.failSend(send, atUs, became, { error: text, cause });
      }
    }
  }
}

function causeOf(error: ClientError | null): string {
  if (error === null) return 'aborted';
  return error.code === errorCode.none ? error.kind : errorName(error.code);
}
