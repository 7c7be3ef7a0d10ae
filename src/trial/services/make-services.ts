/** Connects the observer and the checks of services to the parts of one trial. */

import type { Micros } from '../../base/ids.ts';
import { memoize } from '../../base/memoize.ts';
import { msToMicros } from '../../base/time.ts';
import type { BaseReport } from '../../harness/check/check.ts';
import type { Address } from '../../host/network.ts';
import { serviceReceivesRecords } from '../../kafka-services/checks/properties.ts';
import type { KafkaContext } from '../../kafka-services/context.ts';
import { loadMachine } from '../../kafka-services/load/load.ts';
import { kafkaMessaging } from '../../kafka-services/messaging.ts';
import { Observer } from '../../kafka-services/observe/observer.ts';
import { endsOfExpected } from '../../kafka-services/results/declare.ts';
import { KafkaServices } from '../../kafka-services/services.ts';
import type { Proof } from '../../kafka-suite/checks/contract.ts';
import { whyCommittedMayBeLost } from '../../kafka-suite/checks/given-up.ts';
import { property } from '../../kafka-suite/checks/property.ts';
import { nodeSettings } from '../../kafka-suite/config/settings.ts';
import {
  dependenciesOf,
  instancesOf,
  ownMachinesOf,
  servicesIn,
} from '../../services/context/machines.ts';
import { Findings } from '../../services/findings/findings.ts';
import { waitsForEffect } from '../../services/machines/fault-points.ts';
import type { Disturbance } from '../../services/observed/disturbance.ts';
import { Router } from '../../services/observed/router.ts';
import { queriesOf } from '../../services/observed/watched-query.ts';
import type { Setting } from '../run/experiment.ts';
import { clusterKey, routesOf } from '../scenario/addresses.ts';
import { hasServices } from '../scenario/service-fields.ts';

export function observerOf(experiment: Setting): Observer {
  const { world, history, model, view, cluster, scenario, guarantees } = experiment;
  const settings = nodeSettings(scenario.cluster.settings);
  const { numPartitions, autoCreateTopicsEnable, groupConsumerSessionTimeoutMs } = settings;
  const own = [...instancesOf(scenario).values()].flat();
  return new Observer({
    ...{ world, history, view, guarantees, numPartitions, autoCreateTopicsEnable },
    groupConsumerSessionTimeoutMs,
    shareSettings: settings,
    logs: model.logs,
    nodes: new Map(cluster.nodes.map(({ machine, config }) => [machine, config.nodeId])),
    workload: cluster.topology.clients.filter((name) => !own.includes(name)),
    own: scenario.load.length > 0 ? [...own, loadMachine] : own,
    keepsRecords: hasServices(scenario),
  });
}

/** Null for a scenario without `machines`, `load` or `expect`. */
export function servicesOf(
  experiment: Setting,
  observer: Observer,
  sourceRoot: string | null,
): KafkaServices | null {
  const { scenario, history, model, report, world } = experiment;
  if (!hasServices(scenario)) return null;
  const { load, expect: flows, mayBreak } = scenario;
  const machines = servicesIn(scenario);
  const { processes, topics } = observer;
  const logsAfter = memoize(() => memoize((partition) => topics.read(partition), Infinity), 1);
  const reportOfService: BaseReport = (violated, { scope = null, evidence, ...finding }) =>
    report(property(violated), { ...finding, partition: scope, evidence: evidence as Proof });
  const context: KafkaContext = {
    machines,
    declared: dependenciesOf(scenario),
    history,
    observer,
    processes,
    effects: observer.effects,
    sourceRoot,
    loads: load,
    router: routerOf(experiment),
    isolated: experiment.isolated,
    get messaging() {
      return messaging;
    },
    logs: () => logsAfter(`${world.events}`),
    whyMayBeLost: (partition: string) =>
      whyCommittedMayBeLost(partition, world.now, experiment.guarantees, model),
    isCreatedByService: (topic: string) =>
      experiment.scenario.topics.some((one) => one.name === topic && one.createdByService),
    isCompacted: (topic: string) => experiment.guarantees.topics.get(topic)?.isCompacted,
    findings: new Findings(reportOfService, machines, mayBreak, () => world.now),
    reports: [],
    queries: queriesOf(flows.flatMap(endsOfExpected)),
    spoiled: [],
    dependencies: new Map(),
    now: () => world.now,
    disturbances: (fromUs: Micros, toUs: Micros) =>
      disturbancesOf(experiment).filter((one) => one.fromUs <= toUs && one.toUs >= fromUs),
    committedOffset: (group: string, partition: string) =>
      model.groups.find(group)?.offsets.get(partition)?.observation.offset ?? -1,
  };
  const messaging = kafkaMessaging(
    context,
    experiment.cluster.topology.brokers,
    nodeSettings(scenario.cluster.settings),
  );
  return new KafkaServices(context, flows, expectedToBreak(scenario));
}

/** What a scenario lets break, if a skipped record may be how it breaks. */
function expectedToBreak({ breaks, mayBreak, checks }: Setting['scenario']): string | undefined {
  if (breaks !== undefined) return breaks === serviceReceivesRecords.name ? undefined : breaks;
  return mayBreak.find((name) => checks.properties.some((own) => own.name === name));
}

function routerOf({ scenario, world, cluster }: Setting): Router {
  const isListening = ({ host, port }: Address): boolean =>
    world.network.node(host)?.listeners.has(port) === true;
  const router = new Router(ownMachinesOf(scenario), isListening);
  for (const { key, address, target } of routesOf(scenario))
    router.add(address, key === clusterKey ? cluster.bootstrap : [target]);
  return router;
}

/** Only what has had an effect by now. A fault on a built-in client disturbs no service. */
function disturbancesOf(experiment: Setting): Disturbance[] {
  const { plan, impairments, cluster, history, times, world } = experiment;
  const { healingUs, calmUs } = times;
  const { nodes, own } = cluster.topology;
  const relevant = new Set([...nodes, ...[...own.values()].flat()]);
  const all = impairments.periods().flatMap((period): Disturbance[] => {
    const { kind, affected, fromUs, toUs } = period;
    const machines = period.machines.filter((name) => relevant.has(name));
    if (affected.length === 0 || waitsForEffect({ kind }) || machines.length === 0) return [];
    return [{ kind, machines, fromUs, toUs }];
  });
  for (const { kind, by, change, invokedUs, completedUs } of history.operations.all) {
    const toUs = completedUs < 0 ? world.now : completedUs;
    if (change !== null) all.push({ kind, machines: [by], fromUs: invokedUs, toUs });
  }
  // A late start is in effect before chaos injects it.
  for (const machine of [...own.values()].flat()) {
    for (const { kind, atMs, durationMs } of experiment.plannedFor(machine, 'late-start')) {
      const toUs = times.chaosUs < 0 ? world.now : times.chaosUs + msToMicros(atMs + durationMs);
      all.push({ kind, machines: [machine], fromUs: 0, toUs });
    }
  }
  all.push(...experiment.faultContext.faultPoints.disturbances);
  if (plan.limp !== undefined && healingUs <= world.now) {
    const toUs = Math.min(calmUs, world.now);
    all.push({ kind: 'limp', machines: plan.limp, fromUs: healingUs, toUs });
  }
  return all.sort((a, b) => a.fromUs - b.fromUs);
}
