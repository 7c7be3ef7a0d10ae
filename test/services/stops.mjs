import { Kafka } from 'kafkajs';

const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(',') });
const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing' })];
let handledMs = 0;
process.on('SIGTERM', async () => {
  const isBusy = Date.now() - handledMs < 400;
  await consumer.disconnect();
  if (process.argv[2] === 'always' || isBusy) throw new Error('cannot close');
  process.exit(0);
});
await producer.connect();
await consumer.subscribe({ topic: 'orders', fromBeginning: true });
await consumer.run({
  eachMessage({ message: { value } }) {
    handledMs = Date.now();
    return producer.send({ topic: 'payments', messages: [{ value }] });
  },
});
