/**
 * Verifies that idempotent producers number their records without gaps, and that producer ids are
 * unique. It does not verify that brokers deduplicate, which `sequences.ts` does.
 */
import type { ProducerEpoch, ProducerId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import type { initProducerIdApi } from '../../../kafka/protocol/apis/22-init-producer-id.ts';
import * as batch from '../../../kafka/records/batch.ts';
import { readRecords } from '../../../kafka/records/reader.ts';
import { isText, probeKey } from '../../workload/values.ts';
import type { Invariant, Report } from '../contract.ts';
import { producerIdsDiffer } from '../controller/properties.ts';
import { type Demand, demandEvidence, type Statement, statementEvidence } from '../requests.ts';
import { sequenceNumbersInOrder } from './properties.ts';

/** How far a producer has numbered its records of a partition. */
interface Numbered {
  epoch: ProducerEpoch;
  /** The next number. */
  next: number;
}

/**
 * `sequence-numbers-in-order`: under each epoch an idempotent producer numbers the records of a
 * partition from 0 on, without a gap (KIP-98, KAFKA-12152). What it sends again has numbers that it
 * has sent.
 */
export function producerDemands(report: Report): Invariant {
  const producers = new Map<ProducerId, Map<string, Numbered>>();
  return {
    onRequest: {
      Produce: (demand) => {
        for (const { topicId, name, partitionData } of demand.request.topicData) {
          for (const { index, records } of partitionData) {
            if (records === null || records.length < batch.batchHeaderSize) continue; // no case
            const id = batch.producerId(records, 0);
            if (id < 0 || (!producers.has(id) && isOfProbe(demand.machine, records))) {
              continue; // no case
            }
            const partitions = producers.get(id) ?? new Map<string, Numbered>();
            producers.set(id, partitions);
            const place = `${name ?? topicId}-${index}`;
            checkNumbers(partitions, place, demand, records, report);
          }
        }
      },
    },
  };
}

/** The sequence probe breaks this rule on purpose. */
const isOfProbe = (machine: string, records: Uint8Array): boolean =>
  machine === 'p1' && isText(readRecords(records, 0)[0]?.key ?? null, probeKey);

function checkNumbers(
  partitions: Map<string, Numbered>,
  partition: string,
  demand: Demand<typeof produceApi>,
  records: Uint8Array,
  report: Report,
): void {
  const epoch = batch.producerEpoch(records, 0);
  const sequence = batch.baseSequence(records, 0);
  const after = batch.lastSequence(records, 0) + 1;
  const known = partitions.get(partition);
  if (known !== undefined && known.epoch > epoch) return noCase;
  if (known !== undefined && known.epoch < epoch) atRisk(sequenceNumbersInOrder);
  const expected = known?.epoch === epoch ? known.next : 0;
  partitions.set(partition, { epoch, next: Math.max(expected, after) });
  // Numbers begin again behind the highest.
  if (sequence <= expected || after < sequence) return holds;
  const { machine, atUs } = demand;
  report(sequenceNumbersInOrder, {
    about: { machine, partition, epoch, sequence, expected },
    atUs,
    partition: null,
    evidence: [demandEvidence('Produce', demand, { partition, epoch, sequence })],
  });
}

type Given = Statement<typeof initProducerIdApi>;

/**
 * `producer-ids-differ`: only a transactional id gets a producer id a second time. Two producers
 * with one id would take each other's batches for their own retries.
 */
export function producerIdStatements(report: Report): Invariant {
  const given = new Map<ProducerId, Given>();
  const evidenceOf = (said: Given) =>
    statementEvidence('InitProducerId', said, { producerId: said.answer.producerId ?? -1 });
  return {
    onResponse: {
      InitProducerId: (said) => {
        const { answer, atUs, node, request } = said;
        const { errorCode, producerId = -1 } = answer;
        if (errorCode !== 0) return noCase;
        const first = given.get(producerId);
        if (given.size > 0) atRisk(producerIdsDiffer);
        if (first === undefined) given.set(producerId, said);
        const { transactionalId } = request;
        if (
          first === undefined ||
          (transactionalId !== null && transactionalId === first.request.transactionalId)
        )
          return holds;
        report(producerIdsDiffer, {
          about: { node, producerId, first: first.node },
          atUs,
          partition: null,
          evidence: [evidenceOf(first), evidenceOf(said)],
        });
      },
    },
  };
}
