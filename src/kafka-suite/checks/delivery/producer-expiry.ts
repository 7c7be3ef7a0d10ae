/**
 * Verifies that a leader that takes batches looks for idle producers in time, and with the
 * configured age. It does not verify that it has then forgotten them, which `sequences.ts` does.
 */

import type { Micros, NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds } from '../../../harness/check/exit.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { Moment } from '../../model/node-time.ts';
import type { CheckContext } from '../definition.ts';
import { eventEvidence } from '../evidence.ts';
import { graceUs, whyLate } from '../liveness/deadline.ts';
import { producerExpiresOnTime } from './properties.ts';

/** `producer.id.expiration.check.interval.ms`. A shorter expiration is checked as often as that. */
const longestIntervalMs = 600_000;
const shortestIntervalMs = 100;

export function producerExpiry({
  nodes,
  momentOf,
  report,
}: CheckContext): EventHandlers<KafkaEvents> {
  const waits = new Map<NodeId, { since: Moment; limitUs: Micros }>();
  const restart = (node: NodeId, atUs: Micros): void => {
    const { producerIdExpirationMs } = nodes.settings(node);
    const intervalMs = Math.max(
      shortestIntervalMs,
      Math.min(longestIntervalMs, producerIdExpirationMs),
    );
    waits.set(node, { since: momentOf(node, atUs), limitUs: msToMicros(intervalMs) + graceUs });
  };
  return {
    'node started': ({ node }) => void waits.delete(node),
    'leader-started': ({ atUs, observation }) => restart(observation.node, atUs),
    'producers-expired': (seen) => {
      const { atUs, observation } = seen;
      const { node, untilMs } = observation;
      restart(node, atUs);
      atRisk(producerExpiresOnTime);
      const { min, max } = nodes.wallMs(node);
      const { producerIdExpirationMs: expirationMs } = nodes.settings(node);
      if (untilMs + expirationMs >= min && untilMs + expirationMs <= max) return holds;
      const about = {
        node,
        expirationMs,
        did: `forgot producers that were idle for ${min - untilMs} ms`,
      };
      report(producerExpiresOnTime, {
        about,
        atUs,
        partition: null,
        evidence: [eventEvidence(seen)],
      });
    },
    'high-watermark': (seen) => {
      const { atUs, observation } = seen;
      const { node, role } = observation;
      const wait = role === 'leader' ? waits.get(node) : undefined;
      if (wait === undefined || atUs - wait.since.atUs <= wait.limitUs) return holds;
      const did = `has not looked for idle producers for ${microsToMs(atUs - wait.since.atUs)} ms`;
      report(producerExpiresOnTime, {
        about: { node, expirationMs: nodes.settings(node).producerIdExpirationMs, did },
        atUs,
        partition: null,
        evidence: [eventEvidence(seen)],
        excusedBy: whyLate(wait.since, momentOf(node, atUs), wait.limitUs),
      });
      restart(node, atUs);
    },
  };
}
