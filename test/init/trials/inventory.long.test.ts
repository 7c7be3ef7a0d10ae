import { readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { keepWorkersWarm } from '../../cli/warm-workers.ts';
import { client, consumer, initOf, server } from './project.ts';

keepWorkersWarm();

it('lists every route, and each verdict repeats the count', async () => {
  const { stdout, written, run, project } = await initOf(`${client}${server}
    app.post('/loans', async (request, response) => {
      await send('loans', JSON.stringify({ id: request.body.id }));
      response.status(202).end();
    });
    app.post('/returns', (_, response) => {
      console.error(new Error('not connected'));
      response.status(202).end();
    });
    app.post('/rooms', (_, response) => response.status(500).end());
    app.delete('/loans/:id', (_, response) => response.end());
    app.listen(3000);`);
  expect(stdout).toContain('1 of 4 routes, topics and programs are checked:');
  expect(stdout).toMatch(/ {2}checked +POST \S+loans: writes to topic loans/);
  expect(stdout).toMatch(/not checked +POST \S+returns: it accepted the samples, logged an error/);
  expect(stdout).toMatch(/not checked +POST \S+rooms: it responded 500/);
  expect(stdout).toMatch(/not checked +DELETE /);
  expect(stdout).toContain('Without faults: pass\n');
  expect(written).not.toContain('complete:');
  expect(written).toMatch(/handled\(\{ from: \{ http: '\S+loans'/);
  expect(readdirSync(project).filter((name) => /^(test|\.ordeal-.*)$/.test(name))).toEqual([]);
  expect((await run()).output).toMatch(/pass \(.*3 of 4 routes, topics and programs not checked/);
});

it('does not fail a service that lacks a file, and prints how to create it', async () => {
  const source = `import { readFileSync } from 'node:fs'; readFileSync(process.cwd() + '/.env');${client}`;
  const { stdout, run } = await initOf(source, { '.env.example': 'A=1' });
  expect(stdout).toContain('cp .env.example .env');
  expect(await run()).toMatchObject({
    code: 2,
    output: expect.stringContaining('the settings of'),
  });
});

const shipper = (check) =>
  client +
  consumer(`const { id, code } = JSON.parse(message.value);
    const { depot } = await (await fetch('https://carrier.example.com/depots/' + id)).json();
    ${check}
    await send('labels', JSON.stringify({ id, depot: depot.zone.toUpperCase() }));`);

it('learns the fields of a response', async () => {
  const { stdout, written } = await initOf(shipper(''));
  expect(written).toContain("body: { depot: { zone: 'sample' } }, guessed: true");
  expect(stdout).toContain('Without faults: pass\n');
});

it('takes records and responses from samples, and names a file that fits nothing', async () => {
  const record = (topic, id) =>
    JSON.stringify({
      topic,
      partition: 0,
      offset: 1,
      key: id,
      payload: JSON.stringify({ id, code: 'QX-7', password: 'made-up-Pw7' }),
    });
  const entry = {
    request: { method: 'GET', url: 'https://carrier.example.com/depots/c1' },
    response: { status: 200, content: { text: '{"depot":{"zone":"QX-9"}}' } },
  };
  const files = {
    'dump.jsonl': `${record('carts', 'c1')}\n${record('carts', 'c2')}`,
    'calls.har': JSON.stringify({ log: { entries: [entry] } }, null, '\t'),
    'other.example.com.json': '{}',
  };
  const check = "if (!/^QX-.QX-.$/.test(code + depot.zone)) throw new Error('invalid');";
  const { stdout, written } = await initOf(shipper(check), files, Object.keys(files));
  expect(stdout).toContain('flow:   carts -> labels');
  expect(stdout).toContain('Without faults: pass\n');
  expect(stdout.match(/[\w.]+(?= fits no input)/g)).toEqual(['other.example.com.json']);
  expect(written).not.toMatch(/guessed|made-up-Pw7/);
});

it('checks the other programs if one cannot run, with the partitions that it saw', async () => {
  const creates = `const admin = kafka.admin();
    await admin.createTopics({ topics: [{ topic: 'labels', numPartitions: 1 }] });`;
  const { stdout, written } = await initOf(
    client + creates + consumer("await send('labels', message.value);"),
    {
      'mailer/package.json': JSON.stringify({ scripts: { start: 'node main.mjs' } }),
      'mailer/main.mjs': `${client} throw new Error('no native addon');`,
    },
  );
  expect(stdout).toContain('not checked  program mailer: it did not run');
  expect(stdout).toContain("init --command 'node mailer/main.mjs'");
  expect(stdout).toContain('Without faults: pass\n');
  expect(written).toContain("{ name: 'labels', partitions: 1 }");
});
