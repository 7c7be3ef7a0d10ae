/** The addon's Producer. Delivery reports wait for `poll` or `flush`, as in librdkafka. */
import { msToMicros } from '../../base/time.ts';
import { Producer } from '../../kafka/client/produce/producer.ts';
import { TransactionalProducer } from '../../kafka/client/transact/transactional-producer.ts';
import { produceApi } from '../../kafka/protocol/apis/00-produce.ts';
import { txnOffsetCommitApi } from '../../kafka/protocol/apis/28-txn-offset-commit.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import { inner, NativeClient } from '../connection/native-client.ts';
import { groupOf, type NativeConsumer } from '../consumer/consumer.ts';
import { codes, plainError, textOfCode } from '../errors.ts';
import { partitionsFrom } from '../partitions.ts';
import { producerOptions } from '../settings/options.ts';
import { messageOf, reportForJs, siteOfProduce } from './messages.ts';
import { Outbox } from './outbox.ts';
import { type TransactionError, Transactions, transactionError } from './transactions.ts';

interface Connected {
  readonly sender: Producer | TransactionalProducer;
  readonly outbox: Outbox;
  readonly transactions: Transactions | null;
}

export class NativeProducer extends NativeClient {
  #connected: Connected | null = null;
  #pollsInBackground = false;

  connect(callback: unknown): void {
    this[inner].bridge.work(callback, async () => {
      this.#connected ??= this.#open();
      return { name: this[inner].connected().name };
    });
  }

  #open(): Connected {
    const { bridge, settings, callbacks } = this[inner];
    const { values } = settings.global;
    const options = producerOptions(settings);
    const session = this[inner].open('producer');
    const sender: Connected['sender'] = values['transactional.id']
      ? new TransactionalProducer(session.parts, {
          ...options,
          transactionalId: values['transactional.id'],
          transactionTimeoutMs: values['transaction.timeout.ms'],
          transactionProtocol: 1,
          onSpoiled: (error, cause) => transactions?.spoiled(error, cause),
          onRequest: (api) => transactions!.requested(api),
        })
      : new Producer(session.parts, options);
    const outbox: Outbox = new Outbox({
      ...{ session, sender, timeoutUs: msToMicros(options.deliveryTimeoutMs) },
      rejection: (message) =>
        settings.topic.values['request.required.acks'] > 1
          ? errorCode.invalidRequiredAcks
          : (transactions?.rejection(message) ?? 0),
      onFailed: (message, code) => transactions?.recordFailed(message, code),
      onReport(message, delivery) {
        const listener = callbacks.get('delivery_cb') as { dr_msg_cb?: boolean } | undefined;
        if (listener === undefined) return;
        const report = reportForJs(bridge, message, delivery, listener.dr_msg_cb === true);
        session.dispatch('delivery_cb', delivery.code || null, report);
      },
    });
    const transactions: Transactions | null =
      sender instanceof TransactionalProducer ? new Transactions(session, sender, outbox) : null;
    session.onEvent = () => {
      if (this.#pollsInBackground || outbox.isFlushing) outbox.serve();
    };
    session.sites.set(produceApi.key, (frame) => siteOfProduce(session, outbox.sent, frame));
    this[inner].session = session.start();
    return { sender, outbox, transactions };
  }

  /** Records that were not flushed are dropped without a report. */
  disconnect(callback: unknown): void {
    this[inner].bridge.work(callback, async () => {
      this.#connected?.outbox.close();
      this.#connected?.sender.abort();
      this[inner].session?.close();
      this.#connected = null;
      this[inner].session = null;
      return true;
    });
  }

  produce(...values: unknown[]): number {
    const message = messageOf(this[inner].bridge, values);
    if (this.#connected === null) return codes.state;
    return this.#connected.transactions?.produceError || this.#connected.outbox.add(message);
  }

  poll(): boolean {
    if (this.#connected === null) throw new Error('Producer is disconnected');
    this.#connected.outbox.serve();
    return true;
  }

  setPollInBackground(polls: unknown): void {
    if (typeof polls !== 'boolean')
      throw new Error('Need to specify a boolean for setting or unsetting');
    if (this.#connected === null) throw new Error('Client is disconnected');
    this.#pollsInBackground = polls;
    if (polls) this.#connected.outbox.serve();
  }

  flush(timeoutMs: unknown, callback: unknown): void {
    if (typeof timeoutMs !== 'number') throw new Error('Need to specify a timeout and a callback');
    const { bridge } = this[inner];
    const done = bridge.pending(callback);
    if (this.#connected === null) {
      done(new Error('Producer is disconnected'));
      return;
    }
    const timer = bridge.timeout(timeoutMs, () => {
      stop();
      done(Object.assign(new Error(textOfCode(codes.timedOut)), { code: codes.timedOut }));
    });
    const stop = this.#connected.outbox.flush(() => {
      timer?.cancel();
      done(null);
    });
  }

  initTransactions(timeoutMs: number, callback: unknown): void {
    this.#transact(callback, (transactions, done) => transactions.init(timeoutMs, done));
  }

  beginTransaction(callback: unknown): void {
    this.#transact(callback, (transactions, done) => {
      const error = transactions.begin();
      done(error && plainError(error.code, error.message));
    });
  }

  commitTransaction(timeoutMs: number, callback: unknown): void {
    this.#transact(callback, (transactions, done) => transactions.commit(timeoutMs, done));
  }

  abortTransaction(timeoutMs: number, callback: unknown): void {
    this.#transact(callback, (transactions, done) => transactions.abort(timeoutMs, done));
  }

  sendOffsetsToTransaction(
    given: unknown,
    consumer: NativeConsumer,
    timeoutMs: number,
    callback: unknown,
  ): void {
    const offsets = partitionsFrom(given);
    const group = consumer[groupOf];
    if (group === null) throw new Error('KafkaConsumer is disconnected');
    const site = this[inner].bridge.site();
    this[inner].session?.sites.set(txnOffsetCommitApi.key, () => site);
    this.#transact(callback, (transactions, done) =>
      transactions.sendOffsets(offsets, group, timeoutMs, done),
    );
  }

  #transact(
    callback: unknown,
    work: (
      transactions: Transactions,
      done: (error: Partial<TransactionError> | null) => void,
    ) => void,
  ): void {
    const done = this[inner].bridge.pending(callback);
    const needsId = 'The Transactional API requires transactional.id to be configured';
    if (this.#connected === null) done(transactionError(codes.state, ''));
    else if (this.#connected.transactions === null)
      done(transactionError(codes.notConfigured, needsId));
    else work(this.#connected.transactions, done);
  }
}
