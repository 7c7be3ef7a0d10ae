/**
 * Verifies that a broker responds to a topic change or an election within its `request.timeout.ms`,
 * whether or not a controller does. It does not verify the timeout in the request, which brokers
 * ignore.
 */
import type { Micros, NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { Check } from '../../../harness/check/check.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { KafkaEvents, RpcMessage } from '../../model/events.ts';
import type { Moment } from '../../model/node-time.ts';
import type { CheckContext } from '../definition.ts';
import { graceUs, whyLate } from '../liveness/deadline.ts';
import { forwardedInTime } from './properties.ts';

const apis = ['CreateTopics', 'DeleteTopics', 'CreatePartitions', 'ElectLeaders'];

export function forwardingCheck({
  ending,
  momentOf,
  nodes,
  report,
}: CheckContext): Pick<Check<KafkaEvents>, 'on' | 'finish'> {
  /** The machines of brokers. Their requests go to a controller, which has no timeout. */
  const brokers = new Set<string>();
  /** By connection and correlation id, because authorization can replace a request's body. */
  const waiting = new Map<string, { node: NodeId; api: string; since: Moment }>();
  const keyOf = ({ node, peer, correlationId }: RpcMessage) => `${node} ${peer} ${correlationId}`;

  function receive(message: RpcMessage): void {
    const { node, api, peer, atUs } = message;
    if (node === undefined || brokers.has(peer.split(':')[0]!)) return noCase;
    waiting.set(keyOf(message), { node, api, since: momentOf(node, atUs) });
  }

  function complete(key: string, atUs: Micros): void {
    const request = waiting.get(key);
    if (request === undefined) return noCase;
    waiting.delete(key);
    atRisk(forwardedInTime);
    const { node, api, since } = request;
    const timeoutMs = nodes.settings(node).requestTimeoutMs;
    const limitUs = msToMicros(timeoutMs) + graceUs;
    if (atUs - since.atUs <= limitUs) return holds;
    const ms = microsToMs(atUs - since.atUs);
    report(forwardedInTime, {
      about: { node, api, ms, timeoutMs },
      atUs,
      partition: null,
      evidence: [{ is: 'answer', atUs, node, api, says: { waitedMs: ms } }],
      excusedBy: whyLate(since, momentOf(node, atUs), limitUs),
    });
  }

  const respond = (message: RpcMessage): void => complete(keyOf(message), message.atUs);
  return {
    on: {
      ...Object.fromEntries(apis.map((api) => [`receive ${api}`, receive])),
      ...Object.fromEntries(apis.map((api) => [`response ${api}`, respond])),
      'request BrokerRegistration': ({ machine }) => void brokers.add(machine),
      'node started': (started) => {
        for (const [key, { node }] of waiting) if (node === started.node) waiting.delete(key);
      },
    },
    finish() {
      const { given, isLive } = ending();
      for (const [key, { node }] of waiting) if (isLive(node)) complete(key, given.endUs);
    },
  };
}
