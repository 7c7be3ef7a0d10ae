import { brokerConfigs } from '../../../src/kafka/metadata/broker-configs.ts';
import type { ConfigDef } from '../../../src/kafka/metadata/config-def.ts';
import { clientMetricsConfigs, groupConfigs } from '../../../src/kafka/metadata/group-configs.ts';
import { topicConfigs } from '../../../src/kafka/metadata/topic-configs.ts';
import { settingsSchema } from '../../../src/kafka-suite/config/settings.ts';
import { fieldsOf } from './fields.ts';
import { code, type Parts, table } from './markdown.ts';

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

export const settingsParts = (): Parts => ({
  topics: settings(topicConfigs, {
    'broker default': ({ broker }) => (broker ? code(broker) : ''),
  }),
  brokers: settings(brokerConfigs, { dynamic: ({ dynamic }) => (dynamic ? 'yes' : '') }),
  groups: settings(groupConfigs),
  'client-metrics': settings(clientMetricsConfigs),
  scenario: table(
    ['field', 'values'],
    fieldsOf(settingsSchema).map(({ name, type }) => [code(name), type]),
  ),
});
