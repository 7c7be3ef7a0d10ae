/** Real clients against a live cluster with TLS, SASL and ACLs. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { exportJWK, generateKeyPair, SignJWT, UnsecuredJWT } from 'jose';
import kafkajs from 'kafkajs';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { type Cluster, cluster } from '../../src/cluster.ts';
import { findKcat } from '../cli/served-cluster.ts';

const fixture = (name: string): string => join(import.meta.dirname, '../fixtures/tls', name);
const ca = readFileSync(fixture('ca.pem'));
const kcat = findKcat();
const folder = mkdtempSync(join(tmpdir(), 'ordeal-security-'));
const data = join(folder, 'data');
const keys = await generateKeyPair('ES256');
let kafka: Cluster;

beforeAll(async () => {
  writeFileSync(
    join(folder, 'keys.json'),
    JSON.stringify({ keys: [await exportJWK(keys.publicKey)] }),
  );
  kafka = await cluster({
    brokers: 2,
    data,
    topics: [{ name: 'orders', partitions: 2 }, 'secret'],
    properties: {
      listeners: 'SASL_SSL://:0,MUTUAL://:0',
      'listener.security.protocol.map': 'MUTUAL:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': fixture('broker.pem'),
      'ssl.truststore.location': fixture('ca.pem'),
      'listener.name.mutual.ssl.client.auth': 'required',
      'ssl.principal.mapping.rules': 'RULE:CN=(\\w+),OU=Billing,O=Shop\\\\, Inc/$1/L,DEFAULT',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.sasl_ssl.plain.sasl.jaas.config':
        'org.apache.kafka.common.security.plain.PlainLoginModule required user_bob="bob-password";',
      'sasl.oauthbearer.jwks.endpoint.url': pathToFileURL(join(folder, 'keys.json')).href,
      'sasl.oauthbearer.expected.audience': 'kafka',
      'ordeal.users': 'admin:admin-password,alice:alice-password',
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin',
    },
  });
  const rights = ['alice', 'bob', 'carol'].flatMap((user) =>
    [3, 4].map((operation) => ({
      resourceType: 2,
      resourceName: 'orders',
      resourcePatternType: 3,
      principal: `User:${user}`,
      host: '*',
      operation,
      permissionType: 3,
    })),
  );
  await using(withSasl('scram-sha-512', 'admin').admin(), (admin) =>
    admin.createAcls({ acl: rights }),
  );
  for (const broker of kafka.listeners.SASL_SSL.split(',')) {
    const sasl = { mechanism: 'plain', username: 'alice', password: 'alice-password' };
    await vi.waitFor(async () => {
      const admin = client('SASL_SSL', { sasl, brokers: [broker] }).admin();
      await using(admin, () => admin.fetchTopicMetadata({ topics: ['orders'] }));
    }, 120_000);
  }
});

afterAll(async () => {
  await kafka?.close();
  rmSync(folder, { recursive: true, force: true });
});

const client = (listener: string, more: object) =>
  new kafkajs.Kafka({
    brokers: kafka.listeners[listener].split(','),
    logLevel: kafkajs.logLevel.NOTHING,
    retry: { retries: 1, initialRetryTime: 10 },
    connectionTimeout: 20_000,
    ssl: { ca },
    ...more,
  });
const withSasl = (mechanism: string, username: string, password = `${username}-password`) =>
  client('SASL_SSL', { sasl: { mechanism, username, password } });

async function using(connected, work) {
  try {
    await connected.connect();
    return await work(connected);
  } finally {
    await connected.disconnect();
  }
}

const topicsOf = (kafka) => using(kafka.admin(), (admin) => admin.listTopics());
const send = (kafka, topic) =>
  using(
    kafka.producer({ createPartitioner: kafkajs.Partitioners.DefaultPartitioner }),
    (producer) =>
      producer.send({ topic, messages: [0, 1].map((partition) => ({ partition, value: 'a' })) }),
  );

it('uses every setting', () => {
  expect(kafka.warnings).toEqual([]);
});

it.each([
  ['scram-sha-256', 'alice'],
  ['scram-sha-512', 'alice'],
  ['plain', 'bob'],
])('kafkajs writes with %s, as far as it may', async (mechanism, user) => {
  expect(await send(withSasl(mechanism, user), 'orders')).toHaveLength(2);
  await expect(send(withSasl(mechanism, user), 'secret')).rejects.toThrow(
    'Not authorized to access topics',
  );
  await expect(topicsOf(withSasl(mechanism, user, 'wrong'))).rejects.toThrow(
    'Authentication failed',
  );
});

it('a certificate is a user, on the addresses of its own listener', async () => {
  const withCertificate = (name) =>
    client('MUTUAL', {
      ssl: {
        ca,
        ...(name && { key: readFileSync(fixture(name)), cert: readFileSync(fixture(name)) }),
      },
    });
  expect(await send(withCertificate('client.pem'), 'orders')).toHaveLength(2);
  for (const name of ['stranger.pem', null])
    await expect(topicsOf(withCertificate(name))).rejects.toThrow(/connection/i);
});

it('only a token with the right signature and audience is a user', async () => {
  const withToken = (value) =>
    topicsOf(
      client('SASL_SSL', {
        sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value }) },
      }),
    );
  const claims = (aud) => ({ sub: 'alice', aud, exp: Math.floor(Date.now() / 1000) + 600 });
  const signed = (aud, key) =>
    new SignJWT(claims(aud)).setProtectedHeader({ alg: 'ES256' }).sign(key);
  expect(await withToken(await signed('kafka', keys.privateKey))).toEqual(['orders']);
  const forged = await signed('kafka', (await generateKeyPair('ES256')).privateKey);
  for (const token of [
    forged,
    await signed('other', keys.privateKey),
    new UnsecuredJWT(claims('kafka')).encode(),
  ]) {
    await expect(withToken(token)).rejects.toThrow();
  }
});

it.skipIf(kcat === null)('kcat reads with SCRAM, as far as it may', async () => {
  const read = (topic, password) => {
    const settings = [
      'security.protocol=SASL_SSL',
      `ssl.ca.location=${fixture('ca.pem')}`,
      'sasl.mechanism=SCRAM-SHA-512',
      'sasl.username=alice',
      `sasl.password=${password}`,
    ];
    return promisify(execFile)(kcat, [
      '-b',
      kafka.listeners.SASL_SSL,
      '-C',
      '-c1',
      '-m',
      password === 'wrong' ? '2' : '60',
      '-t',
      topic,
      ...settings.flatMap((one) => ['-X', one]),
    ]);
  };
  expect((await read('orders', 'alice-password')).stdout).toBe('a\n');
  await expect(read('secret', 'alice-password')).rejects.toThrow('Topic authorization failed');
  await expect(read('orders', 'wrong')).rejects.toThrow('due to invalid credentials');
});

it('stores no password, and the secret of the nodes only for its owner', async () => {
  // A running broker creates and renames files while the folder is read.
  await kafka.close();
  const files = readdirSync(data, { recursive: true })
    .map((name) => join(data, name))
    .filter((path) => statSync(path).isFile());
  expect(files.filter((path) => readFileSync(path).includes('-password'))).toEqual([]);
  expect(statSync(join(data, 'node.secret')).mode & 0o777).toBe(0o600);
});
