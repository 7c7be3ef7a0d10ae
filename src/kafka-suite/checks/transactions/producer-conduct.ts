/**
 * Verifies that the built-in workload's producers commit only transactions whose records and offsets
 * were all acknowledged, and that they add nothing in an epoch that they have aborted. It does not
 * verify other clients, which may keep their epoch after an abort.
 */
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { produceApi } from '../../../kafka/protocol/apis/00-produce.ts';
import type { endTxnApi } from '../../../kafka/protocol/apis/26-end-txn.ts';
import type { txnOffsetCommitApi } from '../../../kafka/protocol/apis/28-txn-offset-commit.ts';
import type { RequestOf } from '../../../kafka/protocol/schema.ts';
import * as batch from '../../../kafka/records/batch.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import type { Checker, Report } from '../contract.ts';
import { sendEvidence } from '../evidence.ts';
import type { Statement } from '../requests.ts';
import { endsCleanly } from './properties.ts';

type Signed = Omit<RequestOf<typeof endTxnApi>, 'committed'>;

/** The workload's transactional ids are its machines' names, or those with a number appended. */
const isOfWorkload = ({ machine, request }: RpcMessage): boolean =>
  /^([pm]\d+)(\.\d+)?$/.exec((request as Signed).transactionalId)?.[1] === machine;

const keyOf = ({ producerId, producerEpoch }: Signed): string => `${producerId}/${producerEpoch}`;

export function producerRequests(report: Report): EventHandlers<KafkaEvents> {
  const aborted = new Set<string>();
  /** By producer and epoch, the offsets that no coordinator has acknowledged. */
  const unacknowledged = new Map<string, Set<string>>();
  const blame = ({ atUs, machine, api }: RpcMessage, signed: Signed, problem: string): void => {
    const { transactionalId, producerId, producerEpoch } = signed;
    report(endsCleanly, {
      ...{ about: { transactionalId, problem }, atUs, partition: null },
      evidence: [{ is: 'request', atUs, machine, api, says: { producerId, producerEpoch } }],
    });
  };
  const checkEpoch = (message: RpcMessage, signed: Signed): void => {
    if (aborted.has(keyOf(signed)) && isOfWorkload(message))
      blame(message, signed, `sent ${message.api} in an epoch that it had aborted`);
  };
  // A coordinator whose log lost records can issue an epoch again.
  const issued = ({ answer }: RpcMessage): void => {
    aborted.delete(keyOf(answer as Signed));
    unacknowledged.delete(keyOf(answer as Signed));
  };
  return {
    'response InitProducerId': issued,
    'response EndTxn': (message) => {
      if (keyOf(message.answer as Signed) !== keyOf(message.request as Signed)) issued(message);
    },
    'request Produce'(message) {
      const { transactionalId, topicData } = message.request as RequestOf<typeof produceApi>;
      const records = topicData[0]?.partitionData[0]?.records;
      if (!transactionalId || !records || !isOfWorkload(message)) return noCase;
      const [producerId, producerEpoch] = [batch.producerId(records), batch.producerEpoch(records)];
      checkEpoch(message, { transactionalId, producerId, producerEpoch });
    },
    'request AddPartitionsToTxn': (message) => checkEpoch(message, message.request as Signed),
    'request TxnOffsetCommit'(message) {
      const body = message.request as RequestOf<typeof txnOffsetCommitApi>;
      if (!isOfWorkload(message)) return noCase;
      const names = body.topics.flatMap(({ name, partitions }) =>
        partitions.map(({ partitionIndex }) => `${name}-${partitionIndex}`),
      );
      unacknowledged.set(keyOf(body), new Set(names));
    },
    'response TxnOffsetCommit'(message) {
      const { request, answer } = message as unknown as Statement<typeof txnOffsetCommitApi>;
      const names = unacknowledged.get(keyOf(request));
      for (const { name, partitions } of answer.topics)
        for (const one of partitions)
          if (!one.errorCode) names?.delete(`${name}-${one.partitionIndex}`);
    },
    'request EndTxn'(message) {
      const body = message.request as RequestOf<typeof endTxnApi>;
      if (!isOfWorkload(message)) return noCase;
      atRisk(endsCleanly);
      if (!body.committed) {
        aborted.add(keyOf(body));
        return holds;
      }
      checkEpoch(message, body);
      const [missing] = unacknowledged.get(keyOf(body)) ?? [];
      unacknowledged.delete(keyOf(body));
      if (missing !== undefined)
        blame(message, body, `committed before its offset of ${missing} was acknowledged`);
    },
  };
}

export const checkCommittedSends: Checker = ({ history }, report) => {
  for (const { outcome, values, places, transactionalId, endedUs } of history.transactions.all) {
    const value = outcome === 'ok' ? values.find((one) => !places.has(one)) : undefined;
    if (value === undefined) continue; // holds
    const problem = `committed although value ${value} was not acknowledged`;
    report(endsCleanly, {
      ...{ about: { transactionalId, problem }, atUs: endedUs, partition: null },
      evidence: [sendEvidence(history.sends[value]!)],
    });
  }
};
