import { brokerConfigs } from '../../../src/kafka/metadata/broker-configs.ts';
import type { ConfigDef } from '../../../src/kafka/metadata/config-def.ts';
import { clientMetricsConfigs, groupConfigs } from '../../../src/kafka/metadata/group-configs.ts';
import { topicConfigs } from '../../../src/kafka/metadata/topic-configs.ts';
import { code, page, table } from './markdown.ts';

const defaultOf = ({ fallback }: ConfigDef): string =>
  fallback === null ? '' : fallback === '' ? 'empty' : code(fallback);

function settings<Config extends ConfigDef>(
  configs: readonly Config[],
  columns: Readonly<Record<string, (config: Config) => string>> = {},
): string {
  return table(
    ['name', 'values', 'default', ...Object.keys(columns), 'description', 'no effect, because'],
    configs.map((config) => [
      code(config.name),
      config.kind.values,
      defaultOf(config),
      ...Object.values(columns).map((column) => column(config)),
      config.about,
      config.idle ?? '',
    ]),
  );
}

export const settingsPage = (): string =>
  page(
    'Settings',
    'These are the settings that `DescribeConfigs`, `CreateTopics` and the two `AlterConfigs` APIs accept. Names, types, bounds and defaults follow Apache Kafka 4.1. A setting with an entry in the last column is stored and reported but has no effect. Changes to all others apply immediately. Security settings are rejected. At start-up, `ordeal serve` [refuses some settings without effect](../guides/ci-service.md#settings).',
    '`auto.create.topics.enable` is on in `ordeal serve`. In a trial it is off unless the scenario sets `autoCreateTopicsEnable`.',
    '## Topics',
    settings(topicConfigs, { 'broker default': ({ broker }) => (broker ? code(broker) : '') }),
    '## Brokers',
    settings(brokerConfigs, { dynamic: ({ dynamic }) => (dynamic ? 'yes' : '') }),
    '## Groups',
    settings(groupConfigs),
    '## Client metrics',
    settings(clientMetricsConfigs),
  );
