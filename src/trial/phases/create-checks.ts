/** Creates a trial's checks, and gives them access to its cluster, history and settings. */

import type { NodeId } from '../../base/ids.ts';
import type { Check } from '../../harness/check/check.ts';
import * as ofServices from '../../kafka-services/checks/properties.ts';
import { caseOf, createChecks } from '../../kafka-suite/checks/all.ts';
import type { OwnChecks } from '../../kafka-suite/checks/contract.ts';
import type { CheckContext, Ending, NodeProbe } from '../../kafka-suite/checks/definition.ts';
import type { Calm } from '../../kafka-suite/checks/liveness/calm.ts';
import { whyUnhealthy } from '../../kafka-suite/checks/liveness/recovery.ts';
import { nodeSettings } from '../../kafka-suite/config/settings.ts';
import type { KafkaEvents } from '../../kafka-suite/model/events.ts';
import { longestHoldAt } from '../../kafka-suite/swarm/points.ts';
import type { KafkaOptions, Setting } from '../run/experiment.ts';
import { hasCluster } from '../scenario/no-cluster.ts';
import type { Scenario } from '../scenario/scenario.ts';
import { testsBrokers } from '../scenario/service-fields.ts';

/**
 * Whether the trial runs the checks of the brokers' own behaviour. They only observe, so turning
 * them on does not change the run or its hash (digest).
 */
export function checksBrokers(scenario: Scenario, options: KafkaOptions): boolean {
  // Without a cluster, return true, so that no replay is started just to add broker checks.
  if (!hasCluster(scenario)) return true;
  const { callSites, trace, rules, until, brokerChecks = callSites === true || !!trace } = options;
  const isOfBrokers = (wanted: string | null | undefined): boolean =>
    !!wanted &&
    wanted !== 'anything' &&
    !Object.values(ofServices)
      .flat()
      .some(({ name }) => name === wanted);
  const isAskedFor = rules !== undefined || [scenario.breaks, until].some(isOfBrokers);
  return testsBrokers(scenario) || isAskedFor || brokerChecks;
}

export function checksOf(
  trial: Setting,
  calm: Calm,
  checksBrokers: boolean,
  rules?: KafkaOptions['rules'],
): Check<KafkaEvents>[] {
  const { scenario, plan, cluster, nodes, model, history, guarantees, report, world } = trial;
  const settings = nodeSettings(scenario.cluster.settings);
  let ending: Ending | undefined;
  const context: CheckContext = {
    ...{ report, guarantees, logs: model.logs, lives: model.lives, voters: cluster.voters },
    settings: model.settings,
    elections: model.elections,
    momentOf: trial.impairments.momentOf,
    ...{ groups: model.groups, served: model.served, throttles: model.throttles },
    hasOwnClients: plan.workload.client === undefined,
    soleVoterSyncs: () => rules?.raft?.soleVoterAwaitsFlush() ?? true,
    deletableBelow: (partition) => history.operations.deletableBelow(partition),
    timeouts: {
      quorumFetchMs: settings.controllerQuorumFetchTimeoutMs,
      replicaLagMs: (node) =>
        nodes.settingsOf(cluster.topology.machineOf(node)).replicaLagTimeMaxMs,
      brokerSessionMs: (node) =>
        nodes.settingsOf(cluster.topology.machineOf(node)).brokerSessionTimeoutMs,
      heldAtPointMs: (point) =>
        world.points.held.has(point) ? longestHoldAt(point, plan.points) : 0,
    },
    nodes: probeOf(trial),
    ending: () => (ending ??= endingOf(trial)),
  };
  // Custom checkers get this trial's history, which also has the observed events of services.
  const custom = scenario.checks as unknown as OwnChecks;
  return createChecks(context, custom, calm.checks(), checksBrokers);
}

function probeOf(trial: Setting): NodeProbe {
  const { world, nodes, cluster } = trial;
  const nameOf = (node: NodeId): string => cluster.topology.machineOf(node);
  return {
    wallMs(node) {
      const { clock, localNow } = world.machine(nameOf(node));
      return { min: clock.wallAt(world.now), max: clock.wallAt(localNow) };
    },
    settings: (node) => nodes.settingsOf(nameOf(node)),
    wasAffected: (node, ...span) => trial.impairments.hadFault(nameOf(node), ...span),
  };
}

function endingOf(trial: Setting): Ending {
  const { world, nodes, model, history, guarantees, cluster, impairments } = trial;
  const ids = cluster.nodes.map(({ config }) => config.nodeId);
  const live = nodes.live(world);
  const { logs, copies } = model;
  const endUs = world.now;
  return {
    given: caseOf(model, { history, guarantees, endUs, wasAffected: impairments.hadFault }),
    atRest: { logs, copies, live, endUs, isSettled: whyUnhealthy(trial) === null },
    isLive: (node) => live.some(({ config }) => config.nodeId === node),
    affectedUntil: new Map(ids.map((node) => [node, impairments.affectedUntil(node)])),
  };
}
