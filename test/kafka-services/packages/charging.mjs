import { Kafka, logLevel } from 'kafkajs';

if (process.env.THROW) {
  console.log('::error::\u001b]0;title\u0007\u001b[31mred');
  throw new RangeError('no bank');
}
const brokers = process.env.KAFKA_BROKERS.split(',');
const kafka = new Kafka({ brokers, logLevel: logLevel.NOTHING });
const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 200 });
await consumer.connect();
await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    await fetch('https://bank.example/charges', { method: 'POST', body: message.value });
  },
});
