/** The single requests of a transaction probe. None is retried, and none rejects. */
import { getOrCreate } from '../../../base/collections.ts';
import type { Micros } from '../../../base/ids.ts';
import type { ClientParts } from '../../../kafka/client/client-parts.ts';
import { isCoordinatorError } from '../../../kafka/client/group/coordinator-errors.ts';
import { CoordinatorLink } from '../../../kafka/client/group/coordinator-link.ts';
import {
  commitError,
  commitRequest,
  fetchedOffsets,
  fetchRequest,
  newestByName,
  type OffsetToCommit,
} from '../../../kafka/client/group/offset-requests.ts';
import { offsetCommitApi } from '../../../kafka/protocol/apis/08-offset-commit.ts';
import { offsetFetchApi } from '../../../kafka/protocol/apis/09-offset-fetch.ts';
import { initProducerIdApi } from '../../../kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnApi } from '../../../kafka/protocol/apis/25-add-offsets-to-txn.ts';
import { endTxnApi } from '../../../kafka/protocol/apis/26-end-txn.ts';
import { txnOffsetCommitApi } from '../../../kafka/protocol/apis/28-txn-offset-commit.ts';
import { describeTransactionsApi } from '../../../kafka/protocol/apis/65-describe-transactions.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { Api, RequestInput, ResponseOf } from '../../../kafka/protocol/schema.ts';

export interface Claim {
  readonly producerId: number;
  readonly producerEpoch: number;
}

export const noClaim: Claim = { producerId: -1, producerEpoch: -1 };

const timeoutUs: Micros = 2_000_000;
const nobody = { memberId: '', epoch: -1, instanceId: null };
const fencing: readonly number[] = [
  errorCode.producerFenced,
  errorCode.invalidProducerEpoch,
  errorCode.invalidProducerIdMapping,
];

export class ProbeSession {
  readonly #client: ClientParts;
  readonly #id: string;
  readonly #link: CoordinatorLink;
  readonly #groups = new Map<string, CoordinatorLink>();
  /** The producer id and epoch that it received last, and the ones before. */
  current = noClaim;
  previous = noClaim;
  /** Whether the coordinator has rejected `current`, or has not returned one yet. */
  isFenced = true;
  #protocol: 1 | 2;

  /** It uses protocol 1 if the cluster does not support `protocol`. */
  constructor(client: ClientParts, transactionalId: string, protocol: 1 | 2) {
    this.#client = client;
    this.#id = transactionalId;
    this.#protocol = protocol;
    this.#link = new CoordinatorLink(client, transactionalId, 'transaction');
  }

  /** Resolves to whether it succeeded. */
  async init(claim: Claim, transactionTimeoutMs: number): Promise<boolean> {
    const body = { ...this.#signed(claim), transactionTimeoutMs };
    const response = await this.#ask(this.#link, initProducerIdApi, 5, body, codeOf);
    const isGranted = response?.errorCode === errorCode.none;
    const isFirst = isGranted && this.current === noClaim;
    if (isFirst && (this.#link.feature('transaction.version') ?? 0) < 2) this.#protocol = 1;
    this.#take(claim, response);
    return isGranted;
  }

  async end(claim: Claim, committed: boolean): Promise<void> {
    const body = { ...this.#signed(claim), committed };
    const version = this.#protocol === 2 ? 5 : 4;
    this.#take(claim, await this.#ask(this.#link, endTxnApi, version, body, codeOf));
  }

  /** A verification, and an addition in protocol 2, have the form that partition leaders send. */
  async add(claim: Claim, topic: string, index: number, verifyOnly: boolean): Promise<void> {
    const own = { ...this.#signed(claim), topics: [{ name: topic, partitions: [index] }] };
    const isOfLeader = verifyOnly || this.#protocol === 2;
    const body = isOfLeader ? { transactions: [{ ...own, verifyOnly }] } : own;
    await this.#ask(this.#link, addPartitionsToTxnApi, isOfLeader ? 5 : 3, body, (response) => {
      const [result] = response.resultsByTransaction[0]?.topicResults ?? response.resultsByTopic;
      return result?.resultsByPartition[0]?.partitionErrorCode ?? response.errorCode;
    });
  }

  /** Without `adds`, protocol 1 leaves out AddOffsetsToTxn. */
  async sendOffset(claim: Claim, groupId: string, offset: OffsetToCommit, adds: boolean) {
    const own = { ...this.#signed(claim), groupId };
    const isFirst = this.#protocol === 1;
    if (isFirst && adds) await this.#ask(this.#link, addOffsetsToTxnApi, 4, own, codeOf);
    const body = { ...own, topics: commitRequest(groupId, nobody, [offset]).topics };
    await this.#ask(this.#linkOf(groupId), txnOffsetCommitApi, isFirst ? 4 : 5, body, (response) =>
      codeOf(response.topics[0]?.partitions[0]),
    );
  }

  /** Commits outside the transaction. */
  async commitOffset(groupId: string, offset: OffsetToCommit): Promise<void> {
    const body = commitRequest(groupId, nobody, [offset]);
    await this.#ask(this.#linkOf(groupId), offsetCommitApi, newestByName, body, commitError);
  }

  async fetchStableOffsets(groupId: string): Promise<void> {
    const body = fetchRequest(groupId, null, null);
    const link = this.#linkOf(groupId);
    await this.#ask(link, offsetFetchApi, newestByName, body, (one) => codeOf(fetchedOffsets(one)));
  }

  async describe(): Promise<void> {
    const body = { transactionalIds: [this.#id] };
    await this.#ask(this.#link, describeTransactionsApi, 0, body, (response) =>
      codeOf(response.transactionStates[0]),
    );
  }

  close(): void {
    for (const link of [this.#link, ...this.#groups.values()]) link.close();
    this.#client.updater.close();
    this.#client.control.close();
  }

  #signed(claim: Claim) {
    return { ...claim, transactionalId: this.#id };
  }

  #take(claim: Claim, response: (Claim & { readonly errorCode: number }) | null): void {
    if (response === null) return;
    const { errorCode: code, producerId, producerEpoch } = response;
    if (fencing.includes(code) && claim === this.current) this.isFenced = true;
    if (code !== errorCode.none || producerId < 0) return;
    const { current } = this;
    if (producerId === current.producerId && producerEpoch <= current.producerEpoch) return;
    this.previous = current;
    this.current = { producerId, producerEpoch };
    this.isFenced = false;
  }

  #linkOf(groupId: string): CoordinatorLink {
    return getOrCreate(this.#groups, groupId, () => new CoordinatorLink(this.#client, groupId));
  }

  #ask<A extends Api>(
    link: CoordinatorLink,
    api: A,
    maxVersion: number,
    body: RequestInput<A>,
    errorOf: (response: ResponseOf<A>) => number,
  ): Promise<ResponseOf<A> | null> {
    return new Promise((resolve) => {
      link.send(api, body, { timeoutUs, lane: 'offsets', maxVersion }, (response) => {
        if (response === null || isCoordinatorError(errorOf(response))) link.lost();
        resolve(response);
      });
    });
  }
}

const codeOf = (result: { readonly errorCode: number } | undefined): number =>
  result?.errorCode ?? errorCode.none;
