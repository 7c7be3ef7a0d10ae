/**
 * Verifies that everything that was sent gets committed, and that a new consumer can read it all
 * from the beginning. It does not verify the values, which the other delivery checks do.
 */
import { msToMicros, secondsToMicros } from '../../../base/time.ts';
import { membersOf } from '../../config/group.ts';
import { hasTransactions, isolationOf } from '../../config/workload.ts';
import { brokersOf } from '../../run/clients.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import type { TopicPartitions } from '../../workload/consumer.ts';
import { type FinalReaderRole, finalReaderProgram } from '../../workload/final-reader.ts';
import { inspectorProgram } from '../../workload/inspector.ts';
import { reportNotConverged } from '../liveness/recovery.ts';
import { lastStableOffsetProgresses } from '../transactions/properties.ts';

/** Within this time after the last send all that leaders hold is below their high watermarks. */
const settleWithinUs = secondsToMicros(60);
/** How often it is looked whether it is. */
const stepUs = secondsToMicros(0.5);
/** No time passes in which the final reader reads nothing, but so much. */
const getsOnWithinUs = secondsToMicros(60);
const inspectWithinUs = secondsToMicros(60);

/**
 * Producers have been told to begin nothing more; they finish here. False where not all was read.
 */
export async function readFinally(experiment: ClusterSetting): Promise<boolean> {
  const { history, world, plan, cluster } = experiment;
  const deliveryUs = msToMicros(plan.workload.deliveryTimeoutMs);
  await experiment.runWhile(() => history.pending > 0, world.now + deliveryUs);
  await settle(experiment);
  const topics = await finalTopics(experiment);
  let done: string | null | undefined;
  const waitsFor: FinalReaderRole['waitsFor'] = new Map();
  const reader = finalReaderProgram({
    waitsFor,
    index: plan.workload.consumers + membersOf(plan.workload).length + 1,
    topics,
    bootstrap: cluster.bootstrap,
    isolation: history.othersWrite
      ? (plan.workload.isolation ?? 'read_committed')
      : isolationOf(plan.workload),
    history,
    now: () => world.now,
    onDone: (problem) => {
      done = problem;
    },
  });
  world.addMachine('final').start(reader);
  // On a slow network small segments come one by one: it may take long, as long as it gets on.
  for (let before = -1; done === undefined && history.consumed > before;) {
    before = history.consumed;
    await experiment.runWhile(() => done === undefined, world.now + getsOnWithinUs);
  }
  if (done === null) return true;
  // Nothing but an open transaction keeps a reader of committed records from the end.
  const isHanging = done === undefined && hasTransactions(plan.workload);
  const hanging = [...(isHanging ? waitsFor : [])].map(([partition, { end, position: stable }]) => {
    const evidence = experiment.model.standing.proof(partition);
    return { about: { partition, stable, end }, atUs: world.now, partition, evidence };
  });
  const isUnread = (): boolean => done !== null;
  const isLate =
    isHanging && (await experiment.recovers(lastStableOffsetProgresses, getsOnWithinUs, isUnread));
  for (const finding of hanging)
    experiment.report(lastStableOffsetProgresses, { ...finding, isLate });
  const obstacle = `the final read did not complete: ${done ?? 'it is still waiting'}`;
  return reportNotConverged(experiment, obstacle, isHanging ? 0 : getsOnWithinUs, isUnread);
}

/** What leaders alone have acknowledged (acks=1) is committed before it is read. */
async function settle(experiment: ClusterSetting): Promise<void> {
  const { model, view, incarnations, world } = experiment;
  const uncommitted = (): string | null =>
    model.uncommitted(
      [...view.partitions.values()].map(({ partition, topicId, leader }) => [
        incarnations.nameOfPartition(partition, topicId),
        leader,
      ]),
    );
  const deadline = world.now + settleWithinUs;
  do await experiment.runUntil(Math.min(deadline, world.now + stepUs));
  while (uncommitted() !== null && world.now < deadline);
  const left = uncommitted();
  if (left !== null)
    await reportNotConverged(
      experiment,
      `the high watermark of ${left} did not reach the end of its leader's log`,
      settleWithinUs,
      () => uncommitted() !== null,
    );
}

/** Where activities changed them, they are what brokers tell when all operations are over. */
async function finalTopics(experiment: ClusterSetting): Promise<readonly TopicPartitions[]> {
  const { plan, scenario, history, world, cluster } = experiment;
  const { operations, views } = history;
  const changes = (plan.activities ?? []).length + operations.ofServices.length;
  // A service may have failed to create its topic.
  if (changes === 0 && !scenario.topics.some((one) => one.createdByService)) return scenario.topics;
  await experiment.runWhile(() => operations.open > 0, world.now + settleWithinUs);
  let done: string | null | undefined;
  const program = inspectorProgram({
    brokers: brokersOf(experiment),
    bootstrap: cluster.bootstrap,
    history,
    now: () => world.now,
    onDone: (problem) => {
      done = problem;
    },
  });
  world.addMachine('inspector').start(program);
  await experiment.runWhile(() => done === undefined, world.now + inspectWithinUs);
  if (done !== null)
    await reportNotConverged(
      experiment,
      `the brokers did not describe the cluster: ${done ?? 'no response'}`,
      inspectWithinUs,
      () => done !== null,
    );
  return views.findLast(({ phase }) => phase === 'final')?.topics ?? [];
}
