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
import { Disruptions, invalidPartition, sleep } from './disruptions.ts';
import { TransactionRecord } from './transaction-record.ts';

/** An application whose producer cannot begin tries again after this. */
const againUs: Micros = 500_000;

export interface TransactingRole {
  readonly host: Host;
  readonly history: History;
  readonly now: () => Micros;
  /** The machine. Its name is also the first transactional id. */
  readonly by: string;
  readonly workload: TransactionWorkload;
  /** How long the producer retries a retriable error. */
  readonly retriesForUs: Micros;
  readonly isHealing: () => boolean;
  readonly newProducer: (transactionalId: string) => TransactionalProducer;
}

export class Transacting {
  readonly #role: TransactingRole;
  readonly #random: RandomStream;
  readonly #disruptions: Disruptions | null;
  /** Producers that have a successor and are still running. */
  readonly #zombies = new Set<TransactionalProducer>();
  #producer: TransactionalProducer | null = null;
  #record: TransactionRecord | null = null;
  #count = 0;
  /** The number of transactional ids that this process has abandoned. */
  #abandoned = 0;
  #isBusy = false;
  #isClosed = false;

  constructor(role: TransactingRole) {
    const { host, workload, isHealing } = role;
    this.#role = role;
    this.#random = host.random.stream('transactions');
    const { disruptions } = workload;
    this.#disruptions = disruptions ? new Disruptions(host, disruptions, isHealing) : null;
    void this.#prepare();
  }

  /** The open transaction, or a new one; null while none may be begun. */
  get open(): Transaction | null {
    if (this.#isBusy || this.#isClosed || this.#producer === null) return null;
    if (this.#record === null) {
      const { by, history, now, retriesForUs } = this.#role;
      const { transactionalId } = this.#producer;
      this.#producer.beginTransaction();
      this.#record = new TransactionRecord(history, {
        by,
        transactionalId,
        beganUs: now(),
        retriesForUs,
      });
      this.#count = 0;
    }
    return this.#record.transaction;
  }

  /** Of the open transaction, which ends with the last of its records. */
  send(send: Send, record: ProducerRecord & { readonly timestamp: WallMs }): void {
    const open = this.#record;
    const producer = this.#producer;
    if (open === null || producer === null) return;
    const at = this.#count++;
    open.wrote(send, record.timestamp);
    const disruption = this.#disruptions?.take();
    const sent = disruption === 'bad-record' ? { ...record, partition: invalidPartition } : record;
    const write = (): void =>
      producer.send(sent, (_, receipt) => {
        if (receipt !== null) open.stands(at, receipt);
      });
    if (disruption === 'zombie') {
      void this.#outlive(producer, open, write);
      return;
    }
    write();
    if (disruption === 'stall' || disruption === 'late-commit')
      void this.#stall(disruption === 'late-commit');
    else if (disruption === 'interrupt') void this.#interrupt(producer, open);
    else if (disruption === 'abandon') void this.#abandon(producer, open);
    else if (disruption === 'empty') void this.#endTwice();
    else if (disruption === 'bad-record' || this.#count >= this.#role.workload.records)
      void this.end();
  }

  /** Ends what is open, if anything is. */
  async end(): Promise<void> {
    const record = this.#record;
    const producer = this.#producer;
    if (record === null || producer === null || this.#isBusy) return;
    this.#isBusy = true;
    this.#record = null;
    const { by, history, now, workload } = this.#role;
    const commits = this.#random.int(1000) >= workload.abortPerMille;
    history.transactions.waiting.set(by, commits ? 'commitTransaction' : 'abortTransaction');
    record.ends(now());
    try {
      await (commits ? producer.commitTransaction() : producer.abortTransaction());
      record.ended(commits ? 'ok' : 'fail', now());
    } catch (thrown) {
      record.failed(thrown as ClientError, commits, now());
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
    for (const zombie of this.#zombies) zombie.abort();
  }

  async #stall(thenEnds: boolean): Promise<void> {
    const { isHealing, workload } = this.#role;
    this.#isBusy = true;
    await this.#disruptions!.stall(workload.timeoutMs);
    this.#isBusy = false;
    if (thenEnds || this.#count >= workload.records || isHealing()) await this.end();
  }

  /** The outcome is often unknown, and the next producer settles it. */
  async #interrupt(producer: TransactionalProducer, record: TransactionRecord): Promise<void> {
    void this.end();
    await this.#disruptions!.moment();
    if (record.transaction.outcome === 'pending') producer.abort();
  }

  /** Only its timeout ends the transaction, because no producer uses its id again. */
  async #abandon(producer: TransactionalProducer, record: TransactionRecord): Promise<void> {
    this.#isBusy = true;
    this.#record = null;
    await this.#disruptions!.gap();
    producer.abort();
    record.ended('fail', this.#role.now());
    this.#abandoned++;
    await this.#prepare();
  }

  /** Starts a successor. The old producer then writes its last record and tries to commit. */
  async #outlive(
    zombie: TransactionalProducer,
    record: TransactionRecord,
    write: () => void,
  ): Promise<void> {
    const { now } = this.#role;
    this.#zombies.add(zombie);
    this.#producer = null;
    this.#record = null;
    await this.#prepare();
    await this.#disruptions!.gap();
    write();
    record.ends(now());
    try {
      await zombie.commitTransaction();
      record.ended('ok', now());
    } catch (thrown) {
      record.failed(thrown as ClientError, true, now());
      if (zombie.isOpen) await zombie.abortTransaction().catch(() => {});
    }
    zombie.abort();
    this.#zombies.delete(zombie);
  }

  /** Ends the open transaction, and then one without records. */
  async #endTwice(): Promise<void> {
    await this.end();
    if (this.open !== null) await this.end();
  }

  /** Sees to a producer that may begin a transaction. */
  async #prepare(): Promise<void> {
    const { by, history, host, newProducer } = this.#role;
    this.#isBusy = true;
    while (!this.#isClosed && this.#producer?.isReady !== true) {
      history.transactions.waiting.set(by, 'initTransactions');
      this.#producer?.abort();
      const producer = newProducer(this.#abandoned === 0 ? by : `${by}.${this.#abandoned}`);
      this.#producer = producer;
      await producer.initTransactions().catch(() => sleep(host, againUs));
    }
    history.transactions.waiting.delete(by);
    this.#isBusy = false;
  }
}
