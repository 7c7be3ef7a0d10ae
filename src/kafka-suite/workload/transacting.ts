/**
 * How a producer of the workload writes in transactions: each of a few records, then committed or
 * aborted. Between two of them nothing is sent. One whose producer was fenced, or does not know how
 * it ended, goes on with another producer of the same id.
 */
import type { Micros, WallMs } from '../../base/ids.ts';
import type { Host } from '../../host/host.ts';
import type { RandomStream } from '../../host/random.ts';
import type { ClientError } from '../../kafka/client/errors.ts';
import type { ProducerRecord } from '../../kafka/client/produce/producer-types.ts';
import type { TransactionalProducer } from '../../kafka/client/transact/transactional-producer.ts';
import type { TransactionWorkload } from '../config/workload.ts';
import type { History, Send } from '../history/history.ts';
import type { Transaction } from '../history/transactions.ts';
import { TransactionRecord } from './transaction-record.ts';

/** An application whose producer cannot begin tries again after this. */
const againUs: Micros = 500_000;

export interface TransactingRole {
  readonly host: Host;
  readonly history: History;
  readonly now: () => Micros;
  /** The machine, whose name is the transactional id too. */
  readonly by: string;
  readonly workload: TransactionWorkload;
  readonly newProducer: () => TransactionalProducer;
}

export class Transacting {
  readonly #role: TransactingRole;
  readonly #random: RandomStream;
  #producer: TransactionalProducer | null = null;
  #record: TransactionRecord | null = null;
  #count = 0;
  #isBusy = false;
  #isClosed = false;

  constructor(role: TransactingRole) {
    this.#role = role;
    this.#random = role.host.random.stream('transactions');
    void this.#prepare();
  }

  /** The open transaction, or a new one; null while none may be begun. */
  get open(): Transaction | null {
    if (this.#isBusy || this.#isClosed || this.#producer === null) return null;
    if (this.#record === null) {
      const { by, history, now } = this.#role;
      this.#producer.beginTransaction();
      this.#record = new TransactionRecord(history, { by, transactionalId: by, beganUs: now() });
      this.#count = 0;
    }
    return this.#record.transaction;
  }

  /** Of the open transaction, which ends with the last of its records. */
  send(send: Send, record: ProducerRecord & { readonly timestamp: WallMs }): void {
    const open = this.#record;
    if (open === null || this.#producer === null) return;
    const at = this.#count++;
    open.wrote(send, record.timestamp);
    this.#producer.send(record, (_, receipt) => {
      if (receipt !== null) open.stands(at, receipt);
    });
    if (this.#count >= this.#role.workload.records) void this.end();
  }

  /** Ends what is open, if anything is. */
  async end(): Promise<void> {
    const record = this.#record;
    const producer = this.#producer;
    if (record === null || producer === null || this.#isBusy) return;
    this.#isBusy = true;
    this.#record = null;
    const { now, workload } = this.#role;
    const commits = this.#random.int(1000) >= workload.abortPerMille;
    record.ends(now());
    try {
      await (commits ? producer.commitTransaction() : producer.abortTransaction());
      record.ended(commits ? 'ok' : 'fail', now());
    } catch (thrown) {
      const error = thrown as ClientError;
      // Nothing but a commit that may have arrived can make it count.
      record.ended(commits && error.outcome === 'unknown' ? 'info' : 'fail', now(), error);
      if (producer.isOpen) await producer.abortTransaction().catch(() => {});
    }
    await this.#prepare();
  }

  /** Goes on with another producer, which fences this one. */
  renew(): void {
    this.#producer?.abort();
    if (this.#isBusy) return;
    this.#record?.ended('fail', this.#role.now());
    this.#record = null;
    void this.#prepare();
  }

  close(): void {
    this.#isClosed = true;
    this.#producer?.abort();
  }

  /** Sees to a producer that may begin a transaction. */
  async #prepare(): Promise<void> {
    this.#isBusy = true;
    while (!this.#isClosed && this.#producer?.isReady !== true) {
      this.#producer?.abort();
      const producer = this.#role.newProducer();
      this.#producer = producer;
      await producer.initTransactions().catch(() => this.#pause());
    }
    this.#isBusy = false;
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      this.#role.host.timers.after(againUs, resolve);
    });
  }
}
