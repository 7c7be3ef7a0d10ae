import { librdkafkaVersion } from '../../../src/confluent/binding.ts';
import { globalSettings, topicSettings } from '../../../src/confluent/settings/honoured.ts';
import { otherGlobalSettings, otherTopicSettings } from '../../../src/confluent/settings/others.ts';
import { redis } from '../../../src/redis.ts';
import { codeList, type Parts, table } from './markdown.ts';

const otherSettings = [...otherGlobalSettings, ...otherTopicSettings].map(
  ({ settings, treatment, note }) => [codeList(Object.keys(settings)), treatment, note],
);

export const standInsParts = (): Parts => ({
  redis: redis().dependency.standIn!,
  librdkafka: librdkafkaVersion,
  honoured: codeList(Object.keys({ ...globalSettings, ...topicSettings })),
  others: table(['settings', 'treatment', 'note'], otherSettings),
});
