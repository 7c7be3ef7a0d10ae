import { setTimeout as sleep } from 'node:timers/promises';
import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
import { Kafka, logLevel } from 'kafkajs';
import { report } from 'ordeal/process';

const host = process.env.SCHEMA_REGISTRY_URL;
const [mode, given] = process.argv.slice(2);
process.on('SIGTERM', () => process.exit(0));

if (mode === 'copy') {
  const registry = new SchemaRegistry({ host });
  const { id } = await registry.register(JSON.parse(given), { subject: 'payments-value' });
  const kafka = new Kafka({
    brokers: process.env.KAFKA_BROKERS.split(','),
    logLevel: logLevel.NOTHING,
  });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'copy' })];
  await producer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    async eachMessage({ message }) {
      const value = await registry.encode(id, { order: await registry.decode(message.value) });
      await producer.send({ topic: 'payments', messages: [{ value }] });
    },
  });
} else if (mode === 'get') {
  report('status', { status: (await fetch(host + given)).status });
} else {
  for (let n = 0; ; n++) {
    const body = JSON.stringify({ schemaType: 'JSON', schema: `{"title":"${n}"}` });
    await fetch(`${host}/subjects/s${n}/versions`, {
      method: 'POST',
      body,
      signal: AbortSignal.timeout(300),
    })
      .then((response) => response.json())
      .then(
        (facts) => report('registered', facts),
        () => report('failed', {}),
      );
    await sleep(50);
  }
}
