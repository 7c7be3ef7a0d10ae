import { librdkafkaVersion } from '../../../src/confluent/binding.ts';
import { globalSettings, topicSettings } from '../../../src/confluent/settings/honoured.ts';
import { redis } from '../../../src/redis.ts';
import { codeList, type Parts } from './markdown.ts';

export const standInsParts = (): Parts => ({
  redis: redis().dependency.standIn!,
  librdkafka: librdkafkaVersion,
  honoured: codeList(Object.keys({ ...globalSettings, ...topicSettings })),
});
