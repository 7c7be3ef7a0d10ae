/**
 * EndTxn, versions 0–5.
 * - Answered once the decision is committed; the partitions hear of it later, and until they have a
 *   next transaction is CONCURRENT_TRANSACTIONS.
 * - Repeated, it is answered as at the first time. What would undo a decision is INVALID_TXN_STATE.
 * 2: PRODUCER_FENCED; 5: raises the epoch of the producer, and tells it (KIP-890); where nothing is
 * open an abort is no mistake.
 */
import { endTxnApi } from '../../protocol/apis/26-end-txn.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import { refusal, type TransactionAnswer } from '../../transaction/decision.ts';
import { endTransaction } from '../../transaction/ending.ts';
import type { BrokerHandler } from '../context.ts';
import { fencedCode } from '../coordination/fenced-code.ts';

const firstWithProducerFenced = 2;
const firstOfSecondProtocol = 5;

const handleEndTxn: BrokerHandler<typeof endTxnApi> = (context, request) => {
  const { body, version } = request;
  const answer = request.guard((told: TransactionAnswer): void => {
    const code = fencedCode(told.errorCode, version >= firstWithProducerFenced);
    request.respond({ ...told, errorCode: code });
  });
  if (body.transactionalId === '') answer(refusal(errorCode.invalidRequest));
  else {
    const clientVersion = version >= firstOfSecondProtocol ? 2 : 0;
    const decide = endTransaction(body, body.committed, clientVersion);
    context.transactions.step(body.transactionalId, decide, answer);
  }
};

export const servedEndTxn = serve(endTxnApi, [0, 5], handleEndTxn);
