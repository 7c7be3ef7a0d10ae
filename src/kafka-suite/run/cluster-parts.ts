/** Builds the cluster of a trial, and connects its nodes to the event channel. */

import { faultControls } from '../../harness/faults/context.ts';
import type { TrialContext } from '../../harness/system.ts';
import { RpcTap } from '../../kafka/rpc/tap.ts';
import { FaultPoints } from '../../services/explore/fault-points.ts';
import { isBrokerChange } from '../activities/registry.ts';
import { TopicDirectory } from '../activities/topic-directory.ts';
import { planCluster } from '../config/cluster.ts';
import { resultTopics } from '../config/group.ts';
import { guaranteesOf } from '../config/guarantees-of.ts';
import type { Plan } from '../config/plan.ts';
import type { Scenario } from '../config/scenario.ts';
import { nodeSettings } from '../config/settings.ts';
import { ContentFaults } from '../faults/content/active.ts';
import { findsDamage } from '../faults/damage.ts';
import { History } from '../history/history.ts';
import { ClusterModel } from '../model/cluster-model.ts';
import { ClusterView } from '../model/cluster-view.ts';
import type { KafkaEvents } from '../model/events.ts';
import { observationsTo } from '../model/events.ts';
import type { NodeFacts } from '../model/groups/served/served-groups.ts';
import { Impairments } from '../model/impairments.ts';
import { Incarnations } from '../model/incarnations.ts';
import { Membership } from '../model/membership.ts';
import type { Seen } from '../model/seen.ts';
import { SimStorage } from '../model/stored/storage.ts';
import { Wholeness } from '../model/wholeness.ts';
import type { ClusterParts, KafkaOptions } from './experiment.ts';
import type { NodesWatch } from './nodes.ts';
import { Nodes } from './nodes.ts';

export function clusterParts(
  trial: TrialContext<Scenario, Plan>,
  options: KafkaOptions,
): ClusterParts {
  const { scenario, plan, world } = trial;
  const events = trial.channel<KafkaEvents>();
  const tap = new RpcTap();
  world.tap = tap;
  const { rules, clientRules = {} } = options.coverage?.rules(options) ?? options;
  const cluster = planCluster(scenario);
  const { roster } = cluster;
  const controls = faultControls(world);
  let observations = 0;
  const watch: NodesWatch = {
    observe(observation, boot) {
      // A node survives a bug that a request brings to light; a trial does not.
      if (observation.kind === 'request-failed') world.fail(observation.error);
      const seen: Seen = { id: observations++, atUs: world.now, boot, observation };
      events.emit(observation.kind, seen as never);
    },
    started: (node, former) => events.emit('node started', { node, former, atUs: world.now }),
    stopping: (node) => events.emit('node stopping', { node, atUs: world.now }),
  };
  const nodes = new Nodes(cluster, scenario, controls.supervisor, watch, rules);
  const view = new ClusterView();
  const watched = cluster.nodes.map(({ machine, config: { nodeId, roles } }) => {
    return { machine, nodeId, isBroker: roles.broker };
  });
  const healsDamage = findsDamage(scenario.cluster.settings);
  const changes = (plan.activities ?? []).filter(isBrokerChange).sort((a, b) => a.atMs - b.atMs);
  const membership = new Membership(cluster.spares, changes);
  const health = new Wholeness(world, view, controls.supervisor, watched, healsDamage, membership);
  const observe = ({ observation }: Seen): void => {
    view.observe(observation);
    health.observe(observation);
  };
  events.subscribe(observationsTo({ observe }));
  const { topicDefaults } = nodeSettings(scenario.cluster.settings);
  const incarnations = new Incarnations();
  const storage = new SimStorage((node) => world.machine(roster.machineOf(node)).disk);
  const facts: NodeFacts = {
    localUs: (node, atUs) => world.machine(roster.machineOf(node)).clock.monotonicAt(atUs),
    settingsOf: (node) => nodes.settingsOf(roster.machineOf(node)),
  };
  return {
    ...{ cluster, nodes, membership, view, incarnations, tap, clientRules },
    history: new History(incarnations),
    directory: new TopicDirectory(scenario.topics, resultTopics(plan.workload)),
    guarantees: {
      ...guaranteesOf(scenario, plan),
      // Eligible leader replicas need it in the metadata log (KIP-966).
      ...(options.apache && {
        initialDefaults: { 'min.insync.replicas': String(topicDefaults.minInsyncReplicas) },
      }),
    },
    model: new ClusterModel(events, incarnations, storage, facts, topicDefaults, !options.apache),
    impairments: new Impairments(trial, roster),
    arena: {
      ...{ ...controls, view, health, topology: roster, roster, wholeness: health },
      content: new ContentFaults(),
      requests: nodes.requests,
      commitLosses: new Set(),
      commitDelays: new Set(),
      faultPoints: new FaultPoints(world, trial.times),
      credentials: nodes.credentials,
      reconfigure: (machine, settings) => nodes.reconfigure(machine, settings),
      onDiskReplaced: (machine) => events.emit('disk replaced', cluster.nodeOf(machine)),
    },
  };
}
