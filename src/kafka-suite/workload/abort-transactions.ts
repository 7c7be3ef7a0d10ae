/** A program that aborts transactions which services left open, as their timeout would later. */
import type { NodeId, ProducerEpoch, ProducerId } from '../../base/ids.ts';
import type { Program } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import { AdminCall } from '../../kafka/client/admin/admin-call.ts';
import { clientParts } from '../../kafka/client/client-parts.ts';
import { endpointOf } from '../../kafka/client/connect/connection-pool.ts';
import { endTxnApi } from '../../kafka/protocol/apis/26-end-txn.ts';

export interface OpenTransaction {
  readonly transactionalId: string;
  readonly producerId: ProducerId;
  readonly producerEpoch: ProducerEpoch;
  readonly coordinator: NodeId;
}

/** From version 5 on, EndTxn also raises the producer's epoch. */
const version = 4;
const respondWithinMs = 5_000;

/** Each request names an epoch, so it cannot abort a transaction of a later process. */
export function abortProgram(
  transactions: readonly OpenTransaction[],
  brokers: readonly { readonly id: NodeId; readonly address: Address }[],
): Program {
  return (host) => {
    const bootstrap = brokers.map(({ address }) => address);
    const parts = clientParts({ host, clientId: 'abort', bootstrap });
    const abort = async ({ coordinator, ...transaction }: OpenTransaction): Promise<void> => {
      const { address } = brokers.find(({ id }) => id === coordinator) ?? brokers[0]!;
      const call = new AdminCall(parts, 'EndTxn', respondWithinMs, undefined);
      await call.ask(endTxnApi, { ...transaction, committed: false }, endpointOf(address), version);
    };
    void Promise.allSettled(transactions.map(abort)).then(() => host.exit(0, 'done'));
    return { stop: () => host.exit(0, 'asked to stop') };
  };
}
