/**
 * Adjusts a generated fault so that it can apply to the generated configuration: its target exists,
 * its trigger can fire, and it lasts long enough to meet some traffic. What only the running trial
 * can know is left to `waitMs`. Fitting uses no randomness.
 */

import { candidatesOf } from '../../../kafka-suite/faults/targets/registry.ts';
import type { Cast } from '../../../kafka-suite/faults/targets/target.ts';
import { unsupportedTarget } from '../../faults/placement.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import type { Scenario } from '../../scenario/scenario.ts';
import { concernsNodes } from '../../scenario/survives.ts';
import { cutsLinks, shortestCutMs } from './link-cuts.ts';
import { failoverMsOf } from './waves.ts';

type Rule = (fault: Fault, scenario: Scenario, cast: Cast) => Fault;

/** Clients back off and followers long-poll, so a shorter fault often meets no traffic. */
export const shortestWindowMs = 1_100;
/** A machine's other connections are mostly idle. */
const busyConnections = 4;
/** Longer than chaos: a fault that misses its wave applies in a later one. */
export const waitMs = 120_000;
const usualWaitMs = 10_000;
const ofControllers = /^(AlterPartition|Broker.+|Vote|BeginQuorumEpoch)$/;
/** These act on the next read, write or response only, so a longer window adds no harm. */
const actsOnce = new Set(['read-error', 'failed-sync', 'misdirected-write', 'lost-response']);
const actsOnceWindowMs = 4_000;

/** Nobody has a role in a topic that an activity has deleted. */
const withLastingTopic: Rule = (fault, { activities, faults }, { partitions }) => {
  if (faults.random?.targets !== undefined) return fault;
  const deleted = activities.script.flatMap((one) =>
    one.kind === 'delete-topic' && one.atMs < fault.atMs + usualWaitMs ? [one.topic] : [],
  );
  const lasting = partitions.filter((name) => !deleted.includes(name.replace(/-\d+$/, '')));
  const redirect = (text: string): string =>
    text.replace(/\S+$/, (name) => {
      if (!partitions.includes(name) || lasting.includes(name)) return name;
      return lasting[partitions.indexOf(name) % lasting.length] ?? name;
    });
  const { target, when } = fault;
  const redirected = { ...fault, target: redirect(target) };
  return when?.of ? { ...redirected, when: { ...when, of: redirect(when.of) } } : redirected;
};

/** A plan cannot know which node receives a request that is rare, or that only leaders get. */
const withReceiver: Rule = (fault, { faults }) => {
  if (!hasApi(fault) || faults.random?.targets !== undefined) return fault;
  const isKnown = fault.target.startsWith('leader of ') && ['Produce', 'Fetch'].includes(fault.api);
  const isOfClients = fault.target === 'all brokers' && !ofControllers.test(fault.api);
  return isKnown || isOfClients ? fault : { ...fault, target: 'all nodes' };
};

/** Late in chaos there may be no time for a follower to get back in sync. */
const withFilledRole: Rule = (fault, scenario) => {
  const isLate = fault.atMs + 4 * failoverMsOf(scenario) > scenario.phases.chaosMs;
  if (!isLate || scenario.faults.random?.targets !== undefined) return fault;
  return { ...fault, target: fault.target.replace(/^the next leader of/, 'a follower of') };
};

/** A partition with one replica has no followers. */
const withExistingRole: Rule = (fault, { topics }) => {
  const [, partition, topic] =
    /^(?:a follower|a laggard|the next leader) of ((.+)-\d+)$/.exec(fault.target) ?? [];
  const isAlone = topics.find(({ name }) => name === topic)?.replicationFactor === 1;
  return isAlone ? { ...fault, target: `leader of ${partition}` } : fault;
};

/** A dedicated controller has no records, spare directories or clients. */
const withSupportedTarget: Rule = (fault, { faults }, { topology, partitions }) => {
  const isSupported = unsupportedTarget(kindOf(fault, faults.kinds), fault, topology) === null;
  if (isSupported || faults.random?.targets !== undefined) return fault;
  return { ...fault, target: `leader of ${partitions[0]}` };
};

/** A partition needs peers that the target talks to. */
const withPeers: Rule = (fault, { topics }, { topology }) => {
  if (!('from' in fault)) return fault;
  const machines = candidatesOf(fault.target, topology);
  const hasClients = machines.every((machine) => topology.brokers.includes(machine));
  const isReplicated = topics.some(({ replicationFactor }) => replicationFactor > 1);
  const hasPeers = {
    clients: hasClients,
    brokers: !hasClients || isReplicated,
    nodes: !hasClients || topology.nodes.length > 1,
    everybody: true,
  };
  return hasPeers[fault.from] ? fault : { ...fault, from: 'everybody' };
};

const withBusyConnection: Rule = (fault) =>
  fault.kind === 'slow-connection'
    ? { ...fault, nth: 1 + ((fault.nth - 1) % busyConnections) }
    : fault;

/** Kinds that stop a process or act on a request take effect at once, however short they are. */
const withWindow: Rule = (fault, scenario, cast) => {
  const { faults, phases } = scenario;
  const { harm } = kindOf(fault, faults.kinds);
  const isInstant = fault.kind === 'pause' || hasApi(fault);
  const needsTraffic =
    harm === 'nothing' ? !isInstant : ['full-disk', 'failed-directory'].includes(fault.kind);
  const cutsNodes =
    cutsLinks(fault) &&
    !fault.when &&
    concernsNodes(cast, fault.target) &&
    !('from' in fault && fault.from === 'clients');
  const trafficMs = cutsNodes ? shortestCutMs(scenario) : shortestWindowMs;
  const usualMs = needsTraffic ? trafficMs : 0;
  const windowMs = actsOnce.has(fault.kind) && !isInstant ? actsOnceWindowMs : usualMs;
  const leastMs = Math.min(windowMs, phases.chaosMs - fault.atMs);
  return { ...fault, durationMs: Math.max(fault.durationMs, leastMs) };
};

const withWait: Rule = (fault, { phases }) => {
  const leftMs = phases.chaosMs - fault.atMs;
  return { ...fault, durationMs: Math.min(fault.durationMs, leftMs), waitMs };
};

/** The trigger event and the API that a fault waits for. */
export const eventsOf = (fault: Fault): string[] => [
  ...(fault.when === undefined ? [] : [fault.when.event]),
  ...(hasApi(fault) ? [fault.api] : []),
];

const hasApi = (fault: Fault): fault is Fault & { api: string } =>
  'api' in fault && fault.api !== undefined;

const rules = [
  withWait,
  withLastingTopic,
  withFilledRole,
  withExistingRole,
  withReceiver,
  withSupportedTarget,
  withPeers,
  withBusyConnection,
  withWindow,
];

export const fitFault: Rule = (fault, scenario, cast) =>
  rules.reduce<Fault>((fitted, rule) => rule(fitted, scenario, cast), fault);
