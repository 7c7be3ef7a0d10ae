import { Kafka, logLevel } from 'kafkajs';

const brokers = (process.env.BROKERS ?? '').split(',');
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
const producer = kafka.producer({ maxInFlightRequests: 1 });
const transactional = kafka.producer({ transactionalId: 'billing', idempotent: true });
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 500 });
const record = (value: string) => ({ topic: 'orders', messages: [{ value }] });

await producer.connect();
await producer.send(record('awaited'));
void producer.send(record('floating'));
void producer.send(record('queued'));
await transactional.connect();
const transaction = await transactional.transaction();
await transaction.send(record('transactional'));
await transaction.commit();
await consumer.connect();
await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
await consumer.run({
  async eachMessage({ topic, partition, message }) {
    if (String(message.value) !== 'awaited') return;
    await consumer.commitOffsets([{ topic, partition, offset: '1', metadata: 'by hand' }]);
    void producer.send(record('in the handler'));
  },
});
