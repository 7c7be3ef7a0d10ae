/**
 * InitProducerId, versions 0–5.
 * - Without a transactional id: the next producer id of this broker's block, with epoch 0.
 *   COORDINATOR_LOAD_IN_PROGRESS while no block can be had.
 * - With one: its producer id under the next epoch, which fences whoever had the one before. A
 *   transaction that is open is aborted first: CONCURRENT_TRANSACTIONS, the client asks again.
 * - A producer id without an epoch, or the other way about, is INVALID_REQUEST.
 * 3: a producer that asks for a higher epoch names its id and epoch (KIP-360). For idempotent
 * producers Kafka gives a fresh id then too: their sequences start anew either way. 4:
 * PRODUCER_FENCED, before that INVALID_PRODUCER_EPOCH.
 */
import { initProducerIdApi } from '../../protocol/apis/22-init-producer-id.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import { initProducer } from '../../transaction/beginning.ts';
import type { TransactionAnswer } from '../../transaction/decision.ts';
import type { BrokerHandler } from '../context.ts';
import { fencedCode } from '../coordination/fenced-code.ts';

const firstWithProducerFenced = 4;

const handleInitProducerId: BrokerHandler<typeof initProducerIdApi> = (context, request) => {
  const { producerEpoch, producerId, transactionalId, transactionTimeoutMs } = request.body;
  const answer = (code: number, id = -1, epoch = -1): void => {
    const errorCode = fencedCode(code, request.version >= firstWithProducerFenced);
    request.respond({ errorCode, producerId: id, producerEpoch: epoch });
  };
  const { transactionMaxTimeoutMs } = context.config.settings;
  const isBadTimeout = transactionTimeoutMs <= 0 || transactionTimeoutMs > transactionMaxTimeoutMs;
  if ((producerId === -1) !== (producerEpoch === -1)) answer(errorCode.invalidRequest);
  else if (transactionalId === null) {
    const taken = (code: number, id: number): void =>
      code === errorCode.none ? answer(code, id, 0) : answer(code);
    context.producerIds.take(request.guard(taken));
  } else if (transactionalId === '') answer(errorCode.invalidRequest);
  else if (isBadTimeout) answer(errorCode.invalidTransactionTimeout);
  else {
    const claim = producerId === -1 ? null : { producerId, producerEpoch };
    const decided = ({
      errorCode: code,
      producerEpoch: epoch,
      producerId: id,
    }: TransactionAnswer) => answer(code, id, epoch);
    const decide = initProducer(transactionTimeoutMs, claim);
    context.transactions.step(transactionalId, decide, request.guard(decided));
  }
};

export const servedInitProducerId = serve(initProducerIdApi, [0, 5], handleInitProducerId);
