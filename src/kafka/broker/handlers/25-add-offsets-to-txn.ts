/**
 * AddOffsetsToTxn, versions 0–4: the partition in which a group keeps its offsets becomes part of
 * the transaction, as AddPartitionsToTxn does it with others. 2: PRODUCER_FENCED.
 */
import { addOffsetsToTxnApi } from '../../protocol/apis/25-add-offsets-to-txn.ts';
import { errorCode } from '../../protocol/errors.ts';
import { serve } from '../../rpc/served-api.ts';
import { addPartitions } from '../../transaction/beginning.ts';
import type { BrokerHandler } from '../context.ts';
import { fencedCode } from '../coordination/fenced-code.ts';

const firstWithProducerFenced = 2;

const handleAddOffsetsToTxn: BrokerHandler<typeof addOffsetsToTxnApi> = (context, request) => {
  const { body, version } = request;
  const { groupId, transactionalId } = body;
  const answer = request.guard((code: number): void => {
    request.respond({ errorCode: fencedCode(code, version >= firstWithProducerFenced) });
  });
  const partition = context.groups.partitionOf(groupId);
  if (transactionalId === '') answer(errorCode.invalidRequest);
  else if (partition === null) answer(errorCode.coordinatorNotAvailable);
  else {
    const decide = addPartitions(body, [partition], 0);
    context.transactions.step(transactionalId, decide, ({ errorCode: code }) => answer(code));
  }
};

export const servedAddOffsetsToTxn = serve(addOffsetsToTxnApi, [0, 4], handleAddOffsetsToTxn);
