/** From settings to simulated nodes: which credentials each listener of each role serves. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { exportJWK, generateKeyPair, SignJWT } from 'jose';
import { afterAll, describe, expect, it } from 'vitest';
import { describeQuorumApi } from '../../src/kafka/protocol/apis/55-describe-quorum.ts';
import { nodeSecurity } from '../../src/live/security/node-security.ts';
import type { SecuritySettings } from '../../src/live/security/settings.ts';
import { configure } from '../../src/live/settings/configure.ts';
import { GivenSettings, settingsOfFlags } from '../../src/live/settings/given.ts';
import { TestCluster } from '../kafka/broker/cluster.ts';
import { bearer, jwt, scram } from '../kafka/security/logins.ts';
import { Peer, ports } from '../kafka/security/secured.ts';

const folder = mkdtempSync(join(tmpdir(), 'ordeal-access-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const [ours, theirs] = [await generateKeyPair('ES256'), await generateKeyPair('ES256')];
const keysFile = join(folder, 'keys.json');
writeFileSync(keysFile, JSON.stringify({ keys: [await exportJWK(ours.publicKey)] }));
const claims = { sub: 'admin', aud: 'kafka', exp: 2 ** 32 };
const signed = ({ privateKey }: typeof ours, more: object = {}): Promise<string> =>
  new SignJWT({ ...claims, ...more }).setProtectedHeader({ alg: 'ES256' }).sign(privateKey);
const tokens = {
  token: await signed(ours),
  'foreign token': await signed(theirs),
  'misdirected token': await signed(ours, { aud: 'other' }),
  'unsigned token': jwt(claims),
};

const logins: Record<string, (peer: Peer) => Promise<unknown>> = {
  nothing: async () => {},
  plain: (peer) => peer.login('admin', 'right'),
  'wrong plain': (peer) => peer.login('admin', 'wrong'),
  scram: (peer) => scram(peer, 512, 'admin', 'right'),
  'wrong scram': (peer) => scram(peer, 256, 'admin', 'wrong'),
};
for (const [name, token] of Object.entries(tokens)) logins[name] = (peer) => bearer(peer, token);

const listeners = {
  broker: 'PLAINTEXT://:9092',
  controller: 'CONTROLLER://:9093',
  'broker,controller': 'PLAINTEXT://:9092,CONTROLLER://:9093',
};
type Roles = keyof typeof listeners;

function securityOf(roles: Roles, flags: readonly string[]): SecuritySettings {
  const given = new GivenSettings(
    settingsOfFlags([
      `process.roles=${roles}`,
      `listeners=${listeners[roles]}`,
      `controller.quorum.voters=${roles === 'broker' ? 2 : 1}@a:9093,3@b:9093`,
      'inter.broker.listener.name=PLAINTEXT',
      'ordeal.node.secret=a-secret-of-this-test',
      ...flags,
    ]),
  );
  return configure(given, [1], { port: 9100, emptyHost: '127.0.0.1' }).layout.security!;
}

/** The names of the logins after which a request is served. */
async function served(settings: SecuritySettings, port: number): Promise<string[]> {
  const security = nodeSecurity(settings);
  for (const { sasl } of security.listeners.values()) {
    const verify = sasl?.tokens.verify;
    if (verify === undefined) continue;
    // The simulation does not wait for real I/O, so the tokens are verified beforehand.
    const results = new Map(Object.values(tokens).map((token) => [token, verify(token)]));
    await Promise.allSettled(results.values());
    Object.assign(sasl!.tokens, { verify: (token: string) => results.get(token) });
  }
  const cluster = new TestCluster({ brokers: [1], security });
  await cluster.allBrokersLive();
  const names: string[] = [];
  for (const [name, login] of Object.entries(logins)) {
    const peer = new Peer(cluster, port);
    // A client's own code throws when the connection closes under it.
    await login(peer).catch(() => {});
    const response = await peer.call(describeQuorumApi, 0, { topics: [] });
    if (typeof response === 'object') names.push(name);
  }
  return names;
}

const map = 'listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT';
const users = 'ordeal.users=admin:right';
const all = 'sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER';
const keys = `sasl.oauthbearer.jwks.endpoint.url=${pathToFileURL(keysFile)}`;
const audience = 'sasl.oauthbearer.expected.audience=kafka';
const own = 'listener.name.plaintext.';
const passwords = ['plain', 'scram'];
const withToken = [...passwords, 'token'];

describe.each<[string, string[], client: string[], controller: string[]]>([
  ['passwords', [map], passwords, passwords],
  ['a PLAINTEXT controller', [`${map},CONTROLLER:PLAINTEXT`], passwords, passwords],
  ['common keys', [map, all, keys, audience], withToken, withToken],
  ['keys of one listener', [map, all, own + keys, audience], withToken, passwords],
  ['an audience of one listener', [map, all, keys, own + audience], withToken, passwords],
  ['no keys', [map, all], [...passwords, 'unsigned token'], passwords],
])('with %s', (_, flags, client, controller) => {
  it.each<[Roles, keyof typeof ports]>([
    ['broker', 'broker'],
    ['controller', 'controller'],
    ['broker,controller', 'broker'],
    ['broker,controller', 'controller'],
  ])('a node with the roles %s protects its %s listener', async (roles, listener) => {
    const security = securityOf(roles, [users, ...flags]);
    expect(await served(security, ports[listener])).toEqual(
      listener === 'broker' ? client : controller,
    );
  });
});

it('a controller-only node that is told only the secret serves only nodes', async () => {
  expect(await served(securityOf('controller', []), ports.controller)).toEqual([]);
});

it.each(Object.keys(listeners) as Roles[])(
  'mutual TLS for clients makes the controller of %s authenticate',
  (roles) => {
    const pem = (name: string): string => join(import.meta.dirname, `../fixtures/tls/${name}.pem`);
    const security = securityOf(roles, [
      'listener.security.protocol.map=PLAINTEXT:SSL',
      `ssl.keystore.location=${pem('broker')}`,
      `ssl.truststore.location=${pem('ca')}`,
      `${own}ssl.client.auth=required`,
    ]);
    expect(security.listeners).toMatchObject([
      { tls: { clientAuth: 'required' } },
      { name: 'CONTROLLER', tls: {}, sasl: {} },
    ]);
  },
);
