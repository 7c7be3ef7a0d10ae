/**
 * Verifies the broker epoch of a request to the controller, and pairs the response with the
 * metadata on which it was decided. It does not verify a response without a decision, such as
 * NOT_CONTROLLER.
 */
import { type Micros, type Offset, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { errorCode, errorName } from '../../../kafka/protocol/errors.ts';
import type { Api } from '../../../kafka/protocol/schema.ts';
import type { AppliedMetadata, NodeMetadata } from '../../model/applied-metadata.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import { metadataPartition } from '../../model/partition-logs.ts';
import type { CheckContext } from '../definition.ts';
import type { Statement } from '../requests.ts';
import { controllerResponseMatchesLog } from './properties.ts';

export interface RulesContext extends CheckContext {
  readonly applied: AppliedMetadata;
}

interface Arrival {
  /** The controller's log end. The records of the decision start here. */
  readonly end: Offset;
  /** The controller's monotonic clock. */
  readonly clockUs: Micros;
}

export interface Decided<A extends Api>
  extends Arrival,
    Pick<Statement<A>, 'node' | 'request' | 'answer'> {
  readonly metadata: NodeMetadata;
}

/** Other top-level errors, such as NOT_CONTROLLER, mean that no decision was committed. */
const decisionCodes: readonly number[] = [
  errorCode.none,
  errorCode.staleBrokerEpoch,
  errorCode.duplicateBrokerRegistration,
];

export const wrongCode = (actual: number, expected: number): string | null =>
  actual === expected ? null : `it returned ${errorName(actual)} instead of ${errorName(expected)}`;

/** Checks the sender's broker epoch, if the API has one, and then reports what `problemOf` finds. */
export function onDecided<A extends Api>(
  { applied, logs, momentOf, report }: RulesContext,
  { name: api }: A,
  problemOf: (decided: Decided<A>) => string | null = () => null,
): EventHandlers<KafkaEvents> {
  const arrivals = new WeakMap<object, Arrival>();
  return {
    [`receive ${api}`]: ({ node = -1, request, atUs }: RpcMessage) => {
      const { end } = logs.partition(metadataPartition, zeroUuid).replica(node);
      arrivals.set(request as object, { end, clockUs: momentOf(node, atUs).clockUs });
    },
    // A broker that forwards a request does not decide it.
    [`request ${api}`]: ({ request }: RpcMessage) => arrivals.delete(request as object),
    [`response ${api}`]: ({ node = -1, request, answer, atUs }: RpcMessage) => {
      const arrival = arrivals.get(request as object);
      const metadata = applied.nodes.get(node);
      const code = (answer as { errorCode: number }).errorCode;
      if (arrival === undefined || metadata === undefined || !decisionCodes.includes(code))
        return noCase;
      const { brokerId = -1, brokerEpoch } = request as { brokerId?: number; brokerEpoch?: number };
      atRisk(controllerResponseMatchesLog);
      const { end, clockUs } = arrival;
      const isStale =
        brokerEpoch !== undefined && brokerEpoch !== metadata.broker(brokerId, end)?.brokerEpoch;
      const problem =
        isStale || code === errorCode.staleBrokerEpoch
          ? wrongCode(code, isStale ? errorCode.staleBrokerEpoch : errorCode.none)
          : problemOf({ node, request, answer, metadata, end, clockUs } as Decided<A>);
      if (problem === null) return holds;
      report(controllerResponseMatchesLog, {
        about: { node, api, broker: brokerId, problem },
        atUs,
        partition: null,
        evidence: [
          { is: 'answer', atUs, node, api, says: { error: errorName(code), logEnd: end } },
        ],
      });
    },
  };
}
