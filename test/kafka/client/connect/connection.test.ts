import { describe, expect, it } from 'vitest';
import {
  ConnectionPool,
  endpointOf,
} from '../../../../src/kafka/client/connect/connection-pool.ts';
import type { ClientOptions } from '../../../../src/kafka/client/settings.ts';
import { fetchApi } from '../../../../src/kafka/protocol/apis/01-fetch.ts';
import { apiVersionsApi } from '../../../../src/kafka/protocol/apis/18-api-versions.ts';
import { errorCode } from '../../../../src/kafka/protocol/errors.ts';
import { FakeCluster } from '../fake-cluster.ts';
import { leftBehind, nothing } from '../left-behind.ts';
import { broker, partsOn } from '../parts-on.ts';

async function connecting(options: Partial<ClientOptions> = {}) {
  const cluster = new FakeCluster();
  const { settings } = await partsOn(cluster, options);
  const told: unknown[] = [];
  const pool = new ConnectionPool(settings, () => told.push('change'));
  const connection = pool.get(endpointOf(broker(0)));
  const ask = async (ms = 10) => {
    connection.whenReady((failure) => told.push(failure));
    await cluster.runFor(ms);
    return told.splice(0);
  };
  return { cluster, pool, connection, ask };
}

describe('a connection', () => {
  it('is negotiated once for all who wait, and is then ready at once', async () => {
    const { cluster, connection, ask } = await connecting();
    expect([connection.triedAtUs, await ask(0), connection.ready]).toEqual([-1, [], false]);
    expect(await ask()).toEqual([null, null, 'change']);
    connection.connect();
    expect([await ask(), cluster.seen(apiVersionsApi).length]).toEqual([[null], 1]);
  });

  it('that failed is refused until its backoff is over, and forgets that when ready', async () => {
    const { cluster, connection, ask } = await connecting({ metadataTimeoutMs: 20 });
    cluster.answer(apiVersionsApi, 'silence', { errorCode: errorCode.invalidRequest, apiKeys: [] });
    expect(await ask(25)).toEqual(['timeout', 'change']);
    expect(await ask(60)).toEqual(['refused']);
    expect(await ask(70)).toEqual(['disconnected', 'change']);
    expect([await ask(60), connection.failures]).toEqual([['refused'], 2]);
    expect([await ask(), connection.failures]).toEqual([[null, 'change'], 0]);
  });

  it.each([
    [0, 0, 9],
    [2, 0, 7],
    [9, 0, 5],
    [9, 9, 9],
    [0, 10, -1],
  ])(
    'to a broker of versions 5 to 9, %i back but at least %i, takes %i',
    async (versionsBack, least, version) => {
      const { cluster, connection, ask } = await connecting({ versionsBack });
      const apiKeys = [{ apiKey: fetchApi.key, minVersion: 5, maxVersion: 9 }];
      cluster.answer(apiVersionsApi, { errorCode: 0, apiKeys });
      await ask();
      expect(connection.version(fetchApi, least)).toBe(version);
    },
  );

  it('knows the versions and features of the present broker only', async () => {
    const { cluster, connection, ask } = await connecting();
    const apiKeys = [{ apiKey: fetchApi.key, minVersion: 0, maxVersion: 99 }];
    const finalizedFeatures = [{ name: 'f', minVersionLevel: 1, maxVersionLevel: 2 }];
    const former = { errorCode: 0, apiKeys, finalizedFeatures };
    cluster.answer(apiVersionsApi, former, { errorCode: 0, apiKeys: [] });
    const known = () => [connection.version(fetchApi), connection.feature('f')];
    await ask();
    expect(known()).toEqual([fetchApi.maxVersion, 2]);
    cluster.answer(fetchApi, 'hang up');
    connection.send(fetchApi, 4, { maxWaitMs: 0, minBytes: 0, topics: [] }, 1e6, () => {});
    await cluster.runFor(10);
    await ask();
    expect(known()).toEqual([-1, 0]);
  });
});

describe('a negotiation', () => {
  it('that is refused in version 0 too has failed', async () => {
    const { cluster, ask } = await connecting();
    const refusal = { errorCode: errorCode.unsupportedVersion, apiKeys: [] };
    cluster.answer(apiVersionsApi, refusal, refusal);
    expect(await ask()).toEqual(['disconnected', 'change']);
    const versions = cluster.seen(apiVersionsApi).map(({ version }) => version);
    expect(versions).toEqual([4, 0]);
  });

  it('ends with its pool: who waits is told, and no connection is made any more', async () => {
    const { cluster, pool, ask } = await connecting();
    cluster.answer(apiVersionsApi, 'silence');
    await ask();
    pool.close();
    expect(await ask(1000)).toEqual(['closed', 'closed']);
    const told: unknown[] = [];
    pool.get(endpointOf(broker(1))).whenReady((failure) => told.push(failure));
    expect([told, await leftBehind(cluster)]).toEqual([['closed'], nothing]);
  });
});
