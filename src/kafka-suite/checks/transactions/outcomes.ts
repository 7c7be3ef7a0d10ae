/**
 * Verifies that no transaction is both committed and aborted: a COMMIT marker without a replicated
 * decision to commit is not followed by an ABORT marker of the same transaction. It does not verify
 * that in protocol 1 once an earlier transaction of the same epoch has committed.
 */

import { atRisk } from '../../../base/mark.ts';
import type { EventHandlers } from '../../../harness/check/channel.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { KafkaEvents } from '../../model/events.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { CheckContext } from '../definition.ts';
import { eventEvidence } from '../evidence.ts';
import { oneOutcome } from './properties.ts';

export function outcomesCheck({ report }: CheckContext): EventHandlers<KafkaEvents> {
  const decided = new Set<string>();
  /** By replica and producer id, its last marker if that is a COMMIT. */
  const commits = new Map<string, SeenOf<'marker-appended'>>();
  const forget = (node: number, partition: string, from: number): void => {
    for (const [key, { observation: one }] of commits)
      if (one.node === node && one.partition === partition && one.offset >= from)
        commits.delete(key);
  };
  return {
    transaction({ observation: { status, producerId, producerEpoch } }) {
      if (status.endsWith('Commit')) decided.add(`${producerId}/${producerEpoch}`);
    },
    'log-truncated': ({ observation: { node, partition, to } }) => forget(node, partition, to),
    'log-opened': ({ observation: { node, partition, end } }) => forget(node, partition, end),
    'batch-appended'({ observation: { node, partition, producerId, inTransaction } }) {
      if (inTransaction === 'records') commits.delete(`${node} ${partition} ${producerId}`);
    },
    'marker-appended'(seen) {
      const { node, partition, producerId, outcome, offset } = seen.observation;
      const key = `${node} ${partition} ${producerId}`;
      const commit = commits.get(key);
      if (outcome === 'commit') commits.set(key, seen);
      else commits.delete(key);
      atRisk(oneOutcome, { partition });
      if (outcome !== 'abort' || commit === undefined) return noCase;
      const { producerEpoch, offset: committedAt } = commit.observation;
      if (decided.has(`${producerId}/${producerEpoch}`)) return holds;
      report(oneOutcome, {
        about: { partition, producerId, committedAt, abortedAt: offset },
        atUs: seen.atUs,
        partition,
        evidence: [eventEvidence(commit), eventEvidence(seen)],
      });
    },
  };
}
