import { symlinkSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { ScenarioFolder } from '../cli/scenario-folder.ts';
import { capturedIn, keepWorkersWarm } from '../cli/warm-workers.ts';
import { writeForwarder } from '../processes/forwarder.ts';
import { hasSupervisor } from '../processes/kit.ts';
import { client, consumer, server } from './trials/project.ts';

keepWorkersWarm();
const folder = new ScenarioFolder();
afterAll(() => folder.remove());
symlinkSync(resolve(import.meta.dirname, '../../node_modules'), folder.file('node_modules'));

let count = 0;
const carts = "{ topic: 'carts', record: (n) => ({ value: { id: 'c' + n } }) }";

function write(source, { load = carts, machines = '', checks = [] } = {}) {
  const name = `shop${++count}`;
  folder.write(`${name}.mjs`, source);
  return folder.write(
    `${name}.ts`,
    `import { flow, handled } from 'ordeal';
    import { postgres } from 'ordeal/postgres';
    import { redis } from 'ordeal/redis';
    import { schemaRegistry } from 'ordeal/schema-registry';
    export default { name: '${name}', description: 'A service takes orders.',
      topics: [{ name: 'carts' }, { name: 'orders' }, { name: 'dead' }],
      machines: { ${machines} api: { entry: new URL('./${name}.mjs', import.meta.url), catchUpWithinMs: 5000 } },
      addresses: { cluster: ['localhost:9092'] }, stubs: { 'http://bank': {} },
      faults: {}, phases: { chaosMs: 1000, calmMs: 0 }, load: [${load}], expect: [${checks.join('')}] };`,
  );
}

async function tried(...words) {
  const { code, stdout, stderr } = await capturedIn(folder, 'try', '--json', ...words);
  return { code, stderr, ...JSON.parse(stdout || '{}') };
}

const shop = `${client} ${server}
  import * as fs from 'node:fs';
  import { Redis } from 'ioredis';
  import pg from 'pg';
  const [pool, cache] = [new pg.Pool(), new Redis(process.env.REDIS_URL)];
  app.post('/orders', async ({ body: { id } }, response) => {
    await pool.query('insert into orders (ref) values ($1)', [id]);
    await send('orders', JSON.stringify({ order: { id } }));
    await cache.set('order:' + id, 'new');
    await fetch('http://bank/pay', { method: 'POST', body: JSON.stringify({ id }) });
    fs.appendFileSync('out', JSON.stringify({ id }) + '\\n');
    console.log('stored', id);
    response.sendStatus(201);
  }).listen(3000);`;
const withServers = {
  load: "{ http: 'http://api:3000/orders', request: (n) => ({ body: { id: 'o' + n } }) }",
  machines: "db: postgres({ init: 'create table orders (ref text not null)' }), cache: redis(),",
};

it('suggests flows that then cover each write, and that pass a run', async () => {
  const first = await tried(write(shop, withServers));
  expect(first).toMatchObject({ code: 0, log: [{ service: 'api', text: 'stored o0' }] });
  expect(first.effects.map(({ site, checks }) => [site.line, checks])).toEqual(
    [12, 5, 14, 15, 16].map((line) => [line, []]),
  );
  expect(first.suggestions.at(-1)).toMatch(/^flow\({ from: { sql: .* to: { topic: 'orders'/);
  const file = write(shop, { ...withServers, checks: first.suggestions });
  const second = await tried(file);
  expect(second).toMatchObject({ code: 0, suggestions: [] });
  expect(second.effects.map(({ checks }) => checks.length)).toEqual([1, 2, 1, 1, 1]);
  const { code, stdout } = await capturedIn(
    folder,
    'run',
    file,
    '--seed=1',
    '-j',
    '1',
    '--no-shrink',
  );
  expect(code, stdout).toBe(0);
});

it("shows a server's error for a sample", async () => {
  const sample = folder.write('wrong.json', '{ "name": "\\u001b[2J" }');
  const { code, stdout } = await capturedIn(
    folder,
    'try',
    write(shop, withServers),
    '--sample',
    sample,
  );
  expect([code, stdout]).toEqual([
    2,
    expect.stringMatching(/mjs:12; rejected: .*null value in column "ref".*status 500/s),
  ]);
});

const ordered =
  "flow({ from: 'carts', to: 'orders', deadLetter: 'dead', id: (one) => JSON.parse(one.value).id })";
const forwards = client + consumer("await send('orders', message.value);");

it.each([
  ['api did not start', "throw new Error('TOKEN is not set');"],
  ['no service received it', client + consumer('', 'orders')],
  [
    'no write is known to come from it',
    `${client}${consumer('')} setInterval(() => fetch('http://bank/alive', { method: 'POST' }), 1000);`,
  ],
  ['it went to the dead letters', client + consumer("await send('dead', message.value);")],
  ['id returned undefined', client + consumer("await send('orders', '{}');")],
  [
    'c0 never reached orders: api was the last to have it',
    client + consumer("await fetch('http://bank', { method: 'POST', body: message.value });"),
  ],
  [
    'never reached prices',
    client +
      consumer(
        "await fetch('http://prices').catch(() => {}); await send('orders', message.value);",
      ),
  ],
])('exits with 2 if %s', async (reason, source) => {
  expect(await tried(write(source, { checks: [ordered] }))).toMatchObject({
    code: 2,
    handled: false,
    reason: expect.stringContaining(reason),
  });
});

const pool = `${client} import * as fs from 'node:fs'; import pg from 'pg'; const pool = new pg.Pool();`;
const insert = (ref) => `await pool.query("insert into orders values (${ref})").catch(() => {});`;

it.each([
  ['no write is known to come from it', "fs.appendFileSync('app.log', message.value + '\\n');"],
  [
    'its last call to db was rejected',
    `${insert("'c0'") + insert('null')} await send('dead', message.value);`,
  ],
  [null, insert('null') + insert("'c0'")],
])('gives the reason %s without any check', async (reason, each) => {
  const file = write(pool + consumer(each), { machines: withServers.machines });
  expect(await tried(file)).toMatchObject({ reason });
});

it('names a field of the input that its Avro schema lacks', async () => {
  const schema = JSON.stringify({ type: 'record', name: 'Cart', fields: [] });
  const file = write(forwards, {
    machines: `registry: schemaRegistry({ schemas: [{ subject: 'carts', schema: ${schema} }] }),`,
    load: carts.replace('record:', "valueSchema: { subject: 'carts' }, record:"),
  });
  expect(await tried(file)).toMatchObject({ code: 64, stderr: expect.stringContaining('Cart.id') });
});

it('suggests no id that recurs in the load', async () => {
  const load = "{ topic: 'carts', record: (n) => ({ value: { shopId: 's7', cartId: 'c' + n } }) }";
  const { suggestions } = await tried(write(forwards, { load }));
  expect(suggestions).toEqual([expect.stringContaining('.cartId')]);
});

it('does not show an update beside an insert as checked', async () => {
  const each = `${insert("'c0'")} await pool.query('update orders set ref = ref');`;
  const more = { machines: withServers.machines, checks: ["handled({ from: 'carts' })"] };
  const { effects } = await tried(write(pool + consumer(each), more));
  expect(effects.map(({ checks }) => checks)).toEqual([['handled carts'], []]);
});

it('sends a kcat line with an unknown field as a record, and other samples as bytes', async () => {
  const line = {
    topic: 'carts',
    partition: 0,
    offset: 1,
    tstype: 'create',
    ts: 1,
    leader_epoch: 0,
    key: 'k',
    payload: '{"id":"x7"}',
  };
  const exported = folder.write('kcat.jsonl', JSON.stringify(line));
  expect(await tried(write(forwards, { load: '' }), '--sample', exported)).toMatchObject({
    code: 0,
    input: { key: 'k', value: line.payload },
  });
  writeFileSync(folder.file('bytes'), Uint8Array.of(0, 255, 10));
  const hex = client + consumer("await send('orders', message.value.toString('hex'));");
  expect(await tried(write(hex), '--sample', 'bytes')).toMatchObject({
    code: 0,
    effects: [{ text: '00ff0a' }],
  });
});

it.runIf(hasSupervisor())('follows the input of a real process', async () => {
  expect(await tried(writeForwarder(folder))).toMatchObject({
    code: 0,
    effects: [{ ofInput: true, checks: [expect.stringMatching(/^flow /)] }],
  });
});

it.each([
  ['--input: name one of carts', () => [write(forwards), '--input', 'other']],
  ['--sample: line 1', () => [write(forwards), '--sample', folder.write('cut.json', '{ "id": ')]],
  ['--sample: ENOENT', () => [write(forwards), '--sample', 'absent']],
  ['try needs a service', () => ['calm.ts']],
  ['no scenario in scenarios/', () => []],
])('rejects bad input: %s', async (message, words) => {
  expect(await tried(...words())).toMatchObject({
    code: 64,
    stderr: expect.stringContaining(message),
  });
});

it('prints a refused call that the service caught, although the input was handled', async () => {
  const each = `await send('orders', message.value);
    try { (await import('node:child_process')).execSync('true'); } catch {}`;
  const file = write(client + consumer(each, 'carts'), { checks: ["handled({ from: 'carts' })"] });
  const { code, stdout } = await capturedIn(folder, 'try', file);
  expect([code, stdout]).toEqual([
    2,
    expect.stringMatching(/inconclusive\n.*refused-call: .*execSync/),
  ]);
});
