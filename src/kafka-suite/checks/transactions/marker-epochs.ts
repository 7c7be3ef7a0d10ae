/**
 * Verifies that a leader rejects a marker whose coordinator epoch is older than that of one which
 * it has acknowledged for the same producer. It does not verify that across a change of leader, or
 * after the partition may have forgotten the producer.
 */
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import type {
  WriteTxnMarkersRequest,
  writeTxnMarkersApi,
} from '../../../kafka/protocol/apis/27-write-txn-markers.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { Report } from '../contract.ts';
import { type Statement, statementEvidence } from '../requests.ts';
import { oldCoordinatorFenced } from './properties.ts';

/** By producer id, the highest coordinator epoch that one replica has acknowledged. */
type Epochs = Map<number, number>;

interface Arrival {
  readonly epochs: Epochs;
  readonly highest: number;
}

export function markerEpochs(report: Report): EventHandlers<KafkaEvents> {
  const replicas = new Map<string, Epochs>();
  const arrivals = new WeakMap<object, Map<string, Arrival>>();
  const forget = ({ observation }: { observation: { node: number; partition: string } }): void =>
    void replicas.delete(`${observation.node} ${observation.partition}`);
  return {
    'leader-started': forget,
    'log-opened': forget,
    'log-start-moved': forget,
    'producers-expired': forget,
    'receive WriteTxnMarkers'({ node, request }) {
      const known = new Map<string, Arrival>();
      arrivals.set(request as object, known);
      for (const { producerId, topics } of (request as WriteTxnMarkersRequest).markers)
        for (const { name, partitionIndexes } of topics)
          for (const index of partitionIndexes) {
            const key = `${node} ${name}-${index}`;
            const epochs: Epochs = replicas.get(key) ?? new Map();
            replicas.set(key, epochs);
            known.set(`${producerId} ${key}`, { epochs, highest: epochs.get(producerId) ?? -1 });
          }
    },
    'response WriteTxnMarkers'(message) {
      const said = message as unknown as Statement<typeof writeTxnMarkersApi>;
      const { node, atUs, request, answer } = said;
      for (const [at, { producerId, topics }] of answer.markers.entries())
        for (const { name, partitions } of topics)
          for (const { partitionIndex, errorCode } of partitions) {
            const partition = `${name}-${partitionIndex}`;
            const arrival = arrivals.get(request)?.get(`${producerId} ${node} ${partition}`);
            if (arrival === undefined) continue; // no case
            const { epochs, highest } = arrival;
            const { coordinatorEpoch } = request.markers[at]!;
            if (coordinatorEpoch < highest) atRisk(oldCoordinatorFenced);
            if (errorCode) continue; // holds
            epochs.set(producerId, Math.max(coordinatorEpoch, epochs.get(producerId) ?? -1));
            if (coordinatorEpoch >= highest) continue; // holds
            const about = { node, partition, producerId, coordinatorEpoch, highest };
            const evidence = [statementEvidence('WriteTxnMarkers', said, about)] as const;
            report(oldCoordinatorFenced, { about, atUs, partition, evidence });
          }
    },
  };
}
