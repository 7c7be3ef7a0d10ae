import { expect, it, onTestFinished } from 'vitest';
import { explain, flow, trial } from '../../src/index.ts';
import { postgres } from '../../src/postgres.ts';
import { Ports } from '../../src/processes/ports.ts';
import { redis } from '../../src/redis.ts';
import { id, script } from '../kafka-services/kit.ts';
import { billing, node, phases } from './kit.ts';

it('crashes a process between two requests, and shows its output with the real date', async () => {
  const crash = script({
    kind: 'at-effect',
    target: 'billing',
    actions: ['crash-before'],
    operation: 'Produce payments',
    forMs: 100,
    durationMs: 20_000,
  });
  const outcome = await trial(billing({ env: { BUG: '1' }, realTime: true }, crash));
  const { realTime, violations } = outcome.result;
  expect([realTime, violations[0].about]).toMatchObject([
    true,
    { cause: 'ended-before-output', count: 1 },
  ]);
  const text = explain(outcome);
  expect(text).toMatch(/commits offset.*crashes/s);
  const [, date] = new RegExp(`\\| received {"id":"${violations[0].about.id}"} at (\\d+)`).exec(
    text,
  );
  expect(Math.abs(date - Date.now())).toBeLessThan(3_600_000);
  expect(text).toContain('does not replay exactly');
});

it('serves a port of the source to each instance on the real network, unless it is taken', async () => {
  const ports = new Ports();
  onTestFinished(() => ports.close());
  const at = (port) =>
    billing(
      { count: 2, realNetwork: true, env: { FIXED: `${port}` } },
      { addresses: { cluster: [`localhost:${port}`] } },
    );
  await expect(trial(at(await ports.listen(0)))).rejects.toThrow(/port \d+ is taken/);
  const given = { ...at(await ports.reserve()), phases: { ...phases, chaosMs: 5_000 } };
  const { result } = await trial(given);
  expect(result).toMatchObject({ verdict: 'pass' });
  expect(result.processes.map(({ traffic }) => traffic.delivered > 0)).toEqual([true, true]);
});

const http = 'http://api:3000/';
const read = async ({ store }) =>
  (await (await fetch(`http://${store.address}`)).text()).split('\n').slice(0, -1);
const store = (server = {}) => ({
  command: node('store.mjs', '{{port}}', '{{scratch}}/rows'),
  server: { port: 7000, prepare: ['touch', '{{scratch}}/rows'], ...server },
});
const shop = (machines, to = [{ read }]) => ({
  name: 'shop',
  description: 'Every request is stored once.',
  cluster: false,
  phases,
  faults: {},
  machines: { store: store(), api: api('http://store:7000'), ...machines },
  load: [{ http, perSecond: 3, request: (n) => ({ body: { id: `o${n}` } }) }],
  expect: [flow({ from: { http }, to, id, delivery: 'exactly-once' })],
});
const api = (TARGETS, env = {}) => ({ command: node('api.mjs'), env: { TARGETS, ...env } });

it('connects real and simulated services, servers, stubs and the load', async () => {
  let checks = 0;
  const relay = { entry: node('api.mjs')[1], env: { PORT: '80', TARGETS: 'http://store:7000' } };
  const machines = {
    store: store({ ready: () => ++checks >= 3 }),
    db: postgres({ init: 'create table t (id text)' }),
    cache: redis(),
    relay,
    api: api('http://relay https://bank/charges'),
  };
  const rows = { sql: 'select id from t group by id having count(*) = 2' };
  const given = shop(machines, [{ read }, rows, { http: 'https://bank/charges' }]);
  const { result } = await trial({ ...given, phases: { ...phases, warmUpMs: 15_000 } });
  expect([result.verdict, result.reason]).toEqual(['pass', null]);
  expect(checks).toBeGreaterThanOrEqual(3);
  expect(result.processes[0].output).toEqual(['The server does not support SSL connections']);
});

it('waits for a real server in real time, and connects a service to it and to a stub', async () => {
  let checks = 0;
  const machines = {
    store: store({ ready: () => ++checks >= 3 }),
    api: { ...api('http://store:7000 https://bank/charges'), realTime: true },
  };
  const given = shop(machines, [{ read }, { http: 'https://bank/charges' }]);
  // The store starts empty, and the controls for old records take long in real time.
  const { result } = await trial({ ...given, acceptGaps: ['old-records'] });
  expect([result.verdict, result.reason]).toEqual(['pass', null]);
  expect(checks).toBeGreaterThanOrEqual(3);
});

it('tells a duplicate in a real server by the requests with its id', async () => {
  const outcome = await trial(shop({ api: api('http://store:7000', { TWICE: 'o1' }) }));
  expect(outcome.result.violations).toMatchObject([{ about: { id: 'o1', service: 'api' } }]);
  expect(explain(outcome).match(/api sends a request with o1 to store/g)).toHaveLength(2);
});

it('blames no service for a copy that no request explains', async () => {
  const more = async (machines) =>
    (await read(machines)).flatMap((row) => (row.includes('"o1"') ? [row, row] : row));
  const { result } = await trial(shop({}, [{ read: more }]));
  expect(result.violations).toMatchObject([{ about: { cause: 'repeated-on-the-way' } }]);
});

it.each([
  [
    /billing connects to b1 with TLS/,
    billing({
      command: ['node', '-e', 'tls.connect(+process.env.B_PORT, process.env.B_HOST)'],
      env: { B_HOST: 'b1' },
    }),
  ],
  [/the server store keeps exiting.*ENOENT/, shop({ store: store({ prepare: ['true'] }) })],
  [
    /read\(\) failed: Error: no table/,
    shop({}, [{ read: () => Promise.reject(new Error('no table')) }]),
  ],
  [
    /billing runs, but it used none .* addresses: { cluster/,
    billing(
      {
        // Ordeal would replace the whole address in a command, and then wait for a slow start.
        command: ['node', '-e', 'setInterval(console.log, 500, "localhost:" + 9092, "is down")'],
        realNetwork: true,
      },
      {
        addresses: { billing: ['localhost:9092'] },
        ...script({ kind: 'late-start', target: 'billing', atMs: 0 }),
      },
    ),
  ],
])('is inconclusive: %s', async (reason, given) => {
  const { result } = await trial(given);
  expect(result).toMatchObject({ verdict: 'inconclusive', reason: expect.stringMatching(reason) });
});
