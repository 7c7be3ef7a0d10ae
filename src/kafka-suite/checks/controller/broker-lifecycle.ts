/**
 * Verifies that a broker asks to be unfenced only after it has caught up, announces its shutdown,
 * and exits only with the controller's permission or after a timeout. It does not verify an early
 * exit if the next process starts after that timeout.
 */
import type { Micros, NodeId } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type {
  BrokerHeartbeatRequest,
  BrokerHeartbeatResponse,
} from '../../../kafka/protocol/apis/63-broker-heartbeat.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import type { CheckContext } from '../definition.ts';
import { shutdownMayHaveTimedOut } from './excuses.ts';
import { brokerFollowsLifecycle } from './properties.ts';

interface Process {
  isCaughtUp: boolean;
  mayShutDown: boolean;
  last?: RpcMessage;
  /** Times are on the node's clock. `heartbeats` counts those since the signal. */
  stopping?: { readonly sinceUs: Micros; readonly timeoutUs: Micros; heartbeats: number };
}

export function brokerLifecycleCheck({
  momentOf,
  report,
  served: { nodes },
}: CheckContext): EventHandlers<KafkaEvents> {
  const processes = new Map<NodeId | undefined, Process>();
  const wrong = (heartbeat: RpcMessage, what: string, atUs: Micros = heartbeat.atUs): void => {
    const { api, machine } = heartbeat;
    const { brokerId: node, wantFence, wantShutDown } = heartbeat.request as BrokerHeartbeatRequest;
    const says = { wantFence, wantShutDown };
    report(brokerFollowsLifecycle, {
      about: { node, what },
      atUs,
      partition: null,
      evidence: [{ is: 'request', atUs: heartbeat.atUs, machine, api, says }],
    });
  };
  const checkExit = ({ last, mayShutDown, stopping }: Process, atUs: Micros): void => {
    const request = last?.request as BrokerHeartbeatRequest | undefined;
    if (!request?.wantShutDown || stopping === undefined || mayShutDown) return holds;
    const withinUs = momentOf(request.brokerId, atUs).clockUs - stopping.sinceUs;
    if (withinUs >= stopping.timeoutUs) skipped(brokerFollowsLifecycle, shutdownMayHaveTimedOut);
    else wrong(last!, `exited within ${microsToMs(withinUs)} ms without permission`, atUs);
  };
  return {
    'node started': ({ node, former, atUs }) => {
      const previous = processes.get(node);
      if (previous !== undefined && former === 'exited') checkExit(previous, atUs);
      processes.set(node, { isCaughtUp: false, mayShutDown: false });
    },
    'node stopping': ({ node, atUs }) => {
      const { brokerSessionTimeoutMs, controlledShutdownTimeoutMs } = nodes.settingsOf(node);
      const timeoutUs = msToMicros(Math.min(brokerSessionTimeoutMs, controlledShutdownTimeoutMs));
      const sinceUs = momentOf(node, atUs).clockUs;
      const current = processes.get(node);
      if (current !== undefined) current.stopping ??= { sinceUs, timeoutUs, heartbeats: 0 };
    },
    'response BrokerHeartbeat': ({ request, answer }) => {
      const current = processes.get((request as BrokerHeartbeatRequest).brokerId);
      const { isCaughtUp, shouldShutDown } = answer as BrokerHeartbeatResponse;
      if (current === undefined) return noCase;
      current.isCaughtUp ||= isCaughtUp;
      current.mayShutDown ||= shouldShutDown;
    },
    'request BrokerHeartbeat': (message) => {
      const current = processes.get(message.node);
      if (current === undefined || current.last?.request === message.request) return noCase;
      current.last = message;
      atRisk(brokerFollowsLifecycle);
      const { wantFence, wantShutDown } = message.request as BrokerHeartbeatRequest;
      if (wantFence === false && !current.isCaughtUp)
        wrong(message, 'asked to be unfenced before it had caught up');
      // The first heartbeat may have been built before the signal, and waited for a controller.
      if (current.stopping !== undefined && ++current.stopping.heartbeats > 1 && !wantShutDown)
        wrong(message, 'did not announce its shutdown');
    },
  };
}
