import { librdkafkaVersion } from '../../../src/kafka-suite/confluent/binding.ts';
import {
  globalSettings,
  topicSettings,
} from '../../../src/kafka-suite/confluent/settings/honoured.ts';
import {
  otherGlobalSettings,
  otherTopicSettings,
} from '../../../src/kafka-suite/confluent/settings/others.ts';
import { redis } from '../../../src/redis.ts';
import { generatedNote } from './markdown.ts';

const names = (settings: object): string => `\`${Object.keys(settings).join('`, `')}\``;

const otherSettings = [...otherGlobalSettings, ...otherTopicSettings]
  .map(({ settings, treatment, note }) => `| ${names(settings)} | ${treatment} | ${note} |`)
  .join('\n');

export const standInsPage = (): string => `# Redis and Confluent's client

${generatedNote}

Both run as stand-ins for the real part. The terminal output and the result's \`standIns\` say so.

## Redis

Add \`cache: redis()\` to \`machines\`, with \`redis\` from \`ordeal/redis\`.

Services get \`REDIS_URL\` and connect with ioredis or node-redis, with any user and password or none. ${redis().dependency.standIn}

The service mix pauses and isolates the server, and drops its responses. To crash it, script the
fault with the machine's name as its target. Its commands are not in the observed history.
See [the example](../../examples/redis-receipts/README.md).

Numbers that the stand-in cannot compute as Redis does make the trial inconclusive, with \`ERR_ORDEAL_REFUSED\`: an expiry time of more
than 53 bits, a hexadecimal float increment, and some large integers in Lua's \`struct\`, \`string.format\` and \`tonumber\`. A fractional
score is printed in its shortest form. The error of a command in a script of several lines has \`?\` as its line number.

## Confluent's client

\`@confluentinc/kafka-javascript\` 1.11 runs unmodified, in both of its APIs. Ordeal replaces its native addon with a binding on its own client, which has the defaults and settings of librdkafka ${librdkafkaVersion}. **librdkafka itself is not under test.**
See [the example](../../examples/confluent-invoices/README.md).

The tests compare the binding with output that \`tools/confluent/record.ts\` recorded from the real addon
(1.11.1, with librdkafka 2.16.0). The recording includes errors of producers, transactions and
consumers of both group protocols: the code, whether the error is fatal, retriable or needs an
abort, and where it surfaces. It has no broker or network faults. These differ:

- \`commitSync\` throws \`ERR_ORDEAL_REFUSED\`.
- No log or statistics events are emitted.
- A consumer prefetches one fetch response per partition.
- \`message.timeout.ms\` starts again when a topic's metadata arrives.
- Metadata requests time out after 10 s by default.
- The texts of some rare broker errors and of failed transactional calls are not librdkafka's.
- A producer does not recover from an expired transactional id. The error is fatal,
  and the result reports the refusal.
- An idempotent producer that is denied a producer id fails only at its first record.
- A transactional producer takes a new epoch after every abort that reaches the coordinator.

### node-rdkafka

node-rdkafka 3 runs on the same binding, so it can be installed with \`--ignore-scripts\`. The differences above apply,
and \`setOauthBearerToken\` throws \`ERR_ORDEAL_REFUSED\`. The binding has not been compared with node-rdkafka's real addon.

### Settings

These are honoured: ${names({ ...globalSettings, ...topicSettings })}.

For the others, a value other than the default is rejected, reported in the result, or
has no effect on records, offsets and errors.

| settings | treatment | note |
|---|---|---|
${otherSettings}
`;
