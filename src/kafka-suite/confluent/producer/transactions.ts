/**
 * librdkafka's transactional API. A call that times out goes on in the background, and the same
 * call resumes it. Errors say whether they are fatal, retriable, or need an abort.
 */
import { ClientError } from '../../../kafka/client/errors.ts';
import type { OffsetToCommit } from '../../../kafka/client/group/offset-requests.ts';
import type {
  GroupMetadata,
  TransactionalProducer,
} from '../../../kafka/client/transact/transactional-producer.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { Session } from '../connection/session.ts';
import { codeOf, codes, Failure, textOfCode } from '../errors.ts';
import type { Outbox } from './outbox.ts';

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
  isAwaited: boolean;
}

const fencing: readonly number[] = [errorCode.producerFenced, errorCode.invalidProducerEpoch];

export class Transactions {
  readonly #session: Session;
  readonly #producer: TransactionalProducer;
  readonly #outbox: Outbox;
  #state: State = 'Init';
  /** A fatal error, or one that lasts until the transaction is aborted. */
  #error: TransactionError | null = null;
  #running: Running | null = null;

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

  recordFailed(code: number): void {
    if (this.#state !== 'BeginAbort') this.#spoil(code, textOfCode(code));
  }

  init(timeoutMs: number, done: Done): void {
    this.#call('init_transactions', 'Init', timeoutMs, done, async () => {
      await this.#producer.initTransactions();
      this.#state = 'Ready';
    });
  }

  begin(): TransactionError | null {
    const error = this.#error ?? this.#stateError('Ready');
    if (error !== null) return error;
    this.#producer.beginTransaction();
    this.#state = 'InTransaction';
    return null;
  }

  sendOffsets(offsets: OffsetToCommit[], group: GroupMetadata, timeoutMs: number, done: Done) {
    const valid = offsets.filter(({ offset }) => offset >= 0);
    this.#call('send_offsets_to_transaction', 'InTransaction', timeoutMs, done, () =>
      this.#producer.sendOffsets(valid, group),
    );
  }

  commit(timeoutMs: number, done: Done): void {
    this.#call('commit_transaction', 'InTransaction', timeoutMs, done, async () => {
      this.#state = 'BeginCommit';
      try {
        await new Promise<void>((resolve) => this.#outbox.flush(resolve));
        if (this.#error !== null) throw new Failure(this.#error.code);
        await this.#producer.commitTransaction();
      } finally {
        this.#state = this.#producer.isReady ? 'Ready' : 'InTransaction';
      }
      this.#mustGoOn();
    });
  }

  abort(timeoutMs: number, done: Done): void {
    if (this.#error?.isTxnRequiresAbort && this.#running === null) this.#error = null;
    this.#call('abort_transaction', 'InTransaction', timeoutMs, done, async () => {
      this.#state = 'BeginAbort';
      this.#outbox.purge();
      await this.#producer.abortTransaction();
      await new Promise<void>((resolve) => this.#outbox.flush(resolve));
      this.#state = 'Ready';
    });
  }

  /** A producer can be fenced just after its commit took effect. The commit has succeeded. */
  #mustGoOn(): void {
    if (this.#producer.isOver) this.#spoil(errorCode.producerFenced, textOfCode(codes.fenced));
  }

  #stateError(needed: State): TransactionError | null {
    if (this.#state === needed) return null;
    return transactionError(codes.state, `Operation not valid in state ${this.#state}`);
  }

  #spoil(code: number, message: string): TransactionError {
    if (this.#error?.isFatal) return this.#error;
    if (this.#producer.isOver || this.#state === 'Init') {
      this.#error = transactionError(
        fencing.includes(code) ? codes.fenced : code,
        message,
        'isFatal',
      );
      this.#session.reportError(codes.fatal);
    }
    this.#error ??= transactionError(code, message, 'isTxnRequiresAbort');
    return this.#error;
  }

  #call(name: string, needed: State, timeoutMs: number, done: Done, work: () => Promise<void>) {
    const error = this.#running
      ? conflict(this.#running, name)
      : (this.#error ?? this.#stateError(needed));
    if (error !== null) return done(error);
    this.#running ??= { name, isAwaited: false, outcome: this.#outcomeOf(work) };
    const running = this.#running;
    running.isAwaited = true;
    let isLate = false;
    const timer = this.#session.bridge.timeout(timeoutMs, () => {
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

  async #outcomeOf(work: () => Promise<void>): Promise<TransactionError | null> {
    try {
      await work();
      return null;
    } catch (error) {
      const code = (error instanceof ClientError && error.code) || codeOf(error);
      return this.#spoil(code, (error as Error).message);
    }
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
