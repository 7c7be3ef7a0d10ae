/**
 * Adjusts a generated fault so that it can apply to the generated configuration: its target exists,
 * its trigger can fire, and it lasts long enough to meet some traffic. What only the running trial
 * can know is left to `waitMs`. Fitting uses no randomness.
 */
import type { Scenario } from '../../config/scenario.ts';
import { unsupportedTarget } from '../../faults/placement.ts';
import { type Fault, kindOf } from '../../faults/registry.ts';
import { candidatesOf } from '../../faults/targets/registry.ts';
import type { Cast } from '../../faults/targets/target.ts';

type Rule = (fault: Fault, scenario: Scenario, cast: Cast) => Fault;

const waitMs = 10_000;
/** Commits, rebalances and elections can be far apart. */
export const requestWaitMs = 30_000;
/** Clients back off and followers long-poll, so a shorter fault often meets no traffic. */
const shortestWindowMs = 1_100;
/** A machine's other connections are mostly idle. */
const busyConnections = 4;

/** A partition with one replica has no followers. */
const withExistingRole: Rule = (fault, { topics }) => {
  const [, partition, topic] =
    /^(?:a follower|a laggard|the next leader) of ((.+)-\d+)$/.exec(fault.target) ?? [];
  const isAlone = topics.find(({ name }) => name === topic)?.replicationFactor === 1;
  return isAlone ? { ...fault, target: `leader of ${partition}` } : fault;
};

/** A dedicated controller has no records, spare directories or clients. */
const withSupportedTarget: Rule = (fault, { faults }, { roster, partitions }) => {
  const isSupported = unsupportedTarget(kindOf(fault, faults.kinds), fault, roster) === null;
  if (isSupported || faults.random?.targets !== undefined) return fault;
  return { ...fault, target: `leader of ${partitions[0]}` };
};

/** A partition needs peers that the target talks to. */
const withPeers: Rule = (fault, { topics }, { roster }) => {
  if (!('from' in fault)) return fault;
  const machines = candidatesOf(fault.target, roster);
  const hasClients = machines.every((machine) => roster.brokers.includes(machine));
  const isReplicated = topics.some(({ replicationFactor }) => replicationFactor > 1);
  const hasPeers = {
    clients: hasClients,
    brokers: !hasClients || isReplicated,
    nodes: !hasClients || roster.nodes.length > 1,
    everybody: true,
  };
  return hasPeers[fault.from] ? fault : { ...fault, from: 'everybody' };
};

const withBusyConnection: Rule = (fault) =>
  fault.kind === 'slow-connection'
    ? { ...fault, nth: 1 + ((fault.nth - 1) % busyConnections) }
    : fault;

/** Kinds that stop a process or act on a request take effect at once, however short they are. */
const withWindow: Rule = (fault, { faults, phases }) => {
  const { harm } = kindOf(fault, faults.kinds);
  const isInstant = fault.kind === 'pause' || hasApi(fault);
  const needsTraffic = harm === 'nothing' ? !isInstant : fault.kind === 'full-disk';
  if (!needsTraffic) return fault;
  const leastMs = Math.min(shortestWindowMs, phases.chaosMs - fault.atMs);
  return { ...fault, durationMs: Math.max(fault.durationMs, leastMs) };
};

const withWait: Rule = (fault) => ({
  ...fault,
  waitMs: hasApi(fault) && fault.when === undefined ? requestWaitMs : waitMs,
});

export const hasApi = (fault: Fault): fault is Fault & { api: string } =>
  'api' in fault && fault.api !== undefined;

const rules = [
  withWait,
  withExistingRole,
  withSupportedTarget,
  withPeers,
  withBusyConnection,
  withWindow,
];

export const fitFault: Rule = (fault, scenario, cast) =>
  rules.reduce<Fault>((fitted, rule) => rule(fitted, scenario, cast), fault);
