/**
 * Verifies that each change of a transactional id has a request, a timeout or an expiry as its
 * cause, and raises the epoch when it must. It does not verify that a change which is due happens,
 * which `deadlines.ts` does.
 */
import { atRisk } from '../../../../base/mark.ts';
import { holds, reported } from '../../../../harness/check/exit.ts';
import { lastEpoch } from '../../../../kafka/transaction/transaction.ts';
import type { Proof, Report } from '../../contract.ts';
import { eventEvidence } from '../../evidence.ts';
import { changeHasCause, expiresOnTime, timesOutOnTime } from '../properties.ts';
import { refersTo } from './requests.ts';
import { type Change, formatState, isPrepared, mayHaveTimedOut } from './state.ts';

export function checkChange(change: Change, report: Report): void {
  const { before, now, causes, expirableUntilMs } = change;
  const { transactionalId, coordinator: partition } = now.seen.observation;
  const evidence: Proof = [eventEvidence(before.seen), eventEvidence(now.seen)];
  const place = { atUs: now.seen.atUs, partition, evidence };
  if (hasExpired(change)) {
    atRisk(expiresOnTime, { partition });
    const ms = before.updatedMs.min - expirableUntilMs;
    if (ms > 0) report(expiresOnTime, { ...place, about: { transactionalId, is: 'early', ms } });
  }
  if (now.status === 'PrepareAbort' && before.status === 'Ongoing' && causes.length === 0) {
    atRisk(timesOutOnTime, { partition });
    if (!mayHaveTimedOut(before, now.updatedMs)) {
      const ms = before.startedMs.min + before.timeoutMs.min - now.updatedMs.max;
      const { stored } = now.seen.observation;
      const openMs = stored ? stored.lastUpdateMs - stored.startMs : -1;
      const own = stored && openMs >= stored.timeoutMs && { storedOpenMs: openMs };
      report(timesOutOnTime, { ...place, about: { transactionalId, is: 'early', ms, ...own } });
      return reported;
    }
  }
  atRisk(changeHasCause, { partition });
  const problem = problemOf(change);
  if (problem === null) return holds;
  const about = { transactionalId, before: formatState(before), now: formatState(now), problem };
  report(changeHasCause, { ...place, about });
}

/** A new producer id also shows an expiry, whose tombstone may have been compacted away. */
const hasExpired = ({ before, now }: Change): boolean =>
  before.status !== 'Dead' &&
  before.producerId !== now.producerId &&
  (now.status === 'Dead' || (now.status === 'Empty' && before.producerEpoch < lastEpoch));

function problemOf(change: Change): string | null {
  const { before, now, causes } = change;
  if (now.status === 'Dead') return null;
  const bump = now.producerEpoch - before.producerEpoch;
  const isRenewed = now.producerId !== before.producerId;
  if (now.status.startsWith('Complete'))
    return isRenewed || bump === 0 ? null : 'its completion changed the epoch';
  const mayBeTimeout = now.status === 'PrepareAbort' && mayHaveTimedOut(before, now.updatedMs);
  if (causes.length === 0 && !mayBeTimeout) return 'no request of its producer asked for that';
  if (now.status === 'Empty')
    return isRenewed || bump > 0 ? null : 'InitProducerId did not raise the epoch';
  if (isRenewed) return 'the producer id changed';
  if (!isPrepared(now)) return bump === 0 ? problemOfAdd(change) : 'the epoch changed';
  const bumps = causes.map(({ action, protocol }) => (action === 'init' || protocol === 2 ? 1 : 0));
  if ((bumps as number[]).includes(bump) || (mayBeTimeout && bump === 1)) return null;
  return bump === 0 ? 'the epoch was not raised' : 'the epoch was raised without a cause';
}

function problemOfAdd({ before, now, causes }: Change): string | null {
  const known = before.status === 'Ongoing' ? before.partitions : [];
  const extra = now.partitions.find(
    (partition) =>
      !known.includes(partition) &&
      !causes.some(({ partitions }) => partitions.some((entry) => refersTo(entry, partition))),
  );
  return extra === undefined ? null : `no request added ${extra}`;
}
