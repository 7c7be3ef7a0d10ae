/** The simulated cluster, topic and clients that stand for the user's configuration. */
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import {
  dottedSetting,
  isUnlimited,
  largestSetting,
  unsupportedValue,
} from '../../kafka-suite/config/dotted-settings.ts';
import type { Configuration } from '../../kafka-suite/config/scenario.ts';
import { UsageError } from '../../sweep/exit.ts';
import type { ScenarioInput } from '../../trial/scenario/scenario.ts';
import { scenario } from '../../trial/scenario/validate.ts';
import { type Input, invalid } from '../files/entry.ts';
import { groupOf, producerOf } from './clients.ts';
import { GivenSettings } from './given.ts';

export const scenarioName = 'audit';
export const topicName = 'records';
export const groupName = 'readers';

export interface Model {
  readonly given: GivenSettings;
  readonly configuration: Configuration;
  readonly retries: boolean;
  /** Whether the simulated group follows `auto.offset.reset`. */
  readonly resets: boolean;
}

/** Throws a UsageError that names the file and line of a wrong setting. */
export function modelOf(inputs: readonly Input[], topic?: string): Model {
  const given = new GivenSettings(inputs, topic);
  const { fields, retries } = producerOf(given);
  const tiered = inputs
    .flatMap(({ entries }) => entries)
    .findLast(
      (one) =>
        one.name === 'remote.storage.enable' && (one.topic ?? topic) === (topic ?? one.topic),
    );
  if (/^true$/i.test(tiered?.value ?? ''))
    throw invalid(
      tiered!,
      'tiered storage is not modelled: to audit the topic without it, add --set ' +
        'remote.storage.enable=false',
    );
  const resets = given.value('consumer', 'auto.offset.reset') !== 'other';
  const group = { ...groupOf(given), name: groupName, members: 2, processingMs: 50 };
  const input: ScenarioInput = {
    name: scenarioName,
    description: 'The audited configuration.',
    ...clusterOf(given),
    // Slow enough that a fault can fall between an append and its acknowledgement.
    network: { latencyUs: 2_000, jitterUs: 500 },
    workload: {
      ...{
        producers: 1,
        consumers: 0,
        recordsPerSecond: 4,
        recordBytes: 1_200,
        keysPerProducer: 1,
      },
      ...fields,
      groups: [group],
    },
  };
  try {
    const { cluster, topics, phases, network, workload } = scenario(input);
    return {
      given,
      retries,
      resets,
      configuration: { cluster, topics, phases, network, workload },
    };
  } catch (error) {
    throw error instanceof InvalidInputError ? inKafkaNames(error, given) : error;
  }
}

function clusterOf(given: GivenSettings): Pick<ScenarioInput, 'cluster' | 'topics'> {
  for (const name of ['num.partitions', 'offsets.topic.num.partitions'])
    given.leaveOut('broker', name, 'the audit uses one partition');
  const ofBrokers: Record<string, string> = {};
  for (const { role, name, value, entry } of given.all) {
    if (role !== 'broker') continue;
    const problem = unsupportedValue(dottedSetting(name)!, value);
    if (/^(transaction|add\.partitions|auto\.create)/.test(name))
      given.leaveOut(role, name, 'the workload does not use it');
    else if (problem === null) ofBrokers[name] = entry.value;
    else if (isUnlimited(name, Number(value))) ofBrokers[name] = String(largestSetting);
    else throw invalid(entry, `the value cannot be simulated (${problem}): choose one with --set`);
  }
  const ofTopic =
    given.find('topic', 'replication.factor') ?? given.find('broker', 'default.replication.factor');
  const ofOffsets = given.find('broker', 'offsets.topic.replication.factor');
  const replicationFactor = Number(ofTopic?.value ?? 1);
  const most = Math.max(3, replicationFactor, Number(ofOffsets?.value ?? 3));
  const brokers = given.value<number>('audit', 'brokers') ?? Math.min(most, 9);
  for (const factor of [ofTopic, ofOffsets])
    if (factor !== undefined && Number(factor.value) > brokers)
      throw invalid(
        factor.entry,
        `it exceeds the ${brokers} brokers: lower it, or --set brokers=N`,
      );
  if (ofOffsets === undefined && brokers < 3)
    throw invalid(
      given.find('audit', 'brokers')!.entry,
      `the offsets topic has 3 replicas by default: --set offsets.topic.replication.factor=${brokers}`,
    );
  const racks = Math.min(brokers, given.value<number>('audit', 'racks') ?? 3);
  given.assumptions.push(
    `Brokers: ${brokers}, racks: ${racks} (--set brokers=N, --set racks=N). Replicas are spread over the racks.`,
    ...(racks === brokers
      ? ['Each rack has one broker, so power-loss-rack shares its trials with power-loss-broker.']
      : []),
    'Brokers behave as Kafka 4.1 or later with eligible leader replicas (KIP-966). Older ones can lose more.',
    'A separate controller fails only in the power loss of all machines.',
    ...(ofTopic
      ? []
      : ["The topic has Kafka's default of 1 replica (--set replication.factor=N)."]),
  );
  const configs = Object.fromEntries(
    given.all
      .filter((one) => one.role === 'topic' && one.name !== 'replication.factor')
      .map(({ name, value }) => [name, String(value)]),
  );
  return {
    cluster: {
      ...{ brokers, controllers: 1 },
      racks: Array.from({ length: racks }, (_, index) => `r${index + 1}`),
      settings: { ...ofBrokers, offsetsTopicNumPartitions: 1 },
    },
    topics: [{ name: topicName, partitions: 1, replicationFactor, configs }],
  };
}

/** Rewrites a conflict between scenario fields with Kafka's names and the lines that set them. */
function inKafkaNames({ message }: Error, given: GivenSettings): UsageError {
  const problem = message
    .replace(/^scenario "audit": /, '')
    .replace(/\b(cluster\.settings|workload(\.groups\.0)?|topics\.0)\./g, '')
    .replace(/\b[a-z]+([A-Z][a-z]+)+\b/g, (field) => field.replace(/[A-Z]/g, '.$&').toLowerCase());
  const named = new Set(problem.match(/[a-z]+(\.[a-z]+)+/g));
  const sources = given.all.filter(({ name }) => named.has(name)).map(({ source }) => source);
  return new UsageError(`${[...new Set(sources)].join(', ') || 'the settings'}: ${problem}`);
}
