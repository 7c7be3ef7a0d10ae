/** Checks that `validateOnly` config changes are accepted if valid, and rejected otherwise. */
import { configResource } from '../../../../kafka/metadata/config-def.ts';
import { alterConfigsApi } from '../../../../kafka/protocol/apis/33-alter-configs.ts';
import { incrementalAlterConfigsApi } from '../../../../kafka/protocol/apis/44-incremental-alter-configs.ts';
import { errorCode, errorName } from '../../../../kafka/protocol/errors.ts';
import { differences, ordinaryTopic, type Question } from './question.ts';

const { none, invalidConfig, invalidRequest, unknownTopicOrPartition } = errorCode;

/**
 * The operations of IncrementalAlterConfigs (KIP-339), indexed by their protocol code. `shuffle` is
 * made up, to test an invalid code.
 */
const operations = ['set', 'delete', 'append', 'subtract', 'shuffle'] as const;

type Change = readonly [operation: (typeof operations)[number], name: string, value: string | null];
type Case = readonly [due: number, of: keyof typeof configResource, name: string, ...Change[]];

const keepsADay: Change = ['set', 'retention.ms', '86400000'];
const ofBroker: Change = ['set', 'log.retention.ms', '1000'];

const casesOf = (topic: string): Case[] => [
  [none, 'topic', topic, keepsADay, ['set', 'segment.ms', '60000'], ['delete', 'flush.ms', null]],
  [none, 'topic', topic, ['append', 'cleanup.policy', 'delete']],
  [none, 'topic', topic, ['subtract', 'cleanup.policy', 'shred']],
  [invalidConfig, 'topic', topic, ['append', 'cleanup.policy', 'shred']],
  [invalidConfig, 'topic', topic, ['append', 'retention.ms', '1']],
  [invalidConfig, 'topic', topic, ['set', 'no.such.setting', '1']],
  [invalidConfig, 'topic', topic, ['set', 'retention.ms', 'a while']],
  [invalidRequest, 'topic', topic, ['set', 'retention.ms', null]],
  [invalidRequest, 'topic', topic, ['shuffle', 'retention.ms', '1']],
  [invalidRequest, 'topic', topic, keepsADay, keepsADay],
  [invalidRequest, 'topic', '', keepsADay],
  [unknownTopicOrPartition, 'topic', 'not-there', keepsADay],
  [invalidRequest, 'broker', '999', ofBroker],
  [invalidRequest, 'broker', 'somebody', ofBroker],
];

/**
 * Sends valid and invalid config changes with `validateOnly`, and reports unexpected error codes.
 * The requests are spread over the brokers, which forward them to the controller.
 */
export const whichSettingsAreTaken: Question = async ({ ask, brokers }, { view }) => {
  const topic = ordinaryTopic(view);
  if (topic === null) return [];
  const found = casesOf(topic.name).map(async ([due, of, resourceName, ...changes], at) => {
    const broker = brokers[at % brokers.length]!;
    const configs = changes.map(([operation, name, value]) => ({
      name,
      configOperation: operations.indexOf(operation),
      value,
    }));
    const resources = [{ resourceType: configResource[of], resourceName, configs }];
    const body = { resources, validateOnly: true };
    const what = `${changes.map((one) => one.join(' ').trim()).join(', ')} for ${of} '${resourceName}'`;
    const answers = new Map([[what, await ask(broker, incrementalAlterConfigsApi, body)]]);
    // The older AlterConfigs API can only set values.
    if (changes.every(([operation]) => operation === 'set'))
      answers.set(`${what}, in place of all`, await ask(broker, alterConfigsApi, body));
    const told = [...answers].map(
      ([asked, { responses }]) => [asked, errorName(responses[0]?.errorCode ?? -1)] as const,
    );
    const is = told.map(([asked]) => [asked, errorName(due)] as const);
    return differences(broker, new Map(told), new Map(is));
  });
  return (await Promise.all(found)).flat();
};
