/**
 * Verifies that sends succeed while as many machines are down as the configuration tolerates. It
 * runs between healing and the calm phase. It does not verify consumers.
 */

import type { Micros } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import type { Excuse } from '../../../harness/check/excuse.ts';
import { noCase } from '../../../harness/check/exit.ts';
import { offsetsTopic, transactionsTopic } from '../../../kafka/metadata/internal-topics.ts';
import { sparesVoter } from '../../config/guarantees.ts';
import { producerWorkload } from '../../config/workload.ts';
import type { Send } from '../../history/history.ts';
import { topicOf } from '../../model/incarnations.ts';
import type { ClusterSetting } from '../../run/setting.ts';
import { sendEvidence } from '../evidence.ts';
import { takeOverBoundMs } from './convergence.ts';
import { whyDisrupted } from './disrupted-topics.ts';
import { backlogBeforeOutage } from './excuses.ts';
import { availableWhenDegraded } from './properties.ts';

/** What a client takes to learn of a new leader, and a send on its way to it and back. */
const answerMs = 5_000;

/** Runs until the machines are released; they are not back yet then. */
export async function limp(experiment: ClusterSetting, wanted: readonly string[]): Promise<void> {
  const { world, cluster, faultContext } = experiment;
  const down = wanted.filter(
    (machine) => faultContext.health.isInUse(machine) && isSpared(experiment, machine, wanted),
  );
  if (down.length === 0) return noCase;
  atRisk(availableWhenDegraded);
  const beganUs = world.now;
  for (const name of down) {
    faultContext.supervisor.hold(world.machine(name));
    world.machine(name).crash();
  }
  const takenOverUs = beganUs + msToMicros(takeOverBoundMs(cluster));
  await experiment.runUntil(takenOverUs + msToMicros(answerMs));
  reportOverdue(experiment, down, beganUs, takenOverUs);
  for (const name of down) faultContext.supervisor.release(world.machine(name));
}

/** Reports the sends that are still pending, although they were due by `takenOverUs`. */
export function reportOverdue(
  experiment: ClusterSetting,
  down: readonly string[],
  beganUs: Micros,
  takenOverUs: Micros,
): void {
  const { world, history } = experiment;
  const isOwed = owedSends(experiment, down);
  const pending = history.sends.filter(({ outcome }) => outcome === 'pending');
  const sinceUs = Math.max(experiment.times.healingUs, beganUs - msToMicros(answerMs));
  const stuck = new Set([
    ...stuckProducers(experiment, sinceUs, takenOverUs),
    ...drainingProducers(history.sends, sinceUs, beganUs, takenOverUs),
  ]);
  /** A transaction waits for all that is in it. */
  const held = new Set(pending.flatMap((send) => (isOwed(send) ? [] : (send.transaction ?? []))));
  /** None of a transaction is acknowledged before its end is asked for. */
  const isDue = ({ invokedUs, transaction }: Send): boolean => {
    if (transaction !== null && held.has(transaction)) return false;
    const askedUs =
      transaction === null ? invokedUs : history.transactions.all[transaction]!.endingUs;
    return askedUs >= 0 && askedUs <= takenOverUs;
  };
  /** A transaction also shares the excuse of each of its sends. */
  const disrupted = ({ topic, transaction }: Send): Excuse | null => {
    const all =
      transaction === null ? [] : pending.filter((one) => one.transaction === transaction);
    const topics = [...new Set([topic, ...all.map((one) => one.topic)])];
    return topics.flatMap((name) => whyDisrupted(experiment, name, world.now) ?? [])[0] ?? null;
  };
  for (const send of pending.filter((one) => isDue(one) && isOwed(one))) {
    const { producer, value, topic } = send;
    experiment.report(availableWhenDegraded, {
      excusedBy: stuck.has(producer) ? backlogBeforeOutage : disrupted(send),
      about: { producer, value, topic, down, ms: microsToMs(world.now - beganUs) },
      atUs: world.now,
      partition: null,
      evidence: [sendEvidence(send)],
    });
  }
}

/** A voter that returned with another disk is none any more, and the quorum spares fewer. */
function isSpared(
  { cluster, plan, faultReports, kindOf, view }: ClusterSetting,
  machine: string,
  wanted: readonly string[],
): boolean {
  const voters = view.voters?.map(cluster.topology.machineOf) ?? cluster.topology.voters;
  if (!voters.includes(machine)) return true;
  const gone = new Set(wanted.filter((name) => voters.includes(name)));
  for (const { id, affected } of faultReports()) {
    if (kindOf(plan.faults[id]!).harm !== 'replaces-disk') continue; // no case
    for (const { machine: name } of affected) if (voters.includes(name)) gone.add(name);
  }
  return sparesVoter(voters.length, gone.size);
}

/**
 * Those that wait since a fault was at work, or since long before: for a machine that lost its
 * power, perhaps, of which they hear no more before their request times out. What they send
 * meanwhile waits too, also where the transaction was given up for which they had asked, and where
 * they got rid of that backlog only after the others had taken over.
 */
function stuckProducers(
  { history, plan, world }: ClusterSetting,
  sinceUs: Micros,
  takenOverUs: Micros,
): ReadonlySet<number> {
  const isUnderWay = (send: Send): boolean => {
    const { cause, completedUs, invokedUs, outcome, producer, transaction } = send;
    if (outcome === 'pending' || (outcome === 'ok' && completedUs > takenOverUs)) return true;
    // A transaction that fails ends its sends, but not their requests.
    if (cause !== 'aborted' && (transaction === null || outcome === 'ok')) return false;
    const { requestTimeoutMs } = producerWorkload(plan.workload, producer);
    return invokedUs + msToMicros(requestTimeoutMs) > world.now;
  };
  const stuck = history.sends.filter((send) => send.invokedUs < sinceUs && isUnderWay(send));
  return new Set(stuck.map(({ producer }) => producer));
}

/** Those whose backlog lasted into the outage, and that still deliver what queued behind it. */
function drainingProducers(
  sends: readonly Send[],
  sinceUs: Micros,
  beganUs: Micros,
  takenOverUs: Micros,
): number[] {
  const acknowledged = sends.filter(({ outcome }) => outcome === 'ok');
  const clearedUs = new Map<number, Micros>();
  for (const { producer, invokedUs, completedUs } of acknowledged)
    if (invokedUs < sinceUs && completedUs > (clearedUs.get(producer) ?? beganUs))
      clearedUs.set(producer, completedUs);
  return acknowledged.flatMap(({ producer, invokedUs, completedUs }) =>
    invokedUs < (clearedUs.get(producer) ?? 0) && completedUs > takenOverUs ? producer : [],
  );
}

/** Sends to a topic whose remaining replicas satisfy its current min.insync.replicas. */
function owedSends(
  { view, model, cluster, guarantees, history }: ClusterSetting,
  down: readonly string[],
): (send: Send) => boolean {
  const brokersDown = down.filter((name) => cluster.topology.brokers.includes(name)).length;
  const spares = new Map<string, number>();
  for (const { partition, replicas } of view.partitions.values()) {
    const topic = topicOf(partition);
    const spare = Math.max(0, replicas.length - model.settings.minInsyncReplicas(topic));
    spares.set(topic, Math.min(spare, spares.get(topic) ?? spare));
  }
  // A reassignment can leave a coordinator's partition with fewer replicas than it was created
  // with.
  const isServed = (topic: string): boolean =>
    Math.min(guarantees.topics.get(topic)?.spares ?? 0, spares.get(topic) ?? Infinity) >=
    brokersDown;
  const commitsOffsets = (transaction: number): boolean =>
    history.groups.stays.some(({ by }) => by === history.transactions.all[transaction]!.by);
  const hasCoordinators = (transaction: number): boolean =>
    isServed(transactionsTopic) && (!commitsOffsets(transaction) || isServed(offsetsTopic));
  return ({ topic, acks, transaction }) =>
    acks !== 0 &&
    (transaction === null || hasCoordinators(transaction)) &&
    (spares.get(topic) ?? -1) >= brokersDown;
}
