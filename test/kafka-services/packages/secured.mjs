import { Kafka, logLevel, Partitioners } from 'kafkajs';

const { KAFKA_BROKERS, MECHANISM: mechanism, PASSWORD: password } = process.env;
const part = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
const oauthBearerProvider = async () => ({
  value: `${part({ alg: 'RS256' })}.${part({ sub: 'billing', exp: Date.now() / 1000 + 3 })}.c2ln`,
});
const kafka = new Kafka({
  brokers: KAFKA_BROKERS.split(','),
  logLevel: logLevel.NOTHING,
  ssl: true,
  reauthenticationThreshold: 1000,
  ...(mechanism && { sasl: { mechanism, username: 'billing', password, oauthBearerProvider } }),
});
const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200, sessionTimeout: 6000 });
consumer.on(consumer.events.CRASH, () => process.exit(1));
await producer.connect();
await consumer.connect();
await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
await consumer.run({
  eachMessage: ({ message }) => producer.send({ topic: 'payments', messages: [message] }),
});
