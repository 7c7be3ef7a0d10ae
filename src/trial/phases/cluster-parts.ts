/** Builds the cluster of a trial, and connects its nodes to the event channel. */

import type { NodeId } from '../../base/ids.ts';
import { faultControls } from '../../harness/faults/context.ts';
import type { TrialContext } from '../../harness/system.ts';
import { RpcTap } from '../../kafka/rpc/tap.ts';
import { ContentFaults } from '../../kafka-services/faults/context.ts';
import { TrialHistory } from '../../kafka-services/history.ts';
import { isBrokerChange } from '../../kafka-suite/activities/registry.ts';
import { TopicDirectory } from '../../kafka-suite/activities/topic-directory.ts';
import { resultTopics } from '../../kafka-suite/config/group.ts';
import { guaranteesOf } from '../../kafka-suite/config/guarantees-of.ts';
import { nodeSettings } from '../../kafka-suite/config/settings.ts';
import { findsDamage } from '../../kafka-suite/faults/damage.ts';
import { ClusterModel } from '../../kafka-suite/model/cluster-model.ts';
import { ClusterView } from '../../kafka-suite/model/cluster-view.ts';
import type { KafkaEvents } from '../../kafka-suite/model/events.ts';
import { observationsTo } from '../../kafka-suite/model/events.ts';
import type { NodeFacts } from '../../kafka-suite/model/groups/served/served-groups.ts';
import { ClusterHealth } from '../../kafka-suite/model/health.ts';
import { Impairments } from '../../kafka-suite/model/impairments.ts';
import { Incarnations } from '../../kafka-suite/model/incarnations.ts';
import { Membership } from '../../kafka-suite/model/membership.ts';
import type { ClusterEvent } from '../../kafka-suite/model/seen.ts';
import { SimStorage } from '../../kafka-suite/model/stored/storage.ts';
import type { NodesWatch } from '../../kafka-suite/run/nodes.ts';
import { Nodes } from '../../kafka-suite/run/nodes.ts';
import { abilitiesOf } from '../../services/commands/abilities.ts';
import { FaultPoints } from '../../services/faults/engine/fault-points.ts';
import { Warnings } from '../../services/findings/warnings.ts';
import type { SimDisk } from '../../sim/disk.ts';
import { topicFor } from '../apache/node-command.ts';
import { RealStorage } from '../apache/segment-files.ts';
import { kindOf } from '../faults/registry.ts';
import type { KafkaOptions, Setting } from '../run/experiment.ts';
import { clusterOf, credentialsOf } from '../scenario/machines.ts';
import type { Plan } from '../scenario/plan.ts';
import type { Scenario } from '../scenario/scenario.ts';

type ClusterParts = Omit<Setting, keyof TrialContext | 'events' | 'plannedFor'>;

export function clusterParts(
  trial: TrialContext<Scenario, Plan>,
  options: KafkaOptions,
): ClusterParts {
  const { scenario, plan, world } = trial;
  const events = trial.channel<KafkaEvents>();
  const tap = new RpcTap();
  world.tap = tap;
  const { rules, clientRules = {} } = options.coverage?.rules(options) ?? options;
  const cluster = clusterOf(scenario);
  const { topology } = cluster;
  const controls = faultControls(world);
  let observations = 0;
  const watch: NodesWatch = {
    observe(observation, boot) {
      // A node survives an exception in a request handler, but the trial must report it.
      if (observation.kind === 'request-failed') world.fail(observation.error);
      const seen: ClusterEvent = { id: observations++, atUs: world.now, boot, observation };
      events.emit(observation.kind, seen as never);
    },
    started: (node, former) => events.emit('node started', { node, former, atUs: world.now }),
    stopping: (node) => events.emit('node stopping', { node, atUs: world.now }),
  };
  const rejections = new Warnings();
  const credentials = credentialsOf(scenario, rejections);
  const nodes = new Nodes(cluster, scenario, credentials, controls.supervisor, watch, rules);
  const view = new ClusterView();
  const watched = cluster.nodes.map(({ machine, config: { nodeId, roles } }) => {
    return { machine, nodeId, isBroker: roles.broker };
  });
  const healsDamage = findsDamage(scenario.cluster.settings);
  const changes = (plan.activities ?? []).filter(isBrokerChange).sort((a, b) => a.atMs - b.atMs);
  const membership = new Membership(cluster.spares, changes);
  const health = new ClusterHealth(
    world,
    view,
    controls.supervisor,
    watched,
    healsDamage,
    membership,
  );
  const observe = ({ observation }: ClusterEvent): void => {
    view.observe(observation);
    health.observe(observation);
  };
  events.subscribe(observationsTo({ observe }));
  const { topicDefaults } = nodeSettings(scenario.cluster.settings);
  const incarnations = new Incarnations();
  const history = new TrialHistory(incarnations);
  if (scenario.startDate !== undefined) history.startMs = trial.world.network.kernel.wallStartMs;
  const diskOf = (node: NodeId): SimDisk => world.machine(topology.machineOf(node)).disk;
  const storage = options.apache
    ? new RealStorage(options.apache.files, diskOf)
    : new SimStorage(diskOf);
  const facts: NodeFacts = {
    localUs: (node, atUs) => world.machine(topology.machineOf(node)).clock.monotonicAt(atUs),
    settingsOf: (node) => nodes.settingsOf(topology.machineOf(node)),
  };
  const guarantees = guaranteesOf(scenario, plan);
  return {
    ...{ cluster, nodes, membership, view, incarnations, tap, clientRules },
    rejections,
    kindOf: (fault) => kindOf(fault, scenario.faults.kinds),
    history,
    directory: new TopicDirectory(scenario.topics, resultTopics(plan.workload)),
    guarantees: {
      ...guarantees,
      ...(options.apache && {
        initial: guarantees.initial.map((one) => topicFor(one, options.apache!.version)),
        // Eligible leader replicas (KIP-966) need this default to be in the metadata log.
        initialDefaults: { 'min.insync.replicas': String(topicDefaults.minInsyncReplicas) },
      }),
    },
    model: new ClusterModel(
      events,
      incarnations,
      storage,
      facts,
      topicDefaults,
      !options.apache || abilitiesOf(options.engine).seesSystemCalls,
    ),
    impairments: new Impairments(trial, topology),
    faultContext: {
      ...controls,
      view,
      health,
      topology,
      content: new ContentFaults(),
      requests: nodes.requests,
      commitLosses: new Set(),
      commitDelays: new Set(),
      warmRestarts: new Map(),
      faultPoints: new FaultPoints(world, trial.times, options),
      credentials,
      reconfigure: (machine, settings) => nodes.reconfigure(machine, settings),
      onDiskReplaced: (machine) => events.emit('disk replaced', cluster.nodeOf(machine)),
    },
  };
}
