/**
 * A producer whose records, and whose consumer's offsets, count together or not at all. Only one of
 * a transactional id lives: the next one fences it. `initTransactions` comes first; then each
 * transaction is begun, filled, and committed or aborted.
 *
 * A promise rejects with a ClientError. The transaction can only be aborted then; or, where
 * `isOver` says so, not even that: the producer is of no use any more, and another has to take its
 * place. Where the outcome of a commit is `unknown` that one will settle it.
 *
 * It speaks the protocol that the cluster has (`transaction.version`): from 2 on leaders add
 * partitions by themselves, and each end of a transaction gives the producer a new epoch (KIP-890).
 */
import { assert } from '../../../base/assert.ts';
import { mark } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import { initProducerIdApi } from '../../protocol/apis/22-init-producer-id.ts';
import {
  type AddPartitionsToTxnResponse,
  addPartitionsToTxnApi,
} from '../../protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../protocol/apis/26-end-txn.ts';
import {
  type TxnOffsetCommitResponse,
  txnOffsetCommitApi,
} from '../../protocol/apis/28-txn-offset-commit.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Api } from '../../protocol/schema.ts';
import type { ClientParts } from '../client-parts.ts';
import { ClientError } from '../errors.ts';
import { CoordinatorLink, type OnRequest } from '../group/coordinator-link.ts';
import type { MemberIdentity } from '../group/member/membership.ts';
import { commitRequest, type OffsetToCommit } from '../group/offset-requests.ts';
import { Producer } from '../produce/producer.ts';
import type { Identity } from '../produce/producer-identity.ts';
import type { OnSent, ProducerOptions, ProducerRecord } from '../produce/producer-types.ts';
import { type CallOptions, CoordinatorCalls } from './coordinator-call.ts';
import { type AddedPartition, TransactionIdentity } from './transaction-identity.ts';
import { isLeftToCoordinator } from './transaction-rules.ts';

export interface TransactionalProducerOptions
  extends Omit<ProducerOptions, 'acks' | 'idempotent' | 'transaction'> {
  readonly transactionalId: string;
  /** A transaction that is open for longer is aborted by the cluster. */
  readonly transactionTimeoutMs?: number;
  /** The newest protocol that it speaks, as an older client; 2, the default, is that of KIP-890. */
  readonly transactionProtocol?: 1 | 2;
  /** Called with the first error after which a transaction cannot be committed. */
  readonly onSpoiled?: (error: ClientError, cause: SpoilCause) => void;
  /** Observes the requests to the coordinators. */
  readonly onRequest?: OnRequest;
}

/** What failed: a record, the request to add its partition, or the commit of offsets. */
export type SpoilCause = 'record' | 'partition' | 'offsets';

/** The group whose offsets go with a transaction, and who reads for it. */
export interface GroupMetadata {
  readonly groupId: string;
  readonly member: MemberIdentity;
}

type State = 'new' | 'ready' | 'open' | 'ending' | 'over';

/** Newer versions name topics by id, or begin another protocol. */
const lastOfFirstProtocol = { offsets: 4, end: 4, add: 3 } as const;
const secondProtocol = 2;
const defaultTimeoutMs = 60_000;
const transactionFeature = 'transaction.version';

export class TransactionalProducer {
  readonly transactionalId: string;
  readonly #client: ClientParts;
  readonly #options: TransactionalProducerOptions;
  readonly #link: CoordinatorLink;
  readonly #groups = new Map<string, CoordinatorLink>();
  readonly #calls: CoordinatorCalls;
  readonly #identity: TransactionIdentity;
  readonly #producer: Producer;
  #state: State = 'new';
  /** What there is of the open transaction is being delivered; nothing is added to it any more. */
  #isCommitting = false;
  /** Why the transaction can only be aborted. */
  #spoiled: ClientError | null = null;
  #whenSpoiled: ((error: ClientError) => void) | null = null;
  readonly #speaksSecond: boolean;
  #isSecond = false;
  /** Something may be part of the transaction: its end must be told. */
  #hasContent = false;
  /** In the first protocol: the coordinator has told that something is. */
  #isAdded = false;
  #known: Identity | null = null;
  /** Settled or not: they belong to the present transaction. */
  #offsetsSent: Promise<void>[] = [];
  /** How many transactions. */
  #begun = 0;

  constructor(client: ClientParts, options: TransactionalProducerOptions) {
    const { transactionalId, transactionTimeoutMs: _, transactionProtocol, ...producing } = options;
    this.#speaksSecond = transactionProtocol !== 1;
    if (transactionalId === '') {
      throw new ClientError('invalid-argument', 'transactionalId must not be empty');
    }
    this.transactionalId = transactionalId;
    this.#client = client;
    this.#options = options;
    this.#link = new CoordinatorLink(client, transactionalId, 'transaction');
    this.#link.onRequest = options.onRequest;
    this.#calls = new CoordinatorCalls(client.settings);
    this.#identity = new TransactionIdentity({
      add: (partition) => this.#add(partition),
      failed: (error) => this.#spoil(error, 'record', isLeftToCoordinator(error.code)),
    });
    const transaction = { id: transactionalId, addsImplicitly: () => this.#isSecond };
    this.#producer = new Producer(client, { ...producing, transaction }, this.#identity);
  }

  /** The id and epoch of the present transaction; null before there is one. */
  get identity(): Identity | null {
    return this.#known;
  }

  /** A transaction may be begun. */
  get isReady(): boolean {
    return this.#state === 'ready';
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** It was fenced, or does not know how its transaction ended: nothing can be done with it. */
  get isOver(): boolean {
    return this.#state === 'over';
  }

  /** Fences other producers of this id, and has what they left open aborted. */
  async initTransactions(): Promise<void> {
    this.#mustBe('new');
    this.#take(await this.#init(null));
    this.#state = 'ready';
  }

  beginTransaction(): void {
    this.#mustBe('ready');
    this.#state = 'open';
    this.#begun += 1;
    this.#isCommitting = false;
    this.#spoiled = null;
    this.#hasContent = false;
    this.#isAdded = false;
    this.#offsetsSent = [];
    this.#identity.forgetPartitions();
  }

  /** As `Producer.send`; a record that fails spoils the transaction. */
  send(record: ProducerRecord, onSent: OnSent): void {
    const isClosed = this.#state !== 'open' || this.#isCommitting;
    const problem = isClosed ? notOpen : this.#spoiled;
    if (problem !== null) {
      this.#client.settings.host.timers.after(0, () => onSent(problem, null));
      return;
    }
    // In the first protocol its coordinator knows nothing of it before a partition was added.
    if (this.#isSecond) this.#hasContent = true;
    this.#producer.send(record, onSent);
  }

  /** These offsets are committed with the transaction, if `group` still owns what it read. */
  async sendOffsets(offsets: readonly OffsetToCommit[], group: GroupMetadata): Promise<void> {
    this.#mustTakeMore();
    if (this.#spoiled !== null) throw this.#spoiled;
    if (offsets.length === 0) return;
    this.#hasContent = true;
    const isWanted = this.#present();
    const sent = this.#sendOffsets(offsets, group, isWanted);
    this.#offsetsSent.push(sent);
    try {
      await sent;
    } catch (error) {
      if (isWanted()) this.#spoil(error as ClientError, 'offsets');
      // A retry that was given up has only a retriable error, which is not the cause.
      throw (error as ClientError).kind === 'aborted' ? (this.#spoiled ?? error) : error;
    }
  }

  async #sendOffsets(
    offsets: readonly OffsetToCommit[],
    { groupId, member }: GroupMetadata,
    isWanted: () => boolean,
  ): Promise<void> {
    const { transactionalId } = this;
    const identity = this.#signature();
    if (!this.#isSecond) {
      await this.#ask({
        isWanted,
        api: addOffsetsToTxnApi,
        body: { ...identity, transactionalId, groupId },
        codeOf: ({ errorCode: code }) => code,
        what: 'adding offsets to the transaction',
      });
      this.#isAdded = true;
    }
    const { topics } = commitRequest(groupId, member, offsets);
    const { epoch: generationId, instanceId: groupInstanceId, memberId } = member;
    const signed = { generationId, memberId, groupInstanceId };
    await this.#ask({
      isWanted,
      link: this.#groupLink(groupId),
      api: txnOffsetCommitApi,
      body: { ...identity, ...signed, transactionalId, groupId, topics },
      codeOf: firstCode,
      what: 'committing offsets with the transaction',
      ...this.#upTo(lastOfFirstProtocol.offsets),
    });
  }

  /** Sends without lingering. `done` runs when every record sent so far has its outcome. */
  flush(done: () => void): void {
    this.#producer.flush(done);
  }

  /** As `Producer.purge`. A purged record spoils the transaction. */
  purge(topic?: string): void {
    this.#producer.purge(topic);
  }

  /**
   * Resolves once all of it counts, for whoever reads committed records. Where it rejects with the
   * outcome `failed` nothing of it ever will.
   */
  async commitTransaction(): Promise<void> {
    this.#mustTakeMore();
    this.#isCommitting = true;
    const isPresent = this.#present();
    try {
      await Promise.all([this.#delivered(), ...this.#offsetsSent]);
      if (!isPresent()) throw new ClientError('aborted', 'the transaction is aborted');
    } catch (error) {
      const { code, message } = error as ClientError;
      throw new ClientError('aborted', `not committed: ${message}`, 'failed', code);
    } finally {
      if (isPresent()) this.#isCommitting = false;
    }
    await this.#end(true);
  }

  /** Nothing of it will ever count. */
  async abortTransaction(): Promise<void> {
    this.#mustBe('open');
    this.#producer.giveUp('aborted', 'the transaction is aborted');
    await this.#end(false);
  }

  /** Ends now; a transaction that is open is left to its time-out, or to the next producer. */
  abort(): void {
    this.#state = 'over';
    // What it gives up now was not delivered: no commit may go on.
    this.#whenSpoiled?.(new ClientError('closed', 'the producer was closed'));
    this.#producer.abort();
    this.#link.close();
    for (const link of this.#groups.values()) link.close();
    this.#calls.close();
  }

  async #end(committed: boolean): Promise<void> {
    this.#state = 'ending';
    const isSpoiled = this.#spoiled !== null;
    let isCommitted = false;
    try {
      if (this.#hasContent) {
        const answer = await this.#ask({
          api: endTxnApi,
          body: { ...this.#signature(), transactionalId: this.transactionalId, committed },
          codeOf: ({ errorCode: code }) => (this.#isNothing(committed, code) ? 0 : code),
          what: committed ? 'the commit' : 'the abort',
          ...this.#upTo(lastOfFirstProtocol.end),
        });
        isCommitted = committed;
        if (this.#isSecond) this.#take({ id: answer.producerId, epoch: answer.producerEpoch });
        // Leaders lack what was given up: sequences have to start anew, under another epoch. And
        // by the second protocol no two transactions may have one, or the first's end ends both.
        else if (!committed || isSpoiled || this.#maySpeakSecond) {
          if (this.#maySpeakSecond) mark('second-protocol-begun');
          this.#take(await this.#init(this.#known));
        }
      }
      this.#state = 'ready';
    } catch (error) {
      this.#state = 'over';
      // The commit stands, even if the producer could not get its next epoch.
      if (!isCommitted) throw error;
    }
  }

  /** No partition has been added yet, and the coordinator knows of nothing that it could abort. */
  #isNothing(committed: boolean, code: number): boolean {
    return !committed && !this.#isSecond && !this.#isAdded && code === errorCode.invalidTxnState;
  }

  /** Resolves when all records stand in their logs; rejects as soon as one cannot. */
  #delivered(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#spoiled !== null) {
        reject(this.#spoiled);
        return;
      }
      this.#whenSpoiled = reject;
      this.#producer.flush(() => {
        this.#whenSpoiled = null;
        resolve();
      });
    });
  }

  async #init(claim: Identity | null): Promise<Identity> {
    const { transactionTimeoutMs = defaultTimeoutMs } = this.#options;
    const known = claim === null ? {} : { producerId: claim.id, producerEpoch: claim.epoch };
    const { transactionalId } = this;
    const { producerEpoch, producerId } = await this.#ask({
      api: initProducerIdApi,
      body: { transactionalId, transactionTimeoutMs, ...known },
      codeOf: ({ errorCode: code }) => code,
      what: 'the producer id',
    });
    return { id: producerId, epoch: producerEpoch };
  }

  #take(identity: Identity): void {
    this.#identity.take(identity);
    this.#known = this.#identity.current;
    this.#choosesProtocol();
    this.#producer.identityChanged();
  }

  /** Only with a new epoch does it go over to another protocol. */
  #choosesProtocol(): void {
    if (this.#link.feature(transactionFeature) !== null) this.#isSecond = this.#maySpeakSecond;
    this.#identity.addsFirst = !this.#isSecond;
  }

  get #maySpeakSecond(): boolean {
    const level = this.#link.feature(transactionFeature) ?? 0;
    const isKnown = this.#link.version(endTxnApi) > lastOfFirstProtocol.end;
    return this.#speaksSecond && isKnown && level >= secondProtocol;
  }

  #upTo(maxVersion: number): { readonly maxVersion?: number } {
    return this.#isSecond ? {} : { maxVersion };
  }

  /** In the first protocol: the coordinator hears of a partition before its leader does. */
  #add({ index, topic }: AddedPartition): void {
    this.#hasContent = true;
    // Behind the end of this transaction it would open another one, under the same epoch.
    const isWanted = this.#present();
    this.#ask({
      isWanted,
      api: addPartitionsToTxnApi,
      body: {
        ...this.#signature(),
        transactionalId: this.transactionalId,
        topics: [{ name: topic, partitions: [index] }],
      },
      codeOf: codeOfAdded,
      what: 'adding a partition to the transaction',
      maxVersion: lastOfFirstProtocol.add,
    }).then(
      () => {
        this.#isAdded = true;
        this.#identity.added({ topic, index });
        this.#producer.identityChanged();
      },
      (error: ClientError) => {
        if (isWanted()) this.#spoil(error, 'partition');
      },
    );
  }

  #spoil(error: ClientError, cause: SpoilCause, mayBeAborted = false): void {
    if (this.#state !== 'open' || this.#spoiled !== null) return;
    this.#spoiled = error;
    const { checkTransactionError } = this.#client.settings.rules;
    const isFatal = checkTransactionError(error.code) === 'fatal' && !mayBeAborted;
    if (isFatal) this.#state = 'over';
    if (this.#whenSpoiled !== null) mark('send-failed-during-commit');
    this.#whenSpoiled?.(error);
    this.#whenSpoiled = null;
    this.#options.onSpoiled?.(error, cause);
  }

  #ask<A extends Api>(
    options: Omit<CallOptions<A>, 'link' | 'withinUs'> & { link?: CoordinatorLink },
  ) {
    const withinUs = msToMicros(this.#options.maxBlockMs ?? defaultTimeoutMs);
    return this.#calls.call({ link: this.#link, withinUs, ...options });
  }

  #groupLink(groupId: string): CoordinatorLink {
    let link = this.#groups.get(groupId);
    if (link === undefined) {
      link = new CoordinatorLink(this.#client, groupId);
      link.onRequest = this.#options.onRequest;
      this.#groups.set(groupId, link);
    }
    return link;
  }

  #signature() {
    assert(this.#known !== null, 'a producer has its id before its first transaction');
    return { producerId: this.#known.id, producerEpoch: this.#known.epoch };
  }

  /** Tells from now on whether the present transaction is still open. */
  #present(): () => boolean {
    const begun = this.#begun;
    return () => this.#state === 'open' && this.#begun === begun;
  }

  #mustTakeMore(): void {
    this.#mustBe('open');
    if (!this.#isCommitting) return;
    throw new ClientError('invalid-argument', 'not possible while the transaction is committed');
  }

  #mustBe(state: State): void {
    if (this.#state === state) return;
    const text = `not possible while the producer is ${this.#state}`;
    throw new ClientError(this.#state === 'over' ? 'closed' : 'invalid-argument', text);
  }
}

const notOpen = new ClientError('invalid-argument', 'no transaction is open');

const codeOfAdded = ({ resultsByTopic }: AddPartitionsToTxnResponse): number =>
  resultsByTopic[0]?.resultsByPartition[0]?.partitionErrorCode ?? errorCode.unknownServerError;

function firstCode({ topics }: TxnOffsetCommitResponse): number {
  for (const { partitions } of topics) {
    for (const { errorCode: code } of partitions) if (code !== errorCode.none) return code;
  }
  return errorCode.none;
}
