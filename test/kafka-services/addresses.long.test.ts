import { describe, expect, it } from 'vitest';
import { scenario } from '../../src/index.ts';
import { schemaRegistry } from '../../src/schema-registry.ts';
import { base, passes } from './kit.ts';
import { fixture, runApp, steps } from './steps-kit.ts';

const fetching = (...urls: string[]) => steps(['sleep 500', ...urls.map((url) => `fetch ${url}`)]);

describe('addresses', () => {
  it.each(['localhost:9092', '127.0.0.1:9092', 'Kafka.example.test:29092'])(
    'leads %s to the cluster',
    async (BROKERS) => {
      const outcome = await runApp(
        { entry: fixture('api.mjs'), env: { BROKERS } },
        {
          addresses: { cluster: ['localhost:9092', 'kafka.example.test:29092'] },
          load: [{ http: 'http://app:3000', count: 2, request: () => ({ body: {} }) }],
        },
      );
      expect(outcome).toMatchObject(passes);
    },
  );

  it('leads any port to that of a dependency', async () => {
    const outcome = await runApp(fetching('http://localhost:18081/subjects'), {
      machines: { registry: schemaRegistry() },
      addresses: { registry: ['localhost:18081'] },
    });
    expect(outcome).toMatchObject({ ...passes, values: ['200 []'] });
  });

  it.each(['web:3000', 'shop:3000', 'localhost:8080'])('spreads %s over instances', async (to) => {
    const outcome = await runApp(fetching(`http://${to}`, `http://${to}`), {
      machines: { web: steps(['listen 3000'], { count: 2 }) },
      addresses: { web: ['shop:3000'], 'web:3000': ['localhost:8080'] },
    });
    expect(outcome).toMatchObject({ ...passes, values: ['200 web1', '200 web2'] });
  });

  it("prefers a process's own port", async () => {
    const { values } = await runApp(steps(['listen 80', 'sleep 500', 'fetch http://localhost']), {
      machines: { web: steps(['listen 80']) },
      addresses: { web: ['localhost:80'] },
    });
    expect(values).toEqual(['200 app']);
  });

  it.each([
    [{ addresses: { db: ['db:1'] } }, 'addresses.db: use one of cluster, app'],
    [{ addresses: { app: ['shop'] } }, 'expected a host and a port'],
    [{ addresses: { app: ['shop:70000'] } }, 'a port is from 1 to 65535'],
    [{ addresses: { 'app:0': ['shop:1'] } }, 'a port is from 1 to 65535'],
    [{ addresses: { 'cluster:1': ['kafka:1'] } }, 'remove the port'],
    [{ addresses: { cluster: ['localhost:1'], app: ['127.0.0.1:1'] } }, 'already leads to cluster'],
    [{ addresses: { app: ['bank:80'] }, stubs: { 'http://bank': {} } }, 'also an outside service'],
    [{ stubs: { 'http://app': {} } }, 'stubs: "app" is a machine'],
    [{ stubs: { bank: {} } }, 'expected a URL'],
    [{ load: [{ http: 'http://shop' }] }, 'load.0.http: no service is at shop'],
    [{ load: [{ http: 'http://app', topic: 'orders' }] }, 'give either topic or http'],
    [{ load: [{ ...base.load[0], retries: 1 }] }, 'load.0.retries: it applies to a load with http'],
    [{ load: [{ ...base.load[0], database: 'db' }] }, 'a load with table or collection: remove it'],
    [
      { load: [{ table: 'outbox', preload: true }] },
      'load.0.preload: it applies to a load with topic',
    ],
    [{ load: [{ table: 'outbox' }] }, 'load.0.row: add a function'],
    [{ load: [{ collection: 'outbox' }] }, 'load.0.collection: it needs a database: add mongodb()'],
  ])('rejects %j', (more, message) => {
    expect(() => scenario({ ...base, machines: { app: steps([]) }, ...more })).toThrow(message);
  });
});

describe('stubs', () => {
  it.each(['https://rates.example.test', 'http://localhost:4000', 'http://127.0.0.1:4000'])(
    'respond at %s, by the longest URL',
    async (url) => {
      const app = steps([`fetch ${url}/usd`, `fetch ${url}/eur/1`, `header ${url}`]);
      const stubs = {
        [url]: { body: { rate: 2 }, headers: { 'X-Rate': '2' } },
        [`${url}/eur`]: ({ method }) => ({ status: 404, body: method }),
      };
      const outcome = await runApp(app, { stubs });
      expect(outcome).toMatchObject({ ...passes, values: ['200 {"rate":2}', '404 GET', '2'] });
      expect(outcome.result.standIns.map(({ name }) => name)).toContain(url);
    },
  );

  it('share a port under two names of localhost', async () => {
    const stubs = { 'http://localhost/a': { body: 'a' }, 'http://127.0.0.1/b': { body: 'b' } };
    const { values } = await runApp(fetching(...Object.keys(stubs)), { stubs });
    expect(values).toEqual(['200 a', '200 b']);
  });

  it.each([
    [async () => ({ status: 500 }), 'it is a promise'],
    [() => ({ rate: 2 }), 'rate'],
  ])('make the trial inconclusive if a function returns no response', async (stub, message) => {
    const outcome = await runApp(fetching('http://bank'), { stubs: { 'http://bank': stub } });
    expect(outcome.verdict).toBe('inconclusive');
    expect(outcome.reason).toContain(message);
  });
});
