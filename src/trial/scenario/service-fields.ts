/** How `load` and `expect` change the defaults of a scenario, and what they must agree with. */

import { databasesOf } from '../../dependencies/registry.ts';
import { groupConfigProblem } from '../../kafka/metadata/group-configs.ts';
import { recordsOfFile } from '../../kafka-services/load/file.ts';
import {
  fieldsOnlyFor,
  type Load,
  loadMachine,
  mostInputs,
  rowsEndOf,
} from '../../kafka-services/load/load.ts';
import { endsOfExpected, isFlow, isHandled } from '../../kafka-services/results/declare.ts';
import { resultProblems } from '../../kafka-services/results/schema.ts';
import { groupsOf } from '../../kafka-suite/config/group.ts';
import { nodeSettings } from '../../kafka-suite/config/settings.ts';
import { commandProblems } from '../../services/commands/problems.ts';
import { dependenciesOf, hasCommands, ownMachinesOf } from '../../services/context/machines.ts';
import { allEndsOf, type DeclaredEnd, endsOf } from '../../services/declared/ends.ts';
import { orderProblems } from '../../services/machines/order.ts';
import { addressProblems } from './addresses.ts';
import type { Scenario, ScenarioInput } from './scenario.ts';

export const hasServices = ({ machines, load, expect }: Scenario): boolean =>
  Object.keys(machines).length + load.length + expect.length > 0;

/** Whether the cluster is only the environment of services, and has no built-in client. */
export function isForServices({ load, expect, workload }: Scenario): boolean {
  const clients = workload.producers + workload.consumers + groupsOf(workload).length;
  return clients === 0 && !workload.shareGroups && load.length + expect.length > 0;
}

export const testsBrokers = (scenario: Scenario): boolean =>
  scenario.brokerChecks ?? !isForServices(scenario);

/**
 * Every replica fetch visits each partition, and Kafka's default is 50 for each internal topic. It
 * also wants three brokers for them: with fewer, no group of a service would get a coordinator.
 */
export function withSmallInternalTopics(scenario: Scenario): Scenario {
  const { cluster } = scenario;
  const { brokers } = cluster;
  const sizes = { offsetsTopicNumPartitions: 3, transactionStateLogNumPartitions: 3 };
  const replicas = {
    offsetsTopicReplicationFactor: brokers,
    transactionStateLogReplicationFactor: brokers,
    transactionStateLogMinIsr: brokers,
  };
  const settings = {
    ...(isForServices(scenario) && sizes),
    ...(hasServices(scenario) && [1, 2].includes(brokers) && replicas),
    ...cluster.settings,
  };
  return { ...scenario, cluster: { ...cluster, settings } };
}

/**
 * With `load` or `expect`, the built-in workload is off unless the scenario configures it. With
 * `load` and no `faults`, the service mix is on.
 */
export function withServiceDefaults(input: ScenarioInput): ScenarioInput {
  if (typeof input !== 'object' || input === null) return input;
  const has = (list: unknown): boolean => Array.isArray(list) && list.length > 0;
  if (!has(input.load) && !has(input.expect)) return input;
  const isAskedFor = Object.keys(input.workload ?? {}).some((field) => field !== 'isolation');
  return {
    ...input,
    ...(isAskedFor ? {} : { workload: { producers: 0, consumers: 0, ...input.workload } }),
    ...(input.faults === undefined && has(input.load) ? { faults: { service: {} } } : {}),
  };
}

export function serviceProblems(scenario: Scenario): string[] {
  const problems = [
    ...loadProblems(scenario),
    ...schemaProblems(scenario),
    ...schemaFileProblems(scenario),
    ...flowProblems(scenario),
    ...addressProblems(scenario),
    ...commandProblems(scenario),
    ...orderProblems(scenario),
    ...groupProblems(scenario),
  ];
  const { service, script } = scenario.faults;
  const deploys = service !== undefined || script.some(({ kind }) => kind === 'rolling-restart');
  for (const [name, { previousEntry }] of Object.entries(scenario.machines))
    if (previousEntry !== undefined && !deploys && scenario.plan === undefined)
      problems.push(
        `machines.${name}.previousEntry: nothing deploys the service: script a rolling-restart, or use faults.service`,
      );
  if (scenario.swarm && scenario.load.length + scenario.expect.length > 0)
    problems.push('swarm: it replaces the topics that load and expect name: remove it');
  return problems;
}

function groupProblems({ groupConfigs = {}, machines, cluster }: Scenario): string[] {
  return Object.entries(groupConfigs).flatMap(([group, configs]) => {
    const field = `groupConfigs.${group}`;
    if (Object.keys(machines).length === 0) return `${field}: it is for a service: add machines`;
    const values = new Map(Object.entries(configs));
    const problem = groupConfigProblem(values, nodeSettings(cluster.settings));
    return problem === null ? [] : `${field}: ${problem}: see \`ordeal docs settings\``;
  });
}

function topicProblem({ topics }: Scenario, field: string, topic: string): string[] {
  const names = topics.map(({ name }) => name);
  if (names.includes(topic)) return [];
  return [`${field}: "${topic}" is not one of the topics (${names.join(', ')}): add it there`];
}

function databaseProblem(
  scenario: Scenario,
  field: string,
  { kind, at: database, read, isInput }: DeclaredEnd,
): string[] {
  if (read && isInput)
    return [`${field}: { read } returns final records: use it only as an output`];
  if (read && !hasCommands(scenario))
    return [`${field}: { read } needs a machine with a command: use { sql } or { report }`];
  if (read) return [];
  if (kind === 'dependency' && !dependenciesOf(scenario).has(database!))
    return [`${field}: "${database}" is not a dependency: add it to machines`];
  if (kind === 'dependency' && databasesOf(scenario).includes(database!))
    return [`${field}: "${database}" is a database: use { sql }`];
  if (kind !== 'sql' && kind !== 'collection') return [];
  const names = databasesOf(scenario, kind);
  if (database === undefined ? names.length === 1 : names.includes(database.replace(/\/.+/, '')))
    return [];
  if (names.length === 0)
    return [
      kind === 'sql'
        ? `${field}: { sql } needs a database: add postgres() or mysql() to machines`
        : `${field}: { collection } needs a database: add mongodb() to machines`,
    ];
  return [
    `${field}: set database of { ${kind} } to one of ${names.join(', ')}, or to ${names[0]}/<name>`,
  ];
}

const loadKinds = Object.keys(fieldsOnlyFor) as (keyof typeof fieldsOnlyFor)[];

function foreignFields(entry: Load, kind: keyof typeof fieldsOnlyFor): string[] {
  return [...new Set(Object.values(fieldsOnlyFor).flat())].flatMap((name) => {
    const kinds = loadKinds.filter((one) => fieldsOnlyFor[one].some((own) => own === name));
    if (entry[name] === undefined || kinds.includes(kind)) return [];
    return `${name}: it applies to a load with ${kinds.join(' or ')}: remove it`;
  });
}

function* rowProblems(scenario: Scenario, entry: Load): Iterable<string> {
  const { kind } = rowsEndOf(entry) ?? {};
  if (kind === undefined) return;
  const [place, make, servers] =
    kind === 'sql'
      ? (['table', 'row', 'postgres() or mysql()'] as const)
      : (['collection', 'document', 'mongodb()'] as const);
  if (entry[make] === undefined) yield `${make}: add a function, such as (n) => ({ id: n })`;
  const declared = dependenciesOf(scenario);
  const names = databasesOf(scenario, kind);
  const name = entry.database?.replace(/\/.+/, '') ?? (names.length === 1 ? names[0]! : '');
  if (!names.some((one) => declared.get(one)!.rowClient))
    yield `${place}: it needs a database: add ${servers} to machines`;
  else if (!names.includes(name) || !declared.get(name)!.rowClient)
    yield `database: set it to one of ${names.join(', ')}, or to ${names[0]}/<name>`;
}

function loadProblems(scenario: Scenario): string[] {
  const { load, machines, phases } = scenario;
  const seconds = (phases.chaosMs + phases.healWithinMs + phases.calmMs) / 1000;
  let records = 0;
  const problems = load.flatMap((entry, index) => {
    const { topic, record, file, count, perSecond } = entry;
    const field = `load.${index}`;
    const [kind, ...others] = loadKinds.filter((one) => entry[one]);
    if (kind === undefined || others.length > 0)
      return [`${field}: give either topic or http, or for a database table or collection`];
    const own = [...foreignFields(entry, kind), ...rowProblems(scenario, entry)].map(
      (problem) => `${field}.${problem}`,
    );
    if (kind === 'topic') own.push(...topicProblem(scenario, `${field}.topic`, topic));
    if (kind === 'topic' && (record === undefined) === (file === undefined))
      own.push(`${field}: give either record or file`);
    if (entry.preload && (count ?? file) === undefined)
      own.push(`${field}.preload: it needs an end: add count`);
    let lines = Number.POSITIVE_INFINITY;
    try {
      if (file !== undefined) lines = recordsOfFile(file).length;
    } catch (error) {
      own.push(`${field}.file: ${(error as Error).message}`);
    }
    records += Math.min(
      entry.preload ? Infinity : Math.ceil(perSecond * seconds),
      count ?? lines,
      lines,
    );
    return own;
  });
  if (records > mostInputs) {
    const remedy = 'lower perSecond or count, or shorten phases.chaosMs';
    problems.push(`load: up to ${records} records are more than ${mostInputs}: ${remedy}`);
  }
  if (load.length > 0 && loadMachine in machines)
    problems.push(
      `machines.${loadMachine}: the machine that writes the load has that name: rename it`,
    );
  return problems;
}

function schemaProblems({ load, machines }: Scenario): string[] {
  const [first, ...others] = Object.keys(machines).filter(
    (name) => machines[name]!.dependency?.kind === 'schemaRegistry',
  );
  // A record has a schema id, but does not say which registry assigned it.
  if (first !== undefined)
    return others.map(
      (name) => `machines.${name}: ${first} is already the schema registry: remove one`,
    );
  return load.flatMap((one, index) =>
    (['keySchema', 'valueSchema'] as const)
      .filter((field) => one[field] !== undefined)
      .map(
        (field) => `load.${index}.${field}: it needs a registry: add schemaRegistry() to machines`,
      ),
  );
}

function schemaFileProblems(scenario: Scenario): string[] {
  const { schemas = [], load } = scenario;
  if (schemas.length > 0 && !hasServices(scenario))
    return ['schemas: it needs a load or a service: remove it'];
  return schemas.flatMap(({ topic, part = 'value' }, index) => {
    const hasOther =
      schemas
        .slice(0, index)
        .some((one) => one.topic === topic && (one.part ?? 'value') === part) ||
      load.some((one) => one.topic === topic && one[`${part}Schema`]);
    return hasOther
      ? `schemas.${index}: the ${part} of ${topic} has another schema: remove one`
      : topicProblem(scenario, `schemas.${index}.topic`, topic);
  });
}

function flowProblems(scenario: Scenario): string[] {
  const machines = [...ownMachinesOf(scenario).values()].flat();
  // A server such as Kafka Connect can relay the rows of the load.
  const hasRelay =
    scenario.load.some(rowsEndOf) &&
    Object.values(scenario.machines).some(({ server }) => server && !server.protocol);
  const problems = scenario.expect.flatMap((flow, index) => {
    const field = `expect.${index}`;
    const unserved =
      machines.length === 0 && !hasRelay
        ? [`${field}: no service can write its outputs: add machines`]
        : [];
    if (isHandled(flow)) {
      const { from } = flow;
      if (typeof from === 'string') return [...topicProblem(scenario, field, from), ...unserved];
      const isLoaded = scenario.load.some(({ http }) => http === from.http);
      return isLoaded
        ? []
        : [`${field}.from: no load has the URL ${from.http}: add one, or use the URL of one`];
    }
    if (!isFlow(flow)) {
      const ends = endsOfExpected(flow);
      return [
        ...ends.flatMap(({ kind, name }) =>
          kind === 'topic' ? topicProblem(scenario, field, name) : [],
        ),
        ...ends.flatMap((end) => databaseProblem(scenario, field, end)),
        ...[...resultProblems(flow)].map((problem) => `${field}.${problem}`),
        ...unserved,
      ];
    }
    const topics = allEndsOf(flow).filter(({ kind }) => kind === 'topic');
    const own = topics.flatMap(({ name }) => topicProblem(scenario, field, name));
    const { from, to, deadLetter } = endsOf(flow);
    const both = [...to.flat(), ...deadLetter].find((end) =>
      from.some(({ kind, name, at }) => kind === end.kind && name === end.name && at === end.at),
    );
    if (both !== undefined)
      own.push(
        `${field}: "${both.name}" is both input and output, so every input would match itself`,
      );
    if (flow.result && !flow.value)
      own.push(`${field}.result: it has no effect without value: add that`);
    own.push(...allEndsOf(flow).flatMap((end) => databaseProblem(scenario, field, end)));
    return [...own, ...unserved];
  });
  return problems;
}

/**
 * Whether built-in clients act at set times of the chaos phase. They learn those times when they
 * start, so they would act too early in a trial whose warm-up waits for a snapshot.
 */
export const hasTimedClients = ({ activities, workload }: Scenario): boolean =>
  activities.script.length > 0 || workload.script !== undefined;
