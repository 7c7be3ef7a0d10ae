/** The native addon of node-rdkafka. Confluent's addon derives from it, so one binding serves both. */
import type { AddonContext } from '../node-runtime/addons.ts';
import { confluentBinding } from './binding.ts';
import type { Callback, ClientPackage, Report } from './bridge.ts';
import type { NativeConsumer } from './consumer/consumer.ts';

const client: ClientPackage = {
  label: 'node-rdkafka',
  name: 'node-rdkafka',
  tested: '3.6',
  takesTokens: false,
};

/** The exports of the addon `node-librdkafka` for one process. */
export function nodeRdkafkaBinding(context: AddonContext, report: Report): object {
  const binding = confluentBinding(context, report, client) as {
    KafkaConsumer: typeof NativeConsumer;
  };
  class KafkaConsumer extends binding.KafkaConsumer {
    override consume(timeoutMs: number, count: number, callback: unknown): void {
      super.consume(timeoutMs, count, false, callback);
    }

    /** Version 2.9 passes no `sleepMs`. Its addon sleeps for 500 ms. */
    override consumeLoop(timeoutMs: number, ...rest: [number, Callback] | [Callback]): void {
      const [sleepMs, callback] = rest.length === 1 ? [500, rest[0]] : rest;
      super.consumeLoop(timeoutMs, sleepMs, callback);
    }
  }
  return { ...binding, KafkaConsumer };
}
