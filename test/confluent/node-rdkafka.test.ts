import { expect, it } from 'vitest';
import { nodeRdkafkaBinding } from '../../src/confluent/node-rdkafka.ts';
import { ForeignClients } from '../node-runtime/clients/cluster.ts';

it('node-rdkafka creates a topic, produces and consumes', async () => {
  const clients = new ForeignClients('1');
  await clients.createTopic('other', 1);
  clients.startWith('app', '../../confluent/programs/node-rdkafka.cjs', {
    addons: { 'node-librdkafka': (context) => nodeRdkafkaBinding(context, () => {}) },
  });
  await clients.runWhile(() => clients.exits.length === 0, 60);
  expect(clients.lines.app).toEqual(['0 one']);
  expect(clients.exits).toEqual(['app: 0 nothing left to do']);
});

it('consumes in a loop with the arguments of 2.9 and of later versions', async () => {
  const clients = new ForeignClients('1');
  await clients.createTopic('other', 1);
  clients.startWith('app', '../../confluent/programs/node-rdkafka-loop.cjs', {
    addons: { 'node-librdkafka': (context) => nodeRdkafkaBinding(context, () => {}) },
  });
  await clients.runWhile(() => clients.lines.app.length < 2, 60);
  expect(clients.lines.app).toEqual(['one', 'one']);
});
