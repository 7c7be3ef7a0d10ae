/** The clients of the cluster, each with its share of the plan's activities. */
import type { Micros } from '../../base/ids.ts';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { administratorName } from '../activities/registry.ts';
import { membersOf, resultTopics } from '../config/group.ts';
import type { ClusterScenario } from '../config/scenario.ts';
import { shareMembersOf } from '../config/share-group.ts';
import { isolationOf, mostBackWithIds, producerWorkload } from '../config/workload.ts';
import { operatorProgram } from '../workload/administrator.ts';
import { consumerProgram } from '../workload/consumer.ts';
import { groupMemberProgram } from '../workload/group-member.ts';
import type { ActivityShare } from '../workload/performer.ts';
import { producerProgram } from '../workload/producer.ts';
import { brokerControls } from './broker-controls.ts';
import { ForeignClients } from './foreign-clients.ts';
import { onForeignExit } from './foreign-exits.ts';
import type { ClusterSetting } from './setting.ts';

/** An application ends what it is about, and a close comes back in its time. */
const closeWithinUs = secondsToMicros(90);

/** What clients are told by the trial, not by the cluster. */
export interface Orders {
  /** No producer begins another send. */
  producersFinished: boolean;
  /** None does for now. */
  producersIdle: boolean;
  /** No administrative activity is begun any more. */
  administrationFinished: boolean;
}

/** `warmUpBeganUs` is the time from which `phases.warmUpMs` counts. */
export async function startClients(
  experiment: ClusterSetting,
  orders: Orders,
  warmUpBeganUs: Micros = 0,
): Promise<void> {
  const { cluster, scenario, plan, history, world, directory, faultContext } = experiment;
  const { bootstrap } = cluster;
  const now = () => world.now;
  const { versionsBack } = plan.workload;
  const common = { bootstrap, history, now, rules: experiment.clientRules, versionsBack };
  const beganUs = Math.max(world.now, warmUpBeganUs + msToMicros(scenario.phases.warmUpMs));
  const share = sharesOf(experiment, beganUs);
  const foreign = await ForeignClients.of(experiment);
  const finished = () => orders.producersFinished;
  const isHealing = () => orders.administrationFinished;
  const idle = () => orders.producersIdle;
  for (let index = 1; index <= plan.workload.producers; index++) {
    const name = `p${index}`;
    const workload = producerWorkload(plan.workload, index);
    const topics = () => directory.writable;
    const role = {
      ...common,
      index,
      workload,
      topics,
      finished,
      idle,
      isHealing,
      beganUs,
      active: share(name),
    };
    const program = foreign?.producer(role) ?? producerProgram(role);
    const onExit = foreign === null ? undefined : onForeignExit(experiment, name);
    faultContext.supervisor.run(world.addMachine(name), program, onExit);
  }
  for (let index = 1; index <= plan.workload.consumers; index++) {
    const name = `c${index}`;
    const own = share(name);
    const active = own === null ? null : { ...own, directory };
    const { topics } = scenario;
    const isolation = isolationOf(plan.workload);
    const { fetch } = plan.workload;
    const rack = rackOf(scenario, index);
    const program = consumerProgram({ ...common, index, rack, isolation, fetch, topics, active });
    faultContext.supervisor.run(world.addMachine(name), program);
  }
  startMembers(experiment, share, foreign, isHealing);
  const administration = share(administratorName);
  if (administration !== null) startOperator(experiment, administration, orders);
}

/** Consumers are dealt to racks in turn, as brokers are; null where there are none. */
const rackOf = ({ cluster: { racks } }: ClusterScenario, consumer: number): string | null =>
  racks[(consumer - 1) % racks.length] ?? null;

/** Members of groups are numbered behind the consumers that read everything. */
function startMembers(
  experiment: ClusterSetting,
  share: (name: string) => ActivityShare | null,
  foreign: ForeignClients | null,
  isHealing: () => boolean,
): void {
  const { cluster, plan, scenario, history, world, faultContext, clientRules } = experiment;
  const { bootstrap } = cluster;
  const results = resultTopics(plan.workload);
  for (const [index, member] of membersOf(plan.workload).entries()) {
    const consumer = plan.workload.consumers + index + 1;
    const program =
      foreign?.member(member, consumer) ??
      groupMemberProgram({
        member,
        consumer,
        producer: plan.workload.producers + index + 1,
        rack: rackOf(scenario, consumer),
        isolation: isolationOf(plan.workload),
        topics: scenario.topics.map(({ name }) => name).filter((name) => !results.has(name)),
        bootstrap,
        rules: clientRules,
        versionsBack: Math.min(plan.workload.versionsBack, mostBackWithIds),
        history,
        now: () => world.now,
        isHealing,
        active: share(member.machine),
      });
    const machine = world.addMachine(member.machine);
    const producer = plan.workload.producers + index + 1;
    machine.onEnd = () => {
      history.groups.abandon(member.machine, world.now);
      if (member.group.results === undefined) return;
      history.abandonPending(producer, world.now);
      history.transactions.abandon(member.machine, world.now);
    };
    const onExit = foreign === null ? undefined : onForeignExit(experiment, member.machine);
    faultContext.supervisor.run(machine, program, onExit);
  }
}

/** Members leave their groups, and do not come back. */
export async function closeMembers(experiment: ClusterSetting): Promise<void> {
  const { plan, world, faultContext } = experiment;
  const members = [...membersOf(plan.workload), ...shareMembersOf(plan.workload)];
  const machines = members.map((member) => world.machine(member.machine));
  for (const machine of machines) {
    faultContext.supervisor.hold(machine);
    machine.stop();
  }
  const areUp = (): boolean => machines.some(({ state }) => state === 'running');
  if (areUp()) await experiment.runWhile(areUp, world.now + closeWithinUs);
}

function startOperator(experiment: ClusterSetting, share: ActivityShare, orders: Orders): void {
  const { cluster, history, world, directory, faultContext, plan } = experiment;
  const program = operatorProgram({
    versionsBack: plan.workload.versionsBack,
    ...share,
    name: administratorName,
    bootstrap: cluster.bootstrap,
    brokers: () => brokersOf(experiment),
    controls: brokerControls(experiment),
    controllers: cluster.nodes
      .filter(({ config }) => config.roles.controller)
      .map(({ machine: host, config }) => ({
        id: config.nodeId,
        address: { host, port: config.controllerPort },
      })),
    history,
    directory,
    now: () => world.now,
    finished: () => orders.administrationFinished,
  });
  faultContext.supervisor.run(world.addMachine(administratorName), program);
}

/** What each client, by its machine's name, does of the plan; null where that has none. */
function sharesOf(
  experiment: ClusterSetting,
  beganUs: Micros,
): (name: string) => ActivityShare | null {
  const activities = [...(experiment.plan.activities ?? [])].sort((a, b) => a.atMs - b.atMs);
  return (name) =>
    activities.length === 0
      ? null
      : { beganUs, activities: activities.filter(({ by }) => by === name) };
}

/** Those that belong to the cluster now. */
export function brokersOf({ cluster, membership }: ClusterSetting) {
  return cluster.nodes.flatMap(({ config: { nodeId: id, roles, advertisedHost, brokerPort } }) =>
    roles.broker && membership.has(id)
      ? [{ id, address: { host: advertisedHost, port: brokerPort } }]
      : [],
  );
}
