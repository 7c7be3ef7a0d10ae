/** Gives the checks what they need from one trial. */

import type { Micros, NodeId } from '../../base/ids.ts';
import { msToMicros } from '../../base/time.ts';
import type { Check } from '../../harness/check/check.ts';
import type { Machine } from '../../sim/machine.ts';
import { caseOf, createChecks } from '../checks/all.ts';
import type { CheckContext, Ending, NodeProbe } from '../checks/definition.ts';
import type { Calm } from '../checks/liveness/calm.ts';
import { whyUnhealthy } from '../checks/liveness/recovery.ts';
import * as ofServices from '../checks/services/properties.ts';
import { hasCluster } from '../config/no-cluster.ts';
import type { Plan } from '../config/plan.ts';
import type { Scenario } from '../config/scenario.ts';
import { testsBrokers } from '../config/service-fields.ts';
import { nodeSettings } from '../config/settings.ts';
import { longestHoldAt } from '../generate/points.ts';
import type { KafkaEvents } from '../model/events.ts';
import type { MomentOf } from '../model/node-time.ts';
import type { KafkaOptions, Setting } from './experiment.ts';
import type { FaultReport } from './result.ts';

/** The checks only watch, so a replay that adds them has the same digest. */
export function checksBrokers(scenario: Scenario, options: KafkaOptions): boolean {
  // Without brokers, a replay has no checks to add.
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

export function checksOf(trial: Setting, calm: Calm, checksBrokers: boolean): Check<KafkaEvents>[] {
  const { scenario, plan, cluster, nodes, model, history, guarantees, report, world } = trial;
  const settings = nodeSettings(scenario.cluster.settings);
  let ending: Ending | undefined;
  const context: CheckContext = {
    ...{ report, guarantees, logs: model.logs, lives: model.lives, voters: cluster.voters },
    ...{ settings: model.settings, elections: model.elections, momentOf: momentsOf(trial) },
    ...{ groups: model.groups, served: model.served, throttles: model.throttles },
    hasOwnClients: plan.workload.client === undefined,
    deletableBelow: (partition) => history.operations.deletableBelow(partition),
    timeouts: {
      quorumFetchMs: settings.controllerQuorumFetchTimeoutMs,
      replicaLagMs: (node) => nodes.settingsOf(cluster.roster.machineOf(node)).replicaLagTimeMaxMs,
      brokerSessionMs: (node) =>
        nodes.settingsOf(cluster.roster.machineOf(node)).brokerSessionTimeoutMs,
      heldAtPointMs: (point) =>
        world.points.held.has(point) ? longestHoldAt(point, plan.points) : 0,
    },
    nodes: probeOf(trial),
    ending: () => (ending ??= endingOf(trial)),
  };
  return createChecks(context, scenario.judge, calm.checks(), checksBrokers);
}

function momentsOf({ world, cluster }: Setting): MomentOf {
  const machines: Machine[] = [];
  return (node, atUs) => {
    machines[node] ??= world.machine(cluster.roster.machineOf(node));
    const { monotonicUs, heldUs, clock } = machines[node];
    return { atUs, clockUs: monotonicUs, heldUs, slowestRate: clock.slowestRate };
  };
}

function probeOf(trial: Setting): NodeProbe {
  const { world, nodes, cluster } = trial;
  const nameOf = (node: NodeId): string => cluster.roster.machineOf(node);
  return {
    wallMs(node) {
      const { clock, localNow } = world.machine(nameOf(node));
      return { min: clock.wallAt(world.now), max: clock.wallAt(localNow) };
    },
    settings: (node) => nodes.settingsOf(nameOf(node)),
    wasStruck: (node, fromUs, toUs) =>
      strikes(trial.plan, trial.faultReports())(nameOf(node), fromUs, toUs),
  };
}

function endingOf(trial: Setting): Ending {
  const { world, nodes, model, history, guarantees, plan } = trial;
  const faults = trial.faultReports();
  const live = nodes.live(world);
  const { logs, copies } = model;
  const endUs = world.now;
  return {
    given: caseOf(model, { history, guarantees, endUs, wasStruck: strikes(plan, faults) }),
    atRest: { logs, copies, live, endUs, isSettled: whyUnhealthy(trial) === null },
    isLive: (node) => live.some(({ config }) => config.nodeId === node),
    struckUntil: struckUntil(trial, faults),
  };
}

/** Whether a fault struck a machine at some time between. */
function strikes(plan: Plan, faults: readonly FaultReport[]) {
  return (name: string, fromUs: Micros, toUs: Micros, kinds?: readonly string[]): boolean =>
    faults.some(({ at, id, kind, struck }) => {
      if (kinds?.includes(kind) === false) return false;
      const beganUs = msToMicros(at);
      const endedUs = beganUs + msToMicros(plan.faults[id]!.durationMs);
      const isIt = struck.some(({ machine }) => machine === name);
      return isIt && beganUs <= toUs && endedUs >= fromUs;
    });
}

/** When the last fault ended that had an effect on a node. */
function struckUntil(
  { plan, cluster }: Setting,
  faults: readonly FaultReport[],
): Map<NodeId, Micros> {
  const until = new Map<NodeId, Micros>();
  for (const { id, at, struck } of faults) {
    const endUs = msToMicros(at + plan.faults[id]!.durationMs);
    for (const { machine, effect } of struck) {
      const node = cluster.nodes.find((one) => one.machine === machine)?.config.nodeId;
      const hadEffect = Object.values(effect).some((n) => n !== 0);
      if (node !== undefined && hadEffect) until.set(node, Math.max(until.get(node) ?? 0, endUs));
    }
  }
  return until;
}
