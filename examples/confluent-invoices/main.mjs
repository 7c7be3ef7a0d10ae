import confluent from '@confluentinc/kafka-javascript';

const kafka = new confluent.KafkaJS.Kafka({ 'bootstrap.servers': process.env.KAFKA_BROKERS });
const producer = kafka.producer({ 'enable.idempotence': true, 'linger.ms': 100 });
const consumer = kafka.consumer({
  'group.id': 'invoices',
  'auto.offset.reset': 'earliest',
  'auto.commit.interval.ms': 200,
  'session.timeout.ms': 6_000,
  'heartbeat.interval.ms': 1_000,
});
process.on('SIGTERM', async () => {
  await consumer.disconnect();
  await producer.disconnect();
  process.exit(0);
});

await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topics: ['orders'] });
await consumer.run({
  partitionsConsumedConcurrently: 6,
  async eachBatch({ batch }) {
    const messages = batch.messages.map(({ value }) => ({ value }));
    const sent = producer.send({ topic: 'invoices', messages });
    // The planted bug: the offset can be committed while the invoice is still in the producer.
    if (!process.env.NO_AWAIT) await sent;
  },
});
