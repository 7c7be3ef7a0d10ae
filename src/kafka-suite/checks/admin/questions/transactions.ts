/**
 * Which transactional ids there are, how the last transaction of each has ended (KIP-664), and that
 * nobody but its producer begins or ends one.
 */
import type { NodeId } from '../../../../base/ids.ts';
import type { TransactionObservation } from '../../../../kafka/observation.ts';
import { initProducerIdApi } from '../../../../kafka/protocol/apis/22-init-producer-id.ts';
import { addPartitionsToTxnApi } from '../../../../kafka/protocol/apis/24-add-partitions-to-txn.ts';
import { endTxnApi } from '../../../../kafka/protocol/apis/26-end-txn.ts';
import { describeTransactionsApi } from '../../../../kafka/protocol/apis/65-describe-transactions.ts';
import { listTransactionsApi } from '../../../../kafka/protocol/apis/66-list-transactions.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { differences, ordinaryTopic, type Question, type Truth } from './question.ts';

const every = { stateFilters: [], producerIdFilters: [] };

export const howTransactionsEnded: Question = async ({ ask, brokers }, truth) => {
  if (truth.view.transactions.size === 0) return [];
  const found = brokers.map(async (broker) => {
    const { transactionStates: all } = await ask(broker, listTransactionsApi, every);
    const open = await ask(broker, listTransactionsApi, { ...every, stateFilters: ['Ongoing'] });
    const transactionalIds = all.map(({ transactionalId }) => transactionalId);
    const { transactionStates } = await ask(broker, describeTransactionsApi, { transactionalIds });
    const told = new Map<string, string>();
    for (const { producerId, transactionalId: id, transactionState } of all)
      told.set(`${id} in the list`, `${transactionState} of producer ${producerId}`);
    for (const { transactionalId: id } of open.transactionStates) told.set(`${id}, open`, 'there');
    for (const { transactionalId: id, ...one } of transactionStates)
      told.set(id, inWords(one.transactionState, one));
    const is = new Map<string, string>();
    for (const one of coordinatedBy(truth, broker)) {
      is.set(`${one.transactionalId} in the list`, `${one.status} of producer ${one.producerId}`);
      is.set(one.transactionalId, inWords(one.status, one));
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

/** Each broker does, whatever kept it from a block of them before. */
export const whoGivesProducerIds: Question = async ({ ask, brokers }) => {
  const found = brokers.map(async (broker) => {
    const body = { transactionalId: null, transactionTimeoutMs: 0 };
    const { errorCode: code } = await ask(broker, initProducerIdApi, body);
    const said = (answer: number) => new Map([['a new producer id', errorName(answer)]]);
    return differences(broker, said(code), said(errorCode.none));
  });
  return (await Promise.all(found)).flat();
};

/** Later versions of AddPartitionsToTxn are those of leaders. */
const lastOfClients = 3;

/** Each coordinator is asked for one of its ids, by who has another epoch or producer id. */
export const whoMayNotActForProducers: Question = async ({ ask, brokers }, truth) => {
  const topic = ordinaryTopic(truth.view);
  if (topic === null) return [];
  const topics = [{ name: topic.name, partitions: [0] }];
  const found = brokers.map(async (broker) => {
    const [one] = coordinatedBy(truth, broker);
    if (one === undefined) return [];
    const { producerEpoch, producerId, transactionalId } = one;
    // Who has the epoch before may repeat its last end.
    const otherEpoch = producerEpoch < 2 ? producerEpoch + 2 : producerEpoch - 2;
    const told = new Map<string, string>();
    const is = new Map<string, string>();
    for (const [who, other, due] of [
      ['in another epoch', { producerEpoch: otherEpoch }, errorCode.producerFenced],
      ['with another id', { producerId: producerId + 1 }, errorCode.invalidProducerIdMapping],
    ] as const) {
      const claim = { transactionalId, producerId, producerEpoch, ...other };
      const added = await ask(broker, addPartitionsToTxnApi, { ...claim, topics }, lastOfClients);
      const ended = await ask(broker, endTxnApi, { ...claim, committed: false });
      for (const [does, code] of [
        ['adds a partition', added.resultsByTopic[0]?.resultsByPartition[0]?.partitionErrorCode],
        ['aborts', ended.errorCode],
      ] as const) {
        told.set(`a producer that ${does} for ${transactionalId} ${who}`, errorName(code ?? -1));
        is.set(`a producer that ${does} for ${transactionalId} ${who}`, errorName(due));
      }
    }
    return differences(broker, told, is);
  });
  return (await Promise.all(found)).flat();
};

const inWords = (
  state: string,
  { producerEpoch, producerId }: Pick<TransactionObservation, 'producerEpoch' | 'producerId'>,
): string => `${state} of producer ${producerId} in epoch ${producerEpoch}`;

const coordinatedBy = ({ view }: Truth, broker: NodeId): TransactionObservation[] =>
  [...view.transactions.values()].filter(
    ({ coordinator, status }) =>
      status !== 'Dead' && view.partitions.get(coordinator)?.leader === broker,
  );
