/**
 * Verifies that fenced, stopping and uncleanly restarted brokers are kept out of the ISR and of
 * elections. It does not verify what their logs hold, which `isr.ts` does.
 */
import type { NodeId, Offset, Uuid } from '../../../base/ids.ts';
import { atRisk, skipped } from '../../../base/mark.ts';
import { noCase } from '../../../harness/check/exit.ts';
import type { Lives } from '../../model/lives.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { registrationUnseen } from './excuses.ts';
import { noFencedBrokerInIsr, uncleanRestartDetected } from './properties.ts';

type Committed = SeenOf<'partition-committed'>;
type Registered = SeenOf<'broker-committed'>;

/**
 * Who may be in an ISR, as the metadata log itself tells it, record by record.
 * `no-fenced-broker-in-isr`: a broker that is fenced is in none and leads nothing, and one that
 * shuts down comes into none and is not elected (KIP-841). `unclean-restart-detected`: whoever
 * registers after an unclean stop is in no ISR and no ELR (KIP-966), since nobody knows what it
 * has.
 */
export function eligibleInvariant(logs: ClusterLogs, lives: Lives, report: Report): Invariant {
  const partitions = new Map<string, Committed>();
  const incarnations = new Map<NodeId, Uuid>();
  let partitionsUpTo: Offset = -1;
  let brokersUpTo: Offset = -1;
  return {
    on: {
      'partition-committed': (seen) => {
        const { partition, topicId, offset } = seen.observation;
        if (offset <= partitionsUpTo) return noCase;
        partitionsUpTo = offset;
        const name = logs.partition(partition, topicId).partition;
        checkJoined(name, partitions.get(name), seen, lives, report);
        partitions.set(name, seen);
      },
      'broker-committed': (seen) => {
        if (seen.observation.offset <= brokersUpTo) return noCase;
        brokersUpTo = seen.observation.offset;
        const { broker, incarnationId, fenced } = seen.observation;
        const isNew = incarnations.get(broker) !== incarnationId;
        incarnations.set(broker, incarnationId);
        if (!fenced) return noCase;
        for (const [name, state] of partitions) {
          if (logs.find(name)?.isDeleted === false)
            checkGone(name, state, seen, isNew, lives, report);
        }
      },
    },
  };
}

/** Whoever is new in the ISR, or leads anew, is up. */
function checkJoined(
  partition: string,
  before: Committed | undefined,
  seen: Committed,
  lives: Lives,
  report: Report,
): void {
  const { isr, leader, leaderEpoch } = seen.observation;
  const former = before?.observation;
  const comes = (node: NodeId): boolean =>
    former?.isr.includes(node) !== true ||
    (node === leader && (former.leader !== node || former.leaderEpoch !== leaderEpoch));
  for (const node of isr) {
    if (!comes(node)) continue; // no case
    const registered = lives.registered(node);
    if (registered === undefined) {
      skipped(noFencedBrokerInIsr, registrationUnseen);
      continue;
    }
    atRisk(noFencedBrokerInIsr);
    const { fenced, inControlledShutdown } = registered.observation;
    if (!fenced && !inControlledShutdown) continue; // holds
    report(noFencedBrokerInIsr, {
      about: { partition, node, is: fenced ? 'fenced' : 'shutting down', leads: node === leader },
      atUs: seen.atUs,
      partition,
      evidence: [eventEvidence(seen), eventEvidence(registered)],
    });
  }
}

/** A fenced broker has left the ISR, and the ELR too where nobody knows what it has. */
function checkGone(
  partition: string,
  seen: Committed,
  fenced: Registered,
  isNew: boolean,
  lives: Lives,
  report: Report,
): void {
  const { isr, elr, leader } = seen.observation;
  const { broker: node, incarnationId } = fenced.observation;
  const evidence = [eventEvidence(seen), eventEvidence(fenced)] as const;
  const found = { atUs: fenced.atUs, partition, evidence };
  const last = isr.length === 1 && isr[0] === node && leader !== node && { isLast: true };
  if (isr.includes(node) || leader === node) {
    const about = { partition, node, is: 'fenced', leads: leader === node, ...last };
    report(noFencedBrokerInIsr, { about, ...found });
  }
  if (!isNew || !lives.isAfterUncleanStop(incarnationId)) return noCase;
  atRisk(uncleanRestartDetected);
  if (isr.includes(node) || elr.includes(node))
    report(uncleanRestartDetected, { about: { partition, node, ...last }, ...found });
}
