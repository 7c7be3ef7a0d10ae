/**
 * Verifies that each group consumes and commits what was acknowledged before the cluster became
 * healthy. It does not verify later records, or clients other than the built-in one.
 */
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs, secondsToMicros } from '../../../../base/time.ts';
import type { Send } from '../../../history/history.ts';
import { Beliefs } from '../../../model/groups/beliefs.ts';
import type { ClusterSetting } from '../../../run/setting.ts';
import { memberEvidence, sendEvidence } from '../../evidence.ts';
import { memberBusy } from '../excuses.ts';
import { groupsWithinUs } from '../groups-rest.ts';
import { type Backlog, type BacklogFacts, backlogsOf } from './backlog.ts';
import { hasCaughtUp } from './busy.ts';
import { awaitIdleGroups } from './idle.ts';
import { groupKeepsConsuming } from './properties.ts';

const stepUs = secondsToMicros(0.5);

/** Waits for the groups. Call the result after the final read, which shows what the logs hold. */
export async function groupsCatchUp(experiment: ClusterSetting): Promise<() => void> {
  const { history, plan, report, times, world } = experiment;
  const isChecked = plan.workload.client === undefined && times.calmUs <= world.now;
  if (!isChecked || history.groups.stays.length === 0) return () => {};
  const facts = factsOf(experiment);
  const beliefs = new Beliefs(history.groups);
  beliefs.advance();
  for (const [partition, { stay }] of beliefs.all())
    if (facts.targets.has(partition)) atRisk(groupKeepsConsuming, { group: stay.group, partition });
  const withinUs = groupsWithinUs(experiment);
  const deadlineUs = world.now + withinUs;
  let left = backlogsOf(facts, world.now);
  while (left.some(({ excusedBy }) => excusedBy === null) && world.now < deadlineUs) {
    await experiment.runUntil(world.now + stepUs);
    const busy = left.filter(
      ({ excusedBy, stay }) => excusedBy === memberBusy && !hasCaughtUp(history, stay, world.now),
    );
    left = keepingExcuses(backlogsOf(facts, world.now), busy);
  }
  const atUs = world.now;
  const isBehind = (all: readonly Backlog[]): boolean =>
    all.some(({ excusedBy }) => excusedBy === null);
  const isStuck = (): boolean => isBehind(backlogsOf(facts, world.now));
  const isLate =
    isBehind(left) && (await experiment.recovers(groupKeepsConsuming, withinUs, isStuck));
  await awaitIdleGroups(experiment, deadlineUs - atUs);
  return () => {
    for (const { excusedBy, partition, reached, stay, target } of left) {
      // An acknowledged record that the log has lost is another property's concern.
      if (excusedBy === null && !wasRead(experiment, target)) continue; // no case
      const { by, group } = stay;
      const offset = Math.max(reached, 0);
      report(groupKeepsConsuming, {
        about: { group, by, partition, offset, withinMs: microsToMs(withinUs) },
        atUs,
        partition,
        group,
        excusedBy,
        isLate,
        evidence: [memberEvidence(stay, 'owns', { atUs, partition }), sendEvidence(target)],
      });
    }
  };
}

/** Slow members are rarely all seen to be busy at the same moment. */
const keepingExcuses = (now: readonly Backlog[], busy: readonly Backlog[]): Backlog[] =>
  now.map((one) => {
    const wasBusy = busy.some((old) => old.stay === one.stay && old.partition === one.partition);
    return wasBusy ? { ...one, excusedBy: memberBusy } : one;
  });

function factsOf({
  guarantees,
  history,
  model: { groups, logs },
  times,
}: ClusterSetting): BacklogFacts {
  const targets = new Map<string, Send>();
  for (const send of history.sends) {
    const { completedUs, offset, outcome, partition } = send;
    if (outcome !== 'ok' || partition === null || completedUs > times.calmUs) continue; // no case
    if (offset <= (targets.get(partition)?.offset ?? -1)) continue; // no case
    const log = logs.find(partition);
    if (log !== undefined && offset < (log.firstOpen ?? log.committed.end))
      targets.set(partition, send);
  }
  return {
    ...{ groups, guarantees, history, targets },
    deletedBelow: (partition) => logs.find(partition)?.deletedBelow ?? 0,
    isCompacted: (partition, offset) => logs.find(partition)?.keys.isGone(offset) ?? false,
  };
}

const wasRead = ({ history }: ClusterSetting, { offset, partition, value }: Send): boolean =>
  history.polls.some(
    (poll) =>
      poll.phase === 'final' &&
      poll.partition === partition &&
      poll.values[poll.offsets.indexOf(offset)] === value,
  );
