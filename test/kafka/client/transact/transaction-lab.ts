/** A transactional producer on fake brokers whose coordinator grants whatever it is asked. */
import {
  TransactionalProducer,
  type TransactionalProducerOptions,
} from '../../../../src/kafka/client/transact/transactional-producer.ts';
import { produceApi } from '../../../../src/kafka/protocol/apis/00-produce.ts';
import { initProducerIdApi } from '../../../../src/kafka/protocol/apis/22-init-producer-id.ts';
import { endTxnApi } from '../../../../src/kafka/protocol/apis/26-end-txn.ts';
import type { Request } from '../../../../src/kafka/rpc/contract.ts';
import { isRequestOf } from '../../../../src/kafka/rpc/request.ts';
import { answerWith } from '../group/answer-with.ts';
import { GroupLab } from '../group/group-lab.ts';

export class TransactionLab extends GroupLab {
  #epoch = 0;
  #looked = 0;

  constructor(version: number) {
    super(2);
    this.version = version;
  }

  /** `transaction.version`, as connections learn it that are made from now on. */
  set version(level: number) {
    const levels = { minVersionLevel: level, maxVersionLevel: level };
    this.cluster.finalizedFeatures = [{ name: 'transaction.version', ...levels }];
  }

  override handle(request: Request, node: number): boolean {
    const next = () => ({ errorCode: 0, producerId: 7, producerEpoch: this.#epoch++ });
    if (isRequestOf(request, initProducerIdApi)) request.respond(next());
    else if (isRequestOf(request, endTxnApi) && request.version >= 5) request.respond(next());
    else if (request.api.name.includes('Txn')) answerWith(this.cluster, request, 0);
    else return super.handle(request, node);
    return true;
  }

  /** A second holds four attempts at a request, with the pauses between them. */
  async producer(options: Partial<TransactionalProducerOptions> = {}) {
    const client = await this.parts({ requestTimeoutMs: 300 });
    return new TransactionalProducer(client, {
      transactionalId: 'x',
      maxBlockMs: 1000,
      ...options,
    });
  }

  /** Requests about transactions since the last look, each with its version. */
  asked(): string[] {
    const requests = this.cluster.requests.slice(this.#looked).map(({ request }) => request);
    this.#looked += requests.length;
    return requests
      .filter(({ api }) => api === produceApi || /Txn|InitProducerId/.test(api.name))
      .map(({ api, version }) => `${api.name} ${version}`);
  }
}
