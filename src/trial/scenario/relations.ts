/**
 * What the fields of a scenario must be to each other, beyond the bounds that each has for itself.
 * Each problem names field, value and remedy. All of it is known before anything runs.
 */

import { TopicNames, topicNameProblem } from '../../kafka/controller/topics/topic-names.ts';
import { topicConfigsProblem } from '../../kafka/metadata/topic-configs.ts';
import type { Activity } from '../../kafka-suite/activities/registry.ts';
import { groupsOf } from '../../kafka-suite/config/group.ts';
import { placementProblems } from '../../kafka-suite/config/placement.ts';
import {
  activityProblems,
  generatedActivityProblems,
  loadOf,
} from '../../kafka-suite/config/relations/activity-relations.ts';
import { brokerChangeProblems } from '../../kafka-suite/config/relations/broker-changes.ts';
import { groupProblems } from '../../kafka-suite/config/relations/group-problems.ts';
import { shareProblems } from '../../kafka-suite/config/relations/share-problems.ts';
import { nodeSettings, type SettingsOverrides } from '../../kafka-suite/config/settings.ts';
import { mostBrokers, mostPartitions } from '../../kafka-suite/config/size.ts';
import { sometimesProblems } from '../../kafka-suite/config/sometimes.ts';
import {
  hasTransactions,
  mostBackWithResults,
  mostBackWithTransactions,
  producerWorkload,
  type Workload,
} from '../../kafka-suite/config/workload.ts';
import { securityProblems } from '../../kafka-suite/security/schema.ts';
import { machineProblems } from '../../services/context/machines.ts';
import { propertyNames } from '../checks/registry.ts';
import {
  acceptedKindNames,
  type Fault,
  ownFaultProblems,
  replaceableKindNames,
} from '../faults/registry.ts';
import { expectationOf, isRange } from './apache-versions.ts';
import { clientProblems } from './foreign-relations.ts';
import { noClusterProblems } from './needs-kafka.ts';
import { hasCluster } from './no-cluster.ts';
import type { Scenario } from './scenario.ts';
import { serviceProblems } from './service-fields.ts';

/** The history and its checks live in memory, at some hundred bytes a record. */
const mostRecords = 2_000_000;
/** So do the simulated disks. */
const mostBytes = 2_147_483_648;
/** What a record costs beside its value, mostly as a batch of its own. */
const recordOverheadBytes = 100;
/** As many as a plan may hold, less those of a script. */
const mostGeneratedFaults = 9_000;
/** Faults come in storms: the most that are generated where one is due. */
const mostAtOnce = 6;

/** `faults`: those of a plan, where one is given. */
export function relationProblems(
  scenario: Scenario,
  faults: readonly Fault[] = scenario.faults.script,
  activities: readonly Activity[] = scenario.activities.script,
): string[] {
  const refused = hasCluster(scenario) ? [] : [...noClusterProblems(scenario, faults)];
  if (refused.length > 0) return refused;
  return [
    ...spareProblems(scenario),
    ...topicProblems(scenario),
    ...settingProblems(scenario.cluster.settings, 'cluster.settings'),
    ...faults.flatMap((fault, index) => reconfigureProblems(fault, index, scenario)),
    ...ownKindProblems(scenario, faults),
    ...workloadsProblems(scenario.workload),
    ...clientProblems(scenario),
    ...machineProblems(scenario),
    ...serviceProblems(scenario),
    ...securityProblems(scenario),
    ...checkProblems(scenario),
    ...placementProblems(scenario),
    ...groupProblems(
      scenario.workload,
      topicNames(scenario),
      settingsOf(scenario),
      scenario.cluster.brokers,
    ),
    ...shareProblems(scenario, topicNames(scenario)),
    ...transactionProblems(scenario),
    ...loadProblems(scenario, faults, activities),
    ...activityProblems(scenario, activities),
    ...brokerChangeProblems(scenario, activities),
    ...generatedActivityProblems(scenario),
    ...faultProblems(scenario),
    ...sometimesProblems(scenario.sometimes),
  ];
}

const topicNames = ({ topics }: Scenario): ReadonlySet<string> =>
  new Set(topics.map(({ name }) => name));

const settingsOf = ({ cluster }: Scenario) => nodeSettings(cluster.settings);

function workloadsProblems(workload: Workload): string[] {
  const own = (workload.each ?? []).flatMap((_, index) =>
    workloadProblems(producerWorkload(workload, index + 1), `workload.each.${index}`),
  );
  const problems = [...workloadProblems(workload, 'workload'), ...own];
  const count = workload.each?.length ?? 0;
  if (count > workload.producers) {
    problems.push(
      `workload.each: ${count} entries exceed workload.producers (${workload.producers})`,
    );
  }
  for (const [index, { by }] of (workload.script ?? []).entries()) {
    if (Number(by.slice(1)) <= workload.producers) continue;
    problems.push(
      `workload.script.${index}.by: "${by}" is not a producer: workload.producers is ` +
        `${workload.producers}`,
    );
  }
  return problems;
}

/** The brokers make the topic as they are told, or not at all, and no transaction ever begins. */
function transactionProblems({ cluster, workload }: Scenario): string[] {
  if (!hasTransactions(workload)) return [];
  const settings = nodeSettings(cluster.settings);
  const { transactionStateLogReplicationFactor: factor, transactionStateLogSegmentBytes: bytes } =
    settings;
  const problems: string[] = [];
  if (factor > cluster.brokers) {
    problems.push(
      `cluster.settings.transactionStateLogReplicationFactor: ${factor} needs as many brokers, ` +
        `and cluster.brokers is ${cluster.brokers}`,
    );
  }
  if (workload.versionsBack > mostBackWithTransactions) {
    problems.push(
      `workload.versionsBack: with ${workload.versionsBack}, clients cannot find a ` +
        `transaction coordinator: use at most ${mostBackWithTransactions}`,
    );
  }
  const hasResults = groupsOf(workload).some(({ commits }) => commits === 'with-results');
  if (hasResults && workload.versionsBack > mostBackWithResults) {
    problems.push(
      `workload.versionsBack: with ${workload.versionsBack}, members cannot identify ` +
        `themselves in a transactional commit: use at most ${mostBackWithResults}`,
    );
  }
  const wrong = topicConfigsProblem(new Map([['segment.bytes', String(bytes)]]));
  if (wrong !== null) {
    problems.push(`cluster.settings.transactionStateLogSegmentBytes: ${wrong}`);
  }
  return problems;
}

/** What a producer of this workload would refuse. */
function workloadProblems(workload: Workload, field: string): string[] {
  const { acks, idempotent, lingerMs, requestTimeoutMs, deliveryTimeoutMs } = workload;
  const problems: string[] = [];
  if (workload.transactions && !(idempotent && acks === 'all')) {
    problems.push(
      `${field}.transactions: they require acks: 'all' and idempotent: true: set those, or ` +
        'transactions: false',
    );
  }
  if (idempotent && acks !== 'all') {
    problems.push(
      `${field}.acks: ${acks} requires idempotent: false; idempotent is true by default and ` +
        "needs acks: 'all'",
    );
  }
  if (deliveryTimeoutMs < lingerMs + requestTimeoutMs) {
    problems.push(
      `${field}.deliveryTimeoutMs: ${deliveryTimeoutMs} is below lingerMs + requestTimeoutMs ` +
        `(${lingerMs} + ${requestTimeoutMs}): use at least ${lingerMs + requestTimeoutMs}`,
    );
  }
  return problems;
}

/** Whether what this workload writes in a trial fits into memory. */
function loadProblems(
  { phases, topics, workload }: Scenario,
  faults: readonly { readonly atMs: number; readonly durationMs: number }[],
  activities: readonly Activity[],
): string[] {
  const { recordsPerSecond, script } = workload;
  const sizes = (workload.each ?? []).map((own) => own.recordBytes ?? 0);
  const recordBytes = Math.max(workload.recordBytes, ...sizes);
  const chaosMs = faults.reduce(
    (longest, { atMs, durationMs }) => Math.max(longest, atMs + durationMs),
    phases.chaosMs,
  );
  const seconds = (phases.warmUpMs + chaosMs + phases.healWithinMs + phases.calmMs) / 1000;
  const extra = loadOf(activities, recordBytes);
  const steady = script?.length ?? Math.ceil(recordsPerSecond * seconds);
  const records = steady + extra.records;
  const copies = Math.max(...topics.map(({ replicationFactor }) => replicationFactor));
  const usual = records * (recordBytes + recordOverheadBytes);
  const bytes = copies * (usual + extra.bytes);
  const remedy = 'use a lower rate, shorter phases and faults, or smaller records';
  const problems: string[] = [];
  if (records > mostRecords) {
    problems.push(
      `workload.recordsPerSecond: ${recordsPerSecond} gives ${records} records over all phases, ` +
        (extra.records > 0 ? 'including those of activities, ' : '') +
        `more than ${mostRecords}: ${remedy}`,
    );
  }
  if (bytes > mostBytes) {
    problems.push(
      `workload.recordBytes: ${recordBytes}, for ${records} records in ${copies} copies, ` +
        `exceeds ${mostBytes} bytes: ${remedy}`,
    );
  }
  return problems;
}

function spareProblems({ cluster: { brokers, spareBrokers = 0 } }: Scenario): string[] {
  if (brokers + spareBrokers <= mostBrokers) return [];
  const problem = `${spareBrokers} and cluster.brokers (${brokers}) exceed ${mostBrokers} together`;
  return [`cluster.spareBrokers: ${problem}: use at most ${mostBrokers - brokers}`];
}

function topicProblems({ topics, cluster }: Scenario): string[] {
  const names = topics.map(({ name }) => name);
  const problems = topics.flatMap(({ name, replicationFactor, configs }, index) => {
    const own: string[] = [];
    const field = `topics.${index}`;
    const others = new Map(names.filter((_, i) => i !== index).map((other) => [other, null]));
    const problem = topicNameProblem(name);
    if (problem !== null) own.push(`${field}.name: ${problem}`);
    if (names.indexOf(name) !== index) own.push(`${field}.name: "${name}" is defined twice`);
    const collision = new TopicNames(others).collidingWith(name);
    if (collision !== null) own.push(`${field}.name: "${name}" collides with "${collision}"`);
    if (replicationFactor > cluster.brokers) {
      own.push(
        `${field}.replicationFactor: ${replicationFactor} needs as many brokers, and ` +
          `cluster.brokers is ${cluster.brokers}`,
      );
    }
    const wrong = topicConfigsProblem(new Map(Object.entries(configs)));
    if (wrong !== null) own.push(`${field}.configs: ${wrong}`);
    return own;
  });
  const partitions = topics.reduce((sum, topic) => sum + topic.partitions, 0);
  if (partitions > mostPartitions) {
    problems.push(
      `topics: ${partitions} partitions in total exceed the maximum of ${mostPartitions}`,
    );
  }
  return problems;
}

/** The first two are Kafka's own; a broker that beats more seldom than that is fenced all along. */
function settingProblems(overrides: SettingsOverrides, field: string): string[] {
  const settings = nodeSettings(overrides);
  const { replicaFetchWaitMaxMs: wait, brokerHeartbeatIntervalMs: beat } = settings;
  const problems: string[] = [];
  const needs = (name: 'replicaLagTimeMaxMs' | 'replicaSocketTimeoutMs'): void => {
    if (settings[name] >= wait) return;
    problems.push(
      `${field}.${name}: ${settings[name]} is below replicaFetchWaitMaxMs ${wait}: ` +
        'raise it, or lower that',
    );
  };
  needs('replicaLagTimeMaxMs');
  needs('replicaSocketTimeoutMs');
  if (settings.brokerSessionTimeoutMs < 2 * beat) {
    problems.push(
      `${field}.brokerSessionTimeoutMs: ${settings.brokerSessionTimeoutMs} is below ` +
        `twice brokerHeartbeatIntervalMs ${beat}: raise it, or lower that`,
    );
  }
  return problems;
}

/** What a node has after it was reconfigured goes together too. */
function reconfigureProblems(fault: Fault, index: number, { cluster }: Scenario): string[] {
  if (fault.kind !== 'reconfigure') return [];
  const settings = { ...cluster.settings, ...fault.settings };
  return settingProblems(settings, `faults ${index} (reconfigure): settings`);
}

/** Properties that nobody knows. */
function checkProblems({ checks, breaks, breaksOnApache, mayBreak }: Scenario): string[] {
  const own = checks.properties.map(({ name }) => name);
  const known: readonly string[] = [...propertyNames, ...own];
  const twice = own.flatMap((name, index) =>
    // Released scenarios could define a property with this name.
    known.indexOf(name, name === 'service-recovers' ? propertyNames.length : 0) ===
    propertyNames.length + index
      ? []
      : [`checks.properties.${index}: "${name}" is already defined: choose another name`],
  );
  const { property, range } = expectationOf(breaksOnApache ?? '');
  const named = [
    ...(breaks === undefined ? [] : [['breaks', breaks] as const]),
    ...(breaksOnApache === undefined ? [] : [['breaksOnApache', property] as const]),
    ...mayBreak.map((name, index) => [`mayBreak.${index}`, name] as const),
  ];
  const unknown = named.flatMap(([field, name]) =>
    known.includes(name) ? [] : [`${field}: "${name}" is not one of ${known.join(', ')}`],
  );
  if (!isRange(range))
    unknown.push('breaksOnApache: write its versions as in >=4.0 <4.0.2 || >=4.1 <4.1.1');
  return [...twice, ...unknown];
}

/** Kinds of fault that nobody knows, and what those of the scenario's own say of their fields. */
function ownKindProblems({ faults }: Scenario, planned: readonly Fault[]): string[] {
  const { kinds, random } = faults;
  const known = [...acceptedKindNames, ...kinds.map(({ name }) => name)] as readonly string[];
  const twice = kinds.flatMap(({ name }, index) =>
    known.indexOf(name, replaceableKindNames.includes(name) ? acceptedKindNames.length : 0) ===
    acceptedKindNames.length + index
      ? []
      : [`faults.kinds.${index}: "${name}" is already defined: choose another name`],
  );
  const unknown = (random?.kinds ?? []).flatMap((name, index) =>
    known.includes(name)
      ? []
      : [`faults.random.kinds.${index}: "${name}" is not one of ${known.join(', ')}`],
  );
  const wrong = planned.flatMap((fault, index) =>
    ownFaultProblems(fault, kinds).map((problem) => `faults ${index} (${fault.kind}): ${problem}`),
  );
  return [...twice, ...unknown, ...wrong];
}

function faultProblems({ faults, phases }: Scenario): string[] {
  const leastEveryMs = Math.ceil((4 * phases.chaosMs) / mostGeneratedFaults);
  if ((faults.service?.everyMs ?? leastEveryMs) < leastEveryMs)
    return [`faults.service.everyMs: it would make too many faults: give at least ${leastEveryMs}`];
  if (faults.random === undefined) return [];
  const { durationMs, everyMs } = faults.random;
  const [shortest, longest] = durationMs;
  const problems: string[] = [];
  if (shortest > longest) {
    problems.push(
      `faults.random.durationMs: [${shortest}, ${longest}] is reversed: put the shorter one first`,
    );
  }
  // Two faults are at least half of `everyMs` apart.
  const bound = Math.ceil((2 * mostAtOnce * phases.chaosMs) / mostGeneratedFaults);
  if (everyMs < bound) {
    problems.push(
      `faults.random.everyMs: ${everyMs} may generate more than ${mostGeneratedFaults} faults in ` +
        `chaosMs ${phases.chaosMs}: use at least ${bound}`,
    );
  }
  return problems;
}
