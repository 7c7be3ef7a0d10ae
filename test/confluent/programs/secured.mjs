/** A service on Confluent's client, with its production settings for SASL and TLS. */
import confluent from '@confluentinc/kafka-javascript';

const { KAFKA_BROKERS, MECHANISM: mechanism, PASSWORD: password } = process.env;
const encoded = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');

async function oauthBearerProvider() {
  const lifetime = Date.now() + 3_000;
  const value = `${encoded({ alg: 'none' })}.${encoded({ sub: 'billing', exp: lifetime / 1000 })}.`;
  return { value, lifetime, principal: 'billing', extensions: { cluster: 'shop' } };
}

const credentials =
  mechanism === 'oauthbearer' ? { oauthBearerProvider } : { username: 'billing', password };
const kafka = new confluent.KafkaJS.Kafka({
  kafkaJS: { brokers: KAFKA_BROKERS.split(','), ssl: true, sasl: { mechanism, ...credentials } },
});
const admin = kafka.admin();
await admin.connect();
await admin.listTopics();
await admin.disconnect();

const producer = kafka.producer();
const consumer = kafka.consumer({ kafkaJS: { groupId: 'billing', fromBeginning: true } });
await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topics: ['orders'] });
await consumer.run({
  async eachMessage({ message: { key, value } }) {
    await producer
      .send({ topic: 'payments', messages: [{ key, value }] })
      .catch(() => process.exit(1));
  },
});
