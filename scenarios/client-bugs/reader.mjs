/** Reads `orders` in a group, and tells of each record that it was given. CLIENT says by what. */
import { report } from 'ordeal/process';

const { BROKERS, CLIENT, MACHINE: clientId } = process.env;
const brokers = BROKERS.split(',');
const read = (partition, offset) => report('read', { partition, offset: Number(offset) });
await (CLIENT === 'kafkajs' ? byKafkajs() : byPlatformatic());

async function byKafkajs() {
  const { Kafka, logLevel } = await import('kafkajs');
  const kafka = new Kafka({
    clientId,
    brokers,
    requestTimeout: 3_000,
    retry: { maxRetryTime: 1_000 },
    logLevel: logLevel.ERROR,
  });
  const consumer = kafka.consumer({ groupId: 'billing', sessionTimeout: 6_000 });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    eachMessage: async ({ partition, message }) => read(partition, message.offset),
  });
}

async function byPlatformatic() {
  const { Consumer } = await import('@platformatic/kafka');
  const consumer = new Consumer({
    clientId,
    bootstrapBrokers: brokers,
    groupId: 'billing',
    sessionTimeout: 6_000,
    heartbeatInterval: 1_000,
    timeout: 3_000,
    retries: 60,
    retryDelay: 500,
  });
  const how = { mode: 'committed', fallbackMode: 'earliest', autocommit: true };
  const stream = await consumer.consume({ topics: ['orders'], ...how });
  for await (const { partition, offset } of stream) read(partition, offset);
}
