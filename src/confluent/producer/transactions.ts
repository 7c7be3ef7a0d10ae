/**
 * librdkafka's transactional API. A call that times out goes on in the background, and the same
 * call resumes it. Errors say whether they are fatal, retriable, or need an abort.
 */
import { ClientError } from '../../kafka/client/errors.ts';
import { coordinatorIn } from '../../kafka/client/group/coordinator-query.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import type {
  GroupMetadata,
  SpoilCause,
  TransactionalProducer,
} from '../../kafka/client/transact/transactional-producer.ts';
import {
  type FindCoordinatorResponse,
  findCoordinatorApi,
} from '../../kafka/protocol/apis/10-find-coordinator.ts';
import { endTxnApi } from '../../kafka/protocol/apis/26-end-txn.ts';
import {
  type TxnOffsetCommitResponse,
  txnOffsetCommitApi,
} from '../../kafka/protocol/apis/28-txn-offset-commit.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { ResponseOf } from '../../kafka/protocol/schema.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes, textOfCode } from '../errors.ts';
import { Epoch } from './epoch.ts';
import type { Message, Outbox } from './outbox.ts';

type Kind = 'isFatal' | 'isRetriable' | 'isTxnRequiresAbort' | null;

export const transactionError = (code: number, message: string, kind: Kind = null) => ({
  message,
  code,
  isFatal: kind === 'isFatal',
  isRetriable: kind === 'isRetriable',
  isTxnRequiresAbort: kind === 'isTxnRequiresAbort',
});

export type TransactionError = ReturnType<typeof transactionError>;
type Done = (error: TransactionError | null) => void;
type State = 'Init' | 'Ready' | 'InTransaction' | 'BeginCommit' | 'BeginAbort';

interface Running {
  readonly name: string;
  readonly outcome: Promise<TransactionError | null>;
  readonly end: Done;
  isAwaited: boolean;
  /** Once offsets are on their way to the group's coordinator: the last error of that request. */
  offsetsCode?: number;
}

const fencing: readonly number[] = [errorCode.producerFenced, errorCode.invalidProducerEpoch];
/** Fatal from a coordinator. From a leader, only fencing is. */
const fatalCodes: readonly number[] = [
  ...fencing,
  errorCode.transactionalIdAuthorizationFailed,
  errorCode.clusterAuthorizationFailed,
  errorCode.invalidTxnState,
];
const bumpCodes: readonly number[] = [
  codes.timedOut,
  errorCode.outOfOrderSequenceNumber,
  errorCode.unknownProducerId,
];
const sendOffsets = 'send_offsets_to_transaction';

export class Transactions {
  readonly #session: Session;
  readonly #producer: TransactionalProducer;
  readonly #outbox: Outbox;
  #state: State = 'Init';
  /** A fatal error, or one that lasts until the transaction is aborted. */
  #error: TransactionError | null = null;
  #running: Running | null = null;
  #epoch = new Epoch();
  /** In this transaction: the number of failed records, and whether a partition was refused. */
  #failures = 0;
  #wasPartitionRefused = false;

  constructor(session: Session, producer: TransactionalProducer, outbox: Outbox) {
    this.#session = session;
    this.#producer = producer;
    this.#outbox = outbox;
  }

  /** The code with which `produce` fails now, or 0. */
  get produceError(): number {
    if (this.#error?.isFatal) return codes.fatal;
    return this.#state === 'InTransaction' && this.#error === null ? 0 : codes.state;
  }

  /** After a gap, the leader rejects the record's batch, and librdkafka purges the retry. */
  rejection(message: Message): number {
    return this.#epoch.hasGap(message) ? codes.purgedInQueue : 0;
  }

  /** A record that fails before it reaches a partition's queue shows only at the commit. */
  recordFailed(message: Message, code: number): void {
    this.#failures++;
    if (this.#state === 'BeginAbort') return;
    if (code === codes.purgedInQueue && this.#error === null && this.#epoch.hasGap(message))
      this.#requireAbort(errorCode.outOfOrderSequenceNumber);
    // After a denial, librdkafka forgets the topic's partitions.
    else if (code > 0 && code === this.#error?.code && code !== errorCode.topicAuthorizationFailed)
      this.#epoch.rejected(message);
  }

  /** Our client can no longer commit the transaction. */
  spoiled(error: ClientError, cause: SpoilCause): void {
    if (error.kind === 'aborted' || error.kind === 'closed' || this.#state === 'BeginAbort') return;
    // Without a code, our client has found that a leader lacks an earlier batch.
    const isGap = error.kind === 'broker' && error.code === 0;
    const code = isGap ? errorCode.outOfOrderSequenceNumber : codeOf(error);
    this.#wasPartitionRefused = cause === 'partition';
    if ((cause === 'record' ? fencing : fatalCodes).includes(code)) this.#fail(code, error.message);
    else this.#requireAbort(code, error.message);
  }

  /** Watches for the responses that our client retries or ignores, and librdkafka does not. */
  requested(api: string): (response: unknown) => void {
    const running = this.#running;
    if (running && api === txnOffsetCommitApi.name) running.offsetsCode ??= codes.timedOut;
    return (response) => {
      if (response === null) return;
      if (api === findCoordinatorApi.name)
        this.#found(coordinatorIn(response as FindCoordinatorResponse).errorCode);
      else if (api === endTxnApi.name)
        this.#ended((response as ResponseOf<typeof endTxnApi>).errorCode);
      else if (running && api === txnOffsetCommitApi.name) {
        const all = (response as TxnOffsetCommitResponse).topics.flatMap((one) => one.partitions);
        running.offsetsCode = all.find((one) => one.errorCode !== 0)?.errorCode ?? codes.timedOut;
      }
    };
  }

  init(timeoutMs: number, done: Done): void {
    this.#call('init_transactions', 'Init', timeoutMs, done, async () => {
      await this.#producer.initTransactions();
      this.#state = 'Ready';
    });
  }

  begin(): TransactionError | null {
    const error = this.#problemOf('begin_transaction', 'Ready');
    if (error !== null) return error;
    this.#producer.beginTransaction();
    this.#state = 'InTransaction';
    this.#failures = 0;
    this.#wasPartitionRefused = false;
    return null;
  }

  sendOffsets(offsets: OffsetToCommit[], group: GroupMetadata, timeoutMs: number, done: Done) {
    const valid = offsets.filter(({ offset }) => offset >= 0);
    this.#call(sendOffsets, 'InTransaction', timeoutMs, done, () =>
      this.#producer.sendOffsets(valid, group),
    );
  }

  commit(timeoutMs: number, done: Done): void {
    this.#call('commit_transaction', 'InTransaction', timeoutMs, done, async () => {
      this.#state = 'BeginCommit';
      try {
        await new Promise<void>((resolve) => this.#outbox.flush(resolve));
        if (this.#failures > 0) {
          const message = `${this.#failures} message(s) failed delivery (see individual delivery reports)`;
          this.#requireAbort(codes.inconsistent, message);
        }
        if (this.#error === null) await this.#producer.commitTransaction();
      } finally {
        this.#state = this.#producer.isReady ? 'Ready' : 'InTransaction';
      }
    });
  }

  abort(timeoutMs: number, done: Done): void {
    if (this.#error?.isTxnRequiresAbort && this.#running === null) this.#error = null;
    this.#call('abort_transaction', 'InTransaction', timeoutMs, done, async () => {
      this.#state = 'BeginAbort';
      this.#outbox.purge();
      await this.#producer.abortTransaction();
      await new Promise<void>((resolve) => this.#outbox.flush(resolve));
      if (this.#epoch.needsBump) this.#epoch = new Epoch();
      this.#state = 'Ready';
    });
  }

  #found(code: number): void {
    if (fatalCodes.includes(code)) this.#fail(code);
    else if (code === errorCode.groupAuthorizationFailed && this.#running?.name === sendOffsets)
      this.#requireAbort(code);
  }

  /** librdkafka sends an abort even if the coordinator has refused the only partition. */
  #ended(code: number): void {
    if (code === errorCode.none) this.#epoch.endedInAbort = this.#state === 'BeginAbort';
    const isRefused = code === errorCode.invalidTxnState && this.#wasPartitionRefused;
    if (isRefused && !this.#epoch.endedInAbort) this.#fail(code);
  }

  #problemOf(name: string, needed: State): TransactionError | null {
    // Offsets that have timed out hold up no other call.
    if (this.#running?.name === sendOffsets && !this.#running.isAwaited && name !== sendOffsets)
      this.#running = null;
    if (this.#running !== null) return conflict(this.#running, name);
    if (this.#error !== null || this.#state === needed) return this.#error;
    return transactionError(codes.state, `Operation not valid in state ${this.#state}`);
  }

  /** A fatal error ends the running call at once. */
  #fail(given: number, message = textOfCode(given)): void {
    if (this.#error?.isFatal) return;
    const code = fencing.includes(given) ? codes.fenced : given;
    this.#error = transactionError(code, message, 'isFatal');
    this.#session.reportError(code);
    this.#running?.end(this.#error);
    this.#purgeSoon();
  }

  #requireAbort(code: number, message = textOfCode(code)): void {
    if (bumpCodes.includes(code)) this.#epoch.needsBump = true;
    if (this.#error !== null) return;
    this.#error = transactionError(code, message, 'isTxnRequiresAbort');
    if (this.#running?.name === sendOffsets) this.#running.end(this.#error);
    this.#purgeSoon();
  }

  /** In a later event, because our client may be in the middle of failing a batch. */
  #purgeSoon(): void {
    this.#session.bridge.host.timers.after(0, () => this.#error && this.#outbox.purge());
  }

  #call(name: string, needed: State, timeoutMs: number, done: Done, work: () => Promise<void>) {
    const error = this.#problemOf(name, needed);
    if (error !== null) return done(error);
    const running = this.#running ?? this.#start(name, work);
    running.isAwaited = true;
    let isLate = false;
    const timer = this.#session.bridge.timeout(timeoutMs, () => {
      // A timeout at the group's coordinator cannot be resumed.
      if (running.offsetsCode !== undefined) return this.#requireAbort(running.offsetsCode);
      isLate = true;
      running.isAwaited = false;
      done(
        transactionError(
          codes.timedOut,
          'Timed out waiting for operation to finish',
          'isRetriable',
        ),
      );
    });
    void running.outcome.then((outcome) => {
      if (isLate) return;
      timer?.cancel();
      this.#running = null;
      done(outcome);
    });
  }

  #start(name: string, work: () => Promise<void>): Running {
    let end: Done = () => {};
    const outcome = new Promise<TransactionError | null>((resolve) => {
      end = resolve;
    });
    const running: Running = { name, outcome, end, isAwaited: false };
    this.#running = running;
    void work()
      .catch((error: unknown) => this.#running === running && this.#callFailed(error))
      .then(() => end(this.#error));
    return running;
  }

  #callFailed(error: unknown): void {
    const code = (error instanceof ClientError && error.code) || codeOf(error);
    const { message } = error as Error;
    if (code === errorCode.invalidProducerIdMapping && this.#producer.isOver) {
      const what = "librdkafka's recovery from an expired transactional id";
      this.#fail(code, this.#session.bridge.refusal(what, 'create a new producer').message);
    } else if (this.#producer.isOver || this.#state === 'Init') this.#fail(code, message);
    else this.#requireAbort(code, message);
  }
}

function conflict({ name, isAwaited }: Running, wanted: string): TransactionError | null {
  if (name !== wanted) {
    const message = `Conflicting ${name} API call is already in progress`;
    return transactionError(codes.conflict, message, 'isRetriable');
  }
  const message = `Simultaneous ${name} API calls not allowed`;
  return isAwaited ? transactionError(codes.previousInProgress, message, 'isRetriable') : null;
}
