/**
 * Verifies that every replica that can be elected cleanly holds all committed records, also during
 * a reassignment. It does not verify that a lagging replica leaves the ISR, which
 * `isr-timing.ts` does.
 */

import type { NodeId } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { Lives } from '../../model/lives.ts';
import type { ClusterLogs } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { lossNotYetRegistered } from './excuses.ts';
import { candidateCompleteness, isrSuperset, moveKeepsCopies } from './properties.ts';

type Committed = SeenOf<'partition-committed'>;
type Moved = SeenOf<'high-watermark'>;
type LeaderIsr = SeenOf<'isr-changed'>;

/**
 * `isr-superset`: the ISR by which a leader counts contains the controller's ISR of the same leader
 * epoch. `candidate-completeness`: whoever may be elected cleanly (ISR and ELR) holds all that was
 * committed. `move-keeps-copies`: a reassignment gives copies up when those that stay are whole.
 */
export function isrInvariant(logs: ClusterLogs, lives: Lives, report: Report): Invariant {
  const committed = new Map<string, Committed>();
  const leaders = new Map<string, LeaderIsr>();
  const nameOf = ({ observation: { partition, topicId } }: Committed | LeaderIsr | Moved): string =>
    logs.incarnations.nameOfPartition(partition, topicId);
  return {
    on: {
      'isr-changed': (seen) => {
        const name = nameOf(seen);
        const newest = leaders.get(name)?.observation.leaderEpoch ?? -1;
        // One that was deposed goes on until it hears of it.
        if (seen.observation.leaderEpoch < newest) return noCase;
        leaders.set(name, seen);
        checkSuperset(name, seen, committed.get(name), seen.atUs, report);
      },
      // Who is eligible copies nothing that counts: no high watermark may pass it (KIP-966).
      'high-watermark': (seen) => {
        const state = seen.observation.role === 'leader' ? committed.get(nameOf(seen)) : undefined;
        if (state !== undefined && state.observation.elr.length > 0)
          checkCandidates(logs, lives, state, seen, report);
      },
      'partition-committed': (seen) => {
        const { offset } = seen.observation;
        const name = nameOf(seen);
        const known = committed.get(name);
        if (known !== undefined && known.observation.offset >= offset) return noCase;
        committed.set(name, seen);
        checkSuperset(name, leaders.get(name), seen, seen.atUs, report);
        checkCandidates(logs, lives, seen, seen, report);
        if (known !== undefined) checkMove(name, known, seen, report);
      },
    },
  };
}

function checkSuperset(
  partition: string,
  leaderSeen: LeaderIsr | undefined,
  stateSeen: Committed | undefined,
  atUs: number,
  report: Report,
): void {
  if (leaderSeen === undefined || stateSeen === undefined) return noCase;
  const { observation: leader } = leaderSeen;
  const { observation: state } = stateSeen;
  if (leader.leaderEpoch !== state.leaderEpoch || leader.node !== state.leader) return noCase;
  if (leader.maximalIsr.length !== state.isr.length) atRisk(isrSuperset);
  const missing = state.isr.filter((node) => !leader.maximalIsr.includes(node));
  if (missing.length === 0) return holds;
  const { isr } = state;
  report(isrSuperset, {
    about: { partition, leader: leader.node, counted: leader.maximalIsr, isr, missing },
    atUs,
    partition,
    evidence: [eventEvidence(leaderSeen), eventEvidence(stateSeen)],
  });
}

function checkCandidates(
  logs: ClusterLogs,
  lives: Lives,
  state: Committed,
  seen: Committed | Moved,
  report: Report,
): void {
  const { topicId, isr, elr, replicas } = state.observation;
  const partition = logs.partition(state.observation.partition, topicId);
  const name = partition.partition;
  if (partition.isDeleted) return noCase;
  const isBehind = (node: NodeId): boolean => partition.replica(node).end < partition.committed.end;
  if (replicas.some(isBehind)) atRisk(candidateCompleteness, partition);
  const lacks = (node: NodeId): boolean => {
    const replica = partition.replica(node);
    return (
      replica.end < partition.committed.end ||
      partition.firstDifference(replica, replica.end) !== null
    );
  };
  for (const node of seen === state ? [...isr, ...elr] : elr) {
    if (!lacks(node)) continue; // holds
    const { end, recovering } = partition.replica(node);
    report(candidateCompleteness, {
      excusedBy: recovering && !lives.isCurrent(node) ? lossNotYetRegistered : null,
      about: { partition: name, node, end, committed: partition.committed.end },
      atUs: seen.atUs,
      partition: name,
      evidence: [eventEvidence(state), ...(seen === state ? [] : [eventEvidence(seen)])],
    });
  }
}

/** Who was on its way in goes at once when the move is taken back. */
function checkMove(partition: string, before: Committed, seen: Committed, report: Report): void {
  const { isr, replicas } = seen.observation;
  const { adding, isr: former } = before.observation;
  const gone = former.filter((node) => !replicas.includes(node) && !adding.includes(node));
  if (gone.length === 0) return noCase;
  atRisk(moveKeepsCopies);
  const behind = replicas.filter((node) => !isr.includes(node));
  if (behind.length === 0 || isr.length >= former.length) return holds;
  report(moveKeepsCopies, {
    about: { partition, gone, behind },
    atUs: seen.atUs,
    partition,
    evidence: [eventEvidence(before), eventEvidence(seen)],
  });
}
