/** Historical bugs of the controller: who may lead, who stays eligible, who is whom. */
import { noNode } from '../../base/ids.ts';
import type { HistoricalBug } from './historical-bug.ts';

export const unclean: HistoricalBug = {
  id: 'KAFKA-4623',
  until: '0.11',
  sentence:
    'Any live replica can be elected when no better one is left, even with unclean ' +
    'election disabled.',
  promise: 'a committed record is not lost',
  rules: { controller: { mayElectUncleanly: () => true } },
};

export const kip966Elr: HistoricalBug = {
  id: 'KIP-966',
  until: '4.0',
  sentence:
    'The last ISR member stays in the ISR whatever it lost, and no other replica is eligible.',
  promise: 'a committed record survives the loss of one page cache',
  rules: {
    controller: {
      inSyncReplicas: (partition, targetIsr) => ({
        isr: targetIsr.length > 0 ? targetIsr : partition.isr,
        elr: [],
      }),
    },
  },
};

export const kip966Unclean: HistoricalBug = {
  id: 'KIP-966-unclean',
  until: '4.0',
  sentence: 'A replica that returns from an unclean shutdown stays eligible.',
  promise: 'a committed record survives the loss of one page cache',
  rules: {
    controller: {
      inSyncReplicas(partition, targetIsr, minIsr) {
        if (targetIsr.length >= minIsr) return { isr: targetIsr, elr: [] };
        const before = [...partition.isr, ...partition.elr];
        const elr = partition.replicas.filter(
          (replica) => before.includes(replica) && !targetIsr.includes(replica),
        );
        return { isr: targetIsr, elr };
      },
    },
  },
};

export const kafka18635: HistoricalBug = {
  id: 'KAFKA-18635',
  until: '4.0',
  sentence: 'The controller does not notice that a broker comes back from an unclean shutdown.',
  promise: 'a committed record survives the loss of one page cache',
  rules: { controller: { wasShutDownCleanly: (former) => former !== undefined } },
};

export const kafka18635Broker: HistoricalBug = {
  id: 'KAFKA-18635-broker',
  until: '4.0',
  sentence: 'A broker always claims its previous epoch, even after an unclean shutdown.',
  promise: 'a committed record survives the loss of one page cache',
  rules: { broker: { previousBrokerEpoch: (_clean, markedEpoch) => markedEpoch } },
};

export const kip903Controller: HistoricalBug = {
  id: 'KIP-903',
  until: '3.5',
  sentence: 'A delayed ISR change admits a broker that has restarted with an empty disk.',
  promise: 'every electable replica has all committed records',
  rules: { controller: { isSameBroker: () => true } },
};

export const kip841Lead: HistoricalBug = {
  id: 'KIP-841-lead',
  until: '3.3',
  sentence: 'Fenced and stopping brokers are elected.',
  promise: 'a partition with a live candidate has a leader',
  rules: { controller: { mayLead: () => true } },
};

export const kafka19522: HistoricalBug = {
  id: 'KAFKA-19522',
  until: '4.1',
  sentence: 'The last known leader is elected while it is fenced.',
  promise: 'a partition with a live candidate has a leader',
  rules: {
    controller: {
      lastKnownLeader: (partition) =>
        partition.lastKnownElr.length === 1 ? partition.lastKnownElr[0]! : noNode,
    },
  },
};

export const kafka20310: HistoricalBug = {
  id: 'KAFKA-20310',
  until: '4.3',
  sentence: 'A block of producer ids is allocated without being written to the log.',
  promise: 'each producer id is given to one producer',
  rules: { controller: { recordsProducerIds: () => false } },
};
