/**
 * The phases of a trial, one after the other: all machines start, topics are made and clients warm
 * up; chaos; healing and calm; the final reading.
 */
import { atRisk } from '../../base/mark.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { lookAround } from '../../kafka-suite/checks/admin/look-around.ts';
import { ofAllElse, ofGroups } from '../../kafka-suite/checks/admin/questions/registry.ts';
import { readFinally } from '../../kafka-suite/checks/delivery/read-finally.ts';
import { groupsRest } from '../../kafka-suite/checks/groups/groups-rest.ts';
import {
  failOverBoundMs,
  headlessPartition,
  lastArrivalUs,
  obstacleToConvergence,
} from '../../kafka-suite/checks/liveness/convergence.ts';
import { keepsHouse } from '../../kafka-suite/checks/liveness/keeps-house.ts';
import { limp } from '../../kafka-suite/checks/liveness/limp.ts';
import { converges, failsOverInTime } from '../../kafka-suite/checks/liveness/properties.ts';
import { staysQuiet } from '../../kafka-suite/checks/liveness/stays-quiet.ts';
import { pointSettings } from '../../kafka-suite/generate/points.ts';
import { closeMembers, type Orders, startClients } from '../../kafka-suite/run/clients.ts';
import type { Experiment } from '../../kafka-suite/run/experiment.ts';
import { ForeignClients } from '../../kafka-suite/run/foreign-clients.ts';
import {
  finishServices,
  startServices,
  watchServices,
} from '../../kafka-suite/run/service-phases.ts';
import { administratorProgram } from '../../kafka-suite/workload/administrator.ts';
import type { PhaseName } from '../trace/record.ts';
import { playOn, strikeAsPlanned } from './hand.ts';

/** A trial that cannot go on: its reason is the verdict's. */
export class Inconclusive extends Error {}

/** How long the administrator may take, from the first start of all machines. */
const setUpWithinUs = secondsToMicros(60);
/** How often it is looked whether the cluster is where it should be. */
const stepUs = secondsToMicros(0.5);

/** A heartbeat that a fault has held up may cost a broker a short session so long after. */
const aftermathUs = secondsToMicros(2);

/** Throws Inconclusive, or EndsEarly where code on trial threw or enough was seen. */
export async function runPhases(experiment: Experiment): Promise<void> {
  const orders: Orders = {
    producersFinished: false,
    producersIdle: false,
    administrationFinished: false,
  };
  begins(experiment, 'set-up');
  await setUp(experiment);
  begins(experiment, 'warm-up');
  await warmUp(experiment, orders);
  begins(experiment, 'chaos');
  await chaos(experiment);
  orders.administrationFinished = true;
  begins(experiment, 'healing');
  orders.producersIdle = experiment.scenario.phases.healsIdle;
  await heal(experiment);
  orders.producersIdle = false;
  begins(experiment, 'calm');
  await calm(experiment);
  await watchServices(experiment);
  orders.producersFinished = true;
  begins(experiment, 'final-reading');
  await finishServices(experiment, experiment.calmUs <= experiment.world.now);
  const isWhole = obstacle(experiment) === null;
  const hasGroups = experiment.history.groups.stays.length > 0;
  if (isWhole && hasGroups) await lookAround(experiment, 'operator', ofGroups);
  await closeMembers(experiment);
  const isRead = await readFinally(experiment);
  experiment.services?.conclude(isWhole && isRead && experiment.finalStop === 'checked');
  if (!isWhole || !isRead) return;
  await lookAround(experiment, 'auditor', ofAllElse);
  await keepsHouse(experiment);
  await staysQuiet(experiment);
}

function begins({ world }: Experiment, phase: PhaseName): void {
  world.tell('', () => ({ is: 'phase', phase }));
}

/** Starts all machines and creates the topics. */
async function setUp(experiment: Experiment): Promise<void> {
  const { cluster, scenario, world, nodes } = experiment;
  nodes.start(world);
  let created: string | null | undefined;
  const onCreated = (problem: string | null): void => {
    created = problem;
  };
  const foreign = await ForeignClients.of(experiment);
  const administrator =
    foreign?.administrator(onCreated) ??
    administratorProgram({ topics: scenario.topics, bootstrap: cluster.bootstrap, onCreated });
  world.addMachine('admin').start(administrator);
  await experiment.runWhile(() => created === undefined, world.now + setUpWithinUs);
  if (created !== null)
    throw new Inconclusive(`the topics were not created: ${created ?? 'no response'}`);
}

async function warmUp(experiment: Experiment, orders: Orders): Promise<void> {
  await startClients(experiment, orders);
  await startServices(experiment, orders);
  const { scenario, world } = experiment;
  await experiment.runUntil(Math.max(world.now, msToMicros(scenario.phases.warmUpMs)));
}

async function chaos(experiment: Experiment): Promise<void> {
  const { world, faults, hand } = experiment;
  const begunUs = world.now;
  experiment.chaosUs = begunUs;
  world.points.use(pointSettings(experiment.plan.points ?? []));
  faults.begin(experiment.plan.faults);
  await strikeAsPlanned(experiment);
  if (hand !== null) await playOn(experiment, hand);
  const { plan, scenario } = experiment;
  const longest = plan.faults.map((fault) => fault.atMs + fault.durationMs);
  const chaosMs = Math.max(plan.phases?.chaosMs ?? scenario.phases.chaosMs, ...longest);
  await experiment.runUntil(begunUs + msToMicros(chaosMs));
}

/** All faults end; the cluster must be whole within its bound. */
async function heal(experiment: Experiment): Promise<void> {
  const { world, cluster, faults, view, scenario } = experiment;
  faults.endAll();
  experiment.healingUs = world.now;
  world.points.use([]);
  const arrivalUs = lastArrivalUs(cluster, world);
  // An answer so old may be an error, after which a follower rests.
  const restUs = msToMicros(cluster.nodes[0]!.config.settings.replicaFetchBackoffMs);
  if (arrivalUs > world.now + stepUs) experiment.putOffCalm(arrivalUs + restUs);
  const failOverMs = failOverBoundMs(cluster);
  const failOverUs = world.now + msToMicros(failOverMs);
  let isDue = failOverMs < scenario.phases.healWithinMs;
  if (obstacle(experiment) !== null) atRisk(converges);
  if (headlessPartition(cluster, view, world) !== null) atRisk(failsOverInTime);
  await becomesWhole(experiment, 'healing', () => {
    if (!isDue || world.now < failOverUs) return;
    isDue = false;
    checkFailOver(experiment, failOverMs);
  });
}

/** Machines that can be spared go and come back; then the cluster stays under load for a while. */
async function calm(experiment: Experiment): Promise<void> {
  const { world, scenario, plan, healingUs } = experiment;
  if (plan.limp !== undefined) {
    // What delay points held when chaos ended may be held still.
    const heldUs = pointSettings(plan.points ?? []).map(({ maxUs }) => maxUs);
    const longestUs = Math.max(aftermathUs, ...heldUs);
    await experiment.runUntil(Math.max(world.now, healingUs + longestUs));
    if (obstacle(experiment) === null) {
      await limp(experiment, plan.limp);
      await becomesWhole(experiment, `${plan.limp.join(', ')} came back`);
    }
  }
  await groupsRest(experiment);
  if (obstacle(experiment) === null) experiment.calmUs = world.now;
  await experiment.runUntil(world.now + msToMicros(scenario.phases.calmMs));
}

const obstacle = ({ cluster, view, arena }: Experiment): string | null =>
  obstacleToConvergence(cluster, view, arena.wholeness);

/** Runs until the cluster is whole, or its bound is over, which is told. */
async function becomesWhole(
  experiment: Experiment,
  since: string,
  look: () => void = () => {},
): Promise<void> {
  const { world, scenario } = experiment;
  const { healWithinMs } = scenario.phases;
  const deadline = world.now + msToMicros(healWithinMs);
  while (obstacle(experiment) !== null && world.now < deadline) {
    await experiment.runUntil(Math.min(deadline, world.now + stepUs));
    look();
  }
  const left = obstacle(experiment);
  if (left !== null) experiment.reportNotConverged(`${healWithinMs} ms after ${since} ${left}`);
}

function checkFailOver(
  { cluster, view, world, judge, incarnations }: Experiment,
  boundMs: number,
): void {
  const headless = headlessPartition(cluster, view, world);
  if (headless === null) return;
  const { topicId, leader } = headless;
  const partition = incarnations.nameOfPartition(headless.partition, topicId);
  judge.report(failsOverInTime, {
    about: { partition, leader, boundMs },
    atUs: world.now,
    partition,
    evidence: judge.standing(partition),
  });
}
