/** The load and the flows that `init` proposes. Each written scenario also runs, without faults. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { captured } from '../../cli/captured.ts';
import { writePackage } from '../../node-runtime/stage.ts';

const prelude = `import express from 'express';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: ['localhost:9092'] });
const producer = kafka.producer();
await producer.connect();
const send = (topic, value, key) => producer.send({ topic, messages: [{ key, value }] });
const app = express().use(express.json());`;

const consumer = (each: string): string => `
const consumer = kafka.consumer({ groupId: 'pay' });
await consumer.connect();
await consumer.subscribe({ topics: ['carts'], fromBeginning: true });
await consumer.run({ async eachMessage({ message }) { ${each} } });`;

async function init(source: string) {
  const manifest = { name: 'shop', scripts: { start: 'node main.mjs' } };
  const files = { 'package.json': JSON.stringify(manifest), 'main.mjs': `${prelude}\n${source}` };
  const project = writePackage(files);
  symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), join(project, 'node_modules'));
  const { stdout } = await captured('init', project);
  const file = join(project, 'scenarios/shop.ts');
  const written = readFileSync(file, 'utf8');
  const calm = 'faults: {}, phases: { chaosMs: 10_000, calmMs: 0 } });\n';
  writeFileSync(file, written.replace(/\}\);\n$/, calm));
  const reports = join(project, 'reports');
  const run = await captured('run', file, '--runs', '1', '--no-shrink', '--output-dir', reports);
  return { stdout, written, code: run.code, output: run.stdout + run.stderr };
}

it('finds inputs in a path, in a query and in a nested number', async () => {
  const { stdout, code, output } = await init(`
    const accept = (topic, read) => async (req, res) => res.json(await send(topic, read(req)));
    app.get('/say/:message', accept('said', (req) => req.params.message));
    app.get('/find', accept('found', (req) => JSON.stringify({ term: req.query.term })));
    app.get('/count', (req, res) => res.json(1));
    app.post('/carts', async (req, res) => {
      const { customerName, lines } = req.body;
      const sum = lines.reduce((all, line) => all + line.cents * 1, 0);
      res.json(await send('sums', JSON.stringify({ sum })));
    });
    app.listen(3000);`);
  expect(stdout).toMatch(/flow: +GET .*\/say\/:message -> said/);
  expect(stdout).toMatch(/flow: +GET .*\/find -> found/);
  expect(stdout).toMatch(/flow: +POST .*\/carts -> sums/);
  expect(stdout).not.toContain('/count');
  expect(code, output).toBe(0);
});

it('proposes anyOf for two outcomes, and the dead-letter topic that the code names', async () => {
  const each = `const { id } = JSON.parse(message.value);
    if (id === 'o50') return send(\`\${'carts'}.dlq\`, JSON.stringify({ failed: String(message.value) }));
    await send(/[13579]$/.test(id) ? 'declined' : 'accepted', message.value);`;
  const { stdout, written, code, output } = await init(consumer(each));
  expect(stdout).toMatch(/flow: +carts -> (accepted or declined|declined or accepted)/);
  expect(written).toContain("deadLetter: { topic: 'carts.dlq'");
  expect([code, output]).toEqual([0, expect.stringContaining('dead-lettered')]);
});

it('follows the records that a service makes up, and only forwards', async () => {
  const each = "await send('bills', 'Paid: ' + message.value);";
  const { stdout, code, output } = await init(`${consumer(each)}
    setInterval(() => send('carts', JSON.stringify({ id: crypto.randomUUID() })), 500);`);
  expect(stdout.match(/flow: .*/g)).toEqual(['flow:   carts -> bills']);
  expect(code, output).toBe(0);
});

it('does not blame a service for a guessed record that it cannot read', async () => {
  const each = "if (message.value[0] !== 0) throw new Error('unknown magic byte');";
  const { stdout, written, code, output } = await init(consumer(each));
  expect(stdout).toContain('unknown magic byte');
  expect(written).toMatch(/^ +\/\/ +topic: 'carts'/m);
  expect([code, output]).toEqual([2, expect.stringContaining('never delivered a record')]);
});

it('shows the response of a route that accepts only its first request', async () => {
  const { stdout, code } = await init(`let stock = 1;
    app.post('/carts', async (req, res) =>
      stock-- > 0 ? res.json(await send('carts', 'a')) : res.status(410).send('sold out'));
    app.listen(3000);`);
  expect(stdout).toMatch(/POST .*\/carts accepted no series of samples: status 410 sold out/);
  expect(code).not.toBe(1);
});
