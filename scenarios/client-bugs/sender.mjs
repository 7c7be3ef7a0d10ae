/**
 * Sends five records at once by kafkajs, ten times a second, and tells what became of them. PLACED
 * says what decides on their partitions: a `key` of each, the `partition` that it names, or `nothing`.
 */
import { setTimeout as pause } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';
import { finished, operation } from 'ordeal/process';

const { BROKERS, PLACED } = process.env;
const kafka = new Kafka({
  brokers: BROKERS.split(','),
  requestTimeout: 3_000,
  logLevel: logLevel.NOTHING,
});
const producer = kafka.producer({ idempotent: true, maxInFlightRequests: 1 });
await producer.connect();
const places = {
  key: (number) => ({ key: `key ${number}` }),
  partition: (number) => ({ partition: number }),
  nothing: () => ({}),
};

for (let batch = 1; !finished(); batch++) {
  const values = [0, 1, 2, 3, 4].map((number) => `${batch}:${number}`);
  const sent = operation('batch', { values });
  try {
    const messages = values.map((value, number) => ({ ...places[PLACED](number), value }));
    await producer.send({ topic: 'orders', messages });
    sent.ok();
  } catch (error) {
    sent.info(error);
  }
  await pause(100);
}
await producer.disconnect();
