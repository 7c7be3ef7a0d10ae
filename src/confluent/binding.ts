/**
 * The native addon of @confluentinc/kafka-javascript, supplied on our own client. The package's
 * JavaScript runs unmodified on top of it. librdkafka itself does not run: the binding reproduces
 * its settings and what an application can observe. `settings/others.ts` lists the rest.
 */
import type { AddonContext } from '../node-runtime/addons.ts';
import { NativeAdmin } from './admin/admin.ts';
import { Bridge, type ClientPackage, type Report } from './bridge.ts';
import { NativeConsumer } from './consumer/consumer.ts';
import { textOfCode } from './errors.ts';
import { logicalOffsets } from './partitions.ts';
import { NativeProducer } from './producer/producer.ts';

export const librdkafkaVersion = '2.16.0';

const confluent: ClientPackage = {
  label: 'Confluent',
  name: '@confluentinc/kafka-javascript',
  tested: '1.11',
  takesTokens: true,
};

const notUnderTest = (client: string): string =>
  `It is not under test. ${client}'s JavaScript ran on Ordeal's own client, with ` +
  "librdkafka's settings. Run the real addon against cluster() to test it.";

/** The addon's exports for one process. */
export function confluentBinding(
  context: AddonContext,
  report: Report,
  client: ClientPackage = confluent,
): object {
  const bridge = new Bridge(context, report, client);
  report('librdkafka', notUnderTest(client.label));
  const constants = Object.entries({ PARTITION_UA: -1, ...logicalOffsets });
  return {
    Producer: class Producer extends NativeProducer {
      constructor(settings: unknown, topicSettings: unknown) {
        super(bridge, settings, topicSettings);
      }
    },
    KafkaConsumer: class KafkaConsumer extends NativeConsumer {
      constructor(settings: unknown, topicSettings: unknown) {
        super(bridge, settings, topicSettings);
      }
    },
    AdminClient: class AdminClient extends NativeAdmin {
      constructor(settings: unknown, _: unknown, existing: unknown) {
        super(bridge, settings, existing);
      }
    },
    topic: Object.fromEntries(constants.map(([name, one]) => [`RdKafka::Topic::${name}`, one])),
    err2str: textOfCode,
    features: () => 'gzip,snappy,ssl,sasl,regex,lz4,sasl_plain,sasl_scram,zstd,sasl_oauthbearer',
    librdkafkaVersion,
  };
}
