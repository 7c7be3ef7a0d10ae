/**
 * Verifies the metadata offset and the clean shutdown that a broker reports to the controller. It
 * does not verify that a clean shutdown is reported, because any read error at start-up voids it.
 */
import type { BrokerEpoch, NodeId, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { BrokerRegistrationRequest } from '../../../kafka/protocol/apis/62-broker-registration.ts';
import type { BrokerHeartbeatRequest } from '../../../kafka/protocol/apis/63-broker-heartbeat.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import type { CheckContext } from '../definition.ts';
import { damagedDisk } from '../storage/excuses.ts';
import { brokerReportsItsState } from './properties.ts';

interface Process {
  /** The lowest epoch that it may report as cleanly ended; infinite after a crash. */
  readonly cleanFrom: BrokerEpoch;
  applied: Offset;
  /** Its last heartbeat, and what it had applied when it first sent that. */
  last?: { readonly request: BrokerHeartbeatRequest; readonly applied: Offset };
}

export function brokerClaimsCheck({ logs, report }: CheckContext): EventHandlers<KafkaEvents> {
  const processes = new Map<NodeId | undefined, Process>();
  const wrong = (
    { node = -1, machine, api, atUs }: RpcMessage,
    field: string,
    value: number,
    fact: string,
    excusedBy: Excuse | null = null,
  ): void =>
    report(brokerReportsItsState, {
      about: { node, field, value, fact },
      atUs,
      partition: null,
      excusedBy,
      evidence: [{ is: 'request', atUs, machine, api, says: { [field]: value } }],
    });
  return {
    'node started': ({ node, former }) => {
      const last = processes.get(node)?.last;
      const ended = last && (former === 'killed' ? Infinity : last.request.brokerEpoch);
      processes.set(node, { cleanFrom: ended ?? 0, applied: -1 });
    },
    'metadata-applied': ({ observation: { node, offset } }) => {
      const current = processes.get(node);
      if (current !== undefined) current.applied = offset;
    },
    'request BrokerHeartbeat': (message) => {
      const request = message.request as BrokerHeartbeatRequest;
      const current = processes.get(message.node);
      if (current === undefined || current.last?.request === request) return noCase;
      const { applied, last } = current;
      current.last = { request, applied };
      atRisk(brokerReportsItsState);
      // A heartbeat can wait for a controller, but it is built after the previous one was sent.
      const offset = request.currentMetadataOffset;
      if (offset > applied || offset < (last?.applied ?? -1))
        wrong(message, 'currentMetadataOffset', offset, `it has applied offset ${applied}`);
    },
    'request BrokerRegistration': (message) => {
      const { brokerId, previousBrokerEpoch: epoch } = message.request as BrokerRegistrationRequest;
      const cleanFrom = processes.get(message.node)?.cleanFrom ?? 0;
      if (epoch < 0 || epoch >= cleanFrom) return holds;
      // A disk that ignores syncs can bring back the file of an earlier clean shutdown.
      const excuse = logs.storage.pastOf(brokerId, null).damages > 0 ? damagedDisk : null;
      const fact = cleanFrom === Infinity ? 'crashed' : `had epoch ${cleanFrom}`;
      wrong(message, 'previousBrokerEpoch', epoch, `its previous process ${fact}`, excuse);
    },
  };
}
