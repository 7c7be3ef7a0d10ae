/** The programs print on the binding what they printed on real librdkafka (tools/confluent). */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { confluentBinding } from '../../src/confluent/binding.ts';
import { noSecurity } from '../../src/kafka/security/config.ts';
import { TestCluster } from '../kafka/broker/cluster.ts';
import { ForeignClients } from '../node-runtime/clients/cluster.ts';

const recorded: Record<string, string[]> = JSON.parse(
  readFileSync(new URL('librdkafka.json', import.meta.url), 'utf8'),
);

/** With the settings of the cluster that the recording ran against. */
class Clients extends ForeignClients {
  override readonly cluster = new TestCluster({
    seed: '1',
    settings: { autoCreateTopicsEnable: false, groupMaxSize: 3, groupConsumerMaxSize: 3 },
    security: { ...noSecurity, authorizer: { superUsers: [], allowEveryoneIfNoAclFound: true } },
  });
}

it.each(Object.keys(recorded))('behaves as librdkafka: %s', async (name) => {
  const clients = new Clients('1');
  await clients.createTopic('other', 1);
  clients.startWith('app', '../../confluent/programs/main.cjs', {
    args: [name],
    addons: { 'confluent-kafka-javascript': (context) => confluentBinding(context, () => {}) },
  });
  await clients.runWhile(() => clients.exits.length === 0, 100);
  expect(clients.lines.app).toEqual(recorded[name]);
  expect(clients.exits).toEqual(['app: 0 nothing left to do']);
});
