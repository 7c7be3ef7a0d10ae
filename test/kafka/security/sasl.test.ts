import { pbkdf2Sync } from 'node:crypto';
import { beforeAll, describe, expect, it } from 'vitest';
import { metadataApi } from '../../../src/kafka/protocol/apis/03-metadata.ts';
import { saslHandshakeApi } from '../../../src/kafka/protocol/apis/17-sasl-handshake.ts';
import { apiVersionsApi } from '../../../src/kafka/protocol/apis/18-api-versions.ts';
import { describeUserScramCredentialsApi } from '../../../src/kafka/protocol/apis/50-describe-user-scram-credentials.ts';
import { alterUserScramCredentialsApi } from '../../../src/kafka/protocol/apis/51-alter-user-scram-credentials.ts';
import { apiByKey } from '../../../src/kafka/protocol/apis.ts';
import { errorCode } from '../../../src/kafka/protocol/errors.ts';
import { encodeRequest } from '../../../src/kafka/protocol/message.ts';
import { TestCluster } from '../broker/cluster.ts';
import { defaultsOf } from '../protocol/arbitraries.ts';
import { bearer, jwt, scram } from './logins.ts';
import { Peer, password, plainToken, ports, securedCluster, securityOf } from './secured.ts';

const failed = { errorCode: errorCode.saslAuthenticationFailed };
const metadata = (peer) => peer.call(metadataApi, 9, { topics: [] });
const isServed = async (peer) => (await metadata(peer)) !== 'disconnected';

describe('listeners that require SASL', () => {
  let cluster: TestCluster;
  const peer = (port) => new Peer(cluster, port);
  beforeAll(async () => {
    ({ cluster } = await securedCluster(securityOf(['alice', 'a,=b']), { brokers: [1, 2] }));
  });

  it('let the nodes replicate', async () => {
    expect(
      await cluster.produce(await cluster.leaderOf('orders', 0), 'orders', 0, ['a']),
    ).toMatchObject({ errorCode: 0 });
    expect((await cluster.metadata(1, ['orders'])).topics[0].partitions[0].isrNodes).toHaveLength(
      2,
    );
  });

  it.each(Object.entries(ports))('serve only ApiVersions before it: %s', async (_, port) => {
    const { apiKeys } = await peer(port).call(apiVersionsApi, 0, {});
    const served = [];
    for (const { apiKey, maxVersion } of apiKeys) {
      const api = apiByKey.get(apiKey);
      const response = await peer(port).call(api, maxVersion, {
        ...defaultsOf(api.request.fields),
        authBytes: new Uint8Array(0),
      });
      if (response !== 'disconnected') served.push(api.name);
    }
    expect(apiKeys.length).toBeGreaterThan(25);
    expect(served).toEqual(['SaslHandshake', 'ApiVersions']);
  });

  it('reject another request in the middle of the exchange', async () => {
    const client = peer();
    await client.handshake('PLAIN');
    const { topics } = await client.call(metadataApi, 9, { topics: [{ name: 'orders' }] });
    expect(topics).toMatchObject([{ errorCode: errorCode.illegalSaslState, partitions: [] }]);
    await cluster.run(0.1);
    expect(client.channel.connected).toBe(false);
  });

  it('reject a node with another secret, and a large frame', async () => {
    const failures = [];
    cluster
      .connect(1, ports.controller, 'a guess')
      .send(apiVersionsApi, 0, {}, 5_000_000, (_, failure) => failures.push(failure));
    await cluster.until('a failure', () => failures.length > 0);
    expect(failures).toEqual(['refused']);
    expect(await cluster.sendBytes(1, Uint8Array.of(0, 8, 0, 1))).toBe('ended');
  });

  it('list their mechanisms for an unknown one', async () => {
    expect(await peer().handshake('GSSAPI')).toEqual({
      errorCode: errorCode.unsupportedSaslMechanism,
      mechanisms: ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'],
    });
  });

  it('check PLAIN', async () => {
    const client = peer();
    expect(await client.login('alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 0 });
    expect(await isServed(client)).toBe(true);
    expect(await client.handshake('PLAIN')).toMatchObject({
      errorCode: errorCode.illegalSaslState,
    });
    const errorMessage = 'Authentication failed: Invalid username or password';
    expect(await peer().login('alice', 'guessed-password')).toMatchObject({
      ...failed,
      errorMessage,
    });
    expect(await peer().login('bob')).toMatchObject({ ...failed, errorMessage });
    const other = peer();
    await other.handshake('PLAIN');
    expect(await other.token(`admin\0alice\0${password}`)).toMatchObject(failed);
    expect(cluster.warnings.join()).toContain('wrong password for "alice"');
    expect(cluster.warnings.join()).not.toMatch(/guessed-password|open-sesame/);
  });

  it('take bare tokens after version 0 of the handshake', async () => {
    const login = async (given) => {
      const token = plainToken('alice', given);
      const greeting = encodeRequest(saslHandshakeApi, 0, 1, null, { mechanism: 'PLAIN' }).slice();
      expect(await cluster.provoke(1, 'broker', greeting)).toBe('answered');
      return cluster.provoke(1, 'broker', Uint8Array.of(0, 0, 0, token.length, ...token));
    };
    expect(await login('wrong')).toBe('closed');
    expect(await login(password)).toBe('answered');
    expect(
      await cluster.provoke(
        1,
        'broker',
        encodeRequest(metadataApi, 1, 2, null, { topics: [] }).slice(),
      ),
    ).toBe('answered');
  });

  it.each([256, 512])('check SCRAM-SHA-%d', async (bits) => {
    const proven = { errorCode: 0, isServerProven: true };
    expect(await scram(peer(), bits, 'alice', password)).toMatchObject(proven);
    expect(await scram(peer(), bits, 'a=2C=3Db', password)).toMatchObject(proven);
    expect(await scram(peer(), bits, 'alice', password, (nonce) => `abc${nonce}`)).toMatchObject(
      proven,
    );
    const errorMessage = `Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-${bits}`;
    expect(await scram(peer(), bits, 'alice', 'wrong')).toMatchObject({ ...failed, errorMessage });
    expect(await scram(peer(), bits, 'bob', password)).toMatchObject({ ...failed, errorMessage });
    expect(await scram(peer(), bits, 'alice', password, () => 'abcREPLAYED')).toMatchObject(failed);
  });

  it('know a user from its creation to its deletion, also after a restart', async () => {
    const salt = Buffer.from('pepper');
    const saltedPassword = pbkdf2Sync('new', salt, 4096, 32, 'sha256');
    const dave = { name: 'dave', mechanism: 1 };
    const alter = async (deletions, upsertions) =>
      (
        await cluster.call(1, alterUserScramCredentialsApi, 0, { deletions, upsertions })
      ).results.map((one) => one.errorCode);
    expect(await alter([], [{ ...dave, iterations: 1, salt, saltedPassword }])).toEqual([
      errorCode.unacceptableCredential,
    ]);
    expect(await alter([], [{ ...dave, iterations: 4096, salt, saltedPassword }])).toEqual([0]);
    cluster.machine(1).crash();
    cluster.machine(1).restart();
    await cluster.run(15);
    await cluster.allBrokersLive();
    expect(await scram(peer(), 256, 'dave', 'new')).toMatchObject({ errorCode: 0 });
    expect(await scram(peer(), 512, 'dave', 'new')).toMatchObject(failed);
    const { results } = await cluster.call(1, describeUserScramCredentialsApi, 0, {
      users: [dave],
    });
    expect(results).toMatchObject([
      { user: 'dave', credentialInfos: [{ mechanism: 1, iterations: 4096 }] },
    ]);
    expect(await alter([dave, { ...dave, name: 'alice' }], [])).toEqual([
      0,
      errorCode.policyViolation,
    ]);
    await cluster.run(1);
    expect(await scram(peer(), 256, 'dave', 'new')).toMatchObject(failed);
  });

  it('check the claims of a token, and end the session with it', async () => {
    const exp = Math.floor(cluster.wallMs / 1000) + 10;
    const rejected = { ...failed, errorMessage: '{"status":"invalid_token"}' };
    for (const token of [
      jwt({ sub: 'eve', exp: exp - 20 }),
      jwt({ sub: 'eve' }),
      jwt({ exp }),
      jwt({ sub: 'eve', exp }, 'RS256', 'c2ln'),
      'opaque',
      jwt(null),
    ]) {
      expect(await bearer(peer(), token), token).toMatchObject(rejected);
    }
    const client = peer();
    const { sessionLifetimeMs } = await bearer(client, jwt({ sub: 'eve', exp }));
    expect(sessionLifetimeMs).toBeGreaterThan(8000);
    await cluster.run(sessionLifetimeMs / 1000 - 0.1);
    expect(await isServed(client)).toBe(true);
    await cluster.run(0.2);
    expect(await isServed(client)).toBe(false);
  });
});

describe('a session with a lifetime', () => {
  it('goes on only if the same user authenticates again', async () => {
    const { cluster, as } = await securedCluster(
      securityOf(['alice', 'bob'], {}, { maxReauthMs: { PLAIN: 5000 } }),
    );
    const [renewed, lapsed, switched] = [await as('alice'), await as('alice'), await as('alice')];
    await cluster.run(4);
    expect(await renewed.login('alice')).toMatchObject({ errorCode: 0, sessionLifetimeMs: 5000 });
    expect(await switched.login('bob')).toMatchObject(failed);
    await cluster.run(2);
    expect([await isServed(renewed), await isServed(lapsed), await isServed(switched)]).toEqual([
      true,
      false,
      false,
    ]);
  });
});

describe('a listener without SASL or TLS', () => {
  it('says what a client has tried', async () => {
    const cluster = new TestCluster({ brokers: [1] });
    await cluster.allBrokersLive();
    expect(await new Peer(cluster).handshake('PLAIN')).toEqual({
      errorCode: errorCode.illegalSaslState,
      mechanisms: [],
    });
    await cluster.sendBytes(1, Uint8Array.of(0x16, 3, 1, 2, 0, 1));
    expect(cluster.warnings.join()).toMatch(
      /tried SASL on a listener without SASL.*TLS handshake, but this listener does not use TLS/,
    );
  });
});
