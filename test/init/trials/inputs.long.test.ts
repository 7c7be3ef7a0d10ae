/** The load and the flows that `init` proposes. Most written scenarios also run, without faults. */
import { expect, it } from 'vitest';
import { keepWorkersWarm } from '../../cli/warm-workers.ts';
import { client, consumer, initOf, server } from './project.ts';

keepWorkersWarm();

async function init(source: string) {
  const found = await initOf(`${client}\n${server}\n${source}`);
  return { ...found, ...(await found.run()) };
}

it('finds inputs in a path, in a query and in a nested number', async () => {
  const { stdout, code, output } = await init(`
    const accept = (topic, read) => async (req, res) => res.json(await send(topic, read(req)));
    const queryOf = ({ query }) => query;
    app.get('/say/:message', accept('said', (req) => req.params.message));
    app.get('/find', accept('found', (req) => JSON.stringify({ term: queryOf(req).term })));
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
  expect(stdout).toMatch(/not checked +GET \S+\/count/);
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

it('marks a dead-letter topic that no record was seen to go to', async () => {
  const each = "await send(message.value === null ? 'carts.dlq' : 'bills', message.value);";
  const { written } = await initOf(client + consumer(each));
  expect(written).toContain("{ name: 'carts.dlq' }, // TODO");
  expect(written).toMatch(/TODO: This topic is a guess.*\s+deadLetter: { topic: 'carts.dlq'/);
});

it('writes the dead-letter topic that a malformed record goes to, and not a metric', async () => {
  const each = `try { JSON.parse(message.value); } catch {
      console.log('dlq_records_total');
      return send(['set', 'aside'].join('-'), message.value);
    }
    await send('bills', message.value);`;
  const { written, code, output } = await init(consumer(each));
  expect(written).toContain("deadLetter: { topic: 'set-aside'");
  expect(written).not.toMatch(/dlq_records_total|is a guess/);
  expect(code, output).toBe(0);
});

it.each([
  ['in place of it', "send('carts.invalid', text)", /went to carts.invalid.*\s+deadLetter/],
  ['after it', "send('carts.dlq', text).then(() => send('alerts', text))", /^(?!.*is a guess)/s],
])('keeps a dead-letter topic if a malformed record goes to another %s', async (_, call, note) => {
  const each = `const text = message.value;
    try { JSON.parse(text); } catch { return ${call}; }
    await send('bills', text).catch(() => send('carts.dlq', text));`;
  const { written } = await initOf(client + consumer(each));
  expect(written).toContain("deadLetter: { topic: 'carts.dlq'");
  expect(written).toMatch(note);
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

it('learns the types, constants and headers that handlers and validators expect', async () => {
  const { stdout, written, code, output } = await init(`import * as z from 'zod';
    const kinds = { Paid: 'order.paid' };
    const line = z.object({ sku: z.uuid(), units: z.number().min(5) });
    const schema = z.strictObject({ who: z.email(), mode: z.enum(['air']), lines: z.array(line).min(1) });
    app.post('/strict', async (req, res) => {
      const { data, error } = schema.safeParse(req.body);
      error ? res.status(400).json(error.issues) : res.json(await send('strict', data.who));
    });
    app.post('/plain', async ({ body, headers }, res) => {
      if (!headers['x-tenant'] || typeof body.weightClass !== 'number') return res.sendStatus(400);
      if (!['road'].includes(body.via) || !Array.isArray(body.stops)) return res.sendStatus(400);
      res.json(await send('plain', body.sender.email.toLowerCase()));
    });
    app.post('/pass', async (req, res) => res.json(await send('carts', JSON.stringify({ data: req.body }))));
    app.listen(3000);
    ${consumer(`const { data } = JSON.parse(message.value);
      switch (data.kind) { case kinds.Paid: await send('paid', data.invoiceId); }`)}`);
  expect(stdout).toMatch(/flow: +POST .*\/strict -> strict/);
  expect(stdout).toMatch(/flow: +POST .*\/plain -> plain/);
  expect(stdout).toMatch(/flow: .*-> paid/);
  expect(written).toContain("kind: 'order.paid'");
  expect(code, output).toBe(0);
});

it('learns a record on which the consumer first throws', async () => {
  const each = `const event = JSON.parse(message.value);
    if (event.type !== 'placed') throw new Error('unknown event');
    for (const part of event.parts) await send('parts', JSON.stringify({ of: event.orderId, n: part.cents }));`;
  const { stdout, written, code, output } = await init(consumer(each));
  expect(stdout).toContain('flow:   carts -> parts');
  expect(stdout).not.toContain('Obstacles');
  expect(written).toMatch(/type: 'placed', parts: \[\{ cents: 10 \}\]/);
  expect(code, output).toBe(0);
});

it('sends the mutations of a GraphQL server, and needs no output for one with errors', async () => {
  const string = { kind: 'NON_NULL', ofType: { kind: 'SCALAR', name: 'String' } };
  const input = { kind: 'NON_NULL', ofType: { kind: 'INPUT_OBJECT', name: 'In' } };
  const args = [{ name: 'input', type: input }];
  const fields = ['place', 'deleteOrder'].map((name) => ({ name, type: string, args }));
  const types = [
    { kind: 'OBJECT', name: 'Mutation', fields },
    { kind: 'INPUT_OBJECT', name: 'In', inputFields: [{ name: 'title', type: string }] },
    { kind: 'SCALAR', name: 'String' },
  ];
  const schema = { data: { __schema: { mutationType: { name: 'Mutation' }, types } } };
  const { stdout, written, code, output } = await init(`
    app.use('/graphql', async ({ body: { query, variables } }, res) => {
      if (query.includes('__schema')) return res.json(${JSON.stringify(schema)});
      if (variables.input.title.endsWith('40')) return res.json({ errors: [{ message: 'no' }] });
      await send('carts', variables.input.title);
      res.json({ data: { place: 'ok' } });
    });
    app.listen(3000);`);
  expect(stdout).toMatch(/flow: +POST .*\/graphql\?op=place -> carts/);
  expect(written).toContain('mutation($input: In!) { place(input: $input) }');
  expect(written).toMatch(/op=deleteOrder': 'it was not tried, because it may delete/);
  expect(stdout).toContain('1 of 2 routes, topics and programs are checked');
  expect([code, output]).toEqual([0, expect.stringContaining('request-not-accepted')]);
});

it('ends flows in a Redis queue, an outside call and a file, but not in a cache', async () => {
  const each = `const { id } = JSON.parse(message.value);
    await redis.set('seen:' + id, '1');
    await redis.rpush('jobs', JSON.stringify({ data: JSON.stringify({ id }) }));
    await fetch('https://texts.example/send/' + id, { method: 'POST' });
    appendFileSync('/tmp/done.txt', 'done ' + id + '\\n');`;
  const { stdout, code, output } = await init(`import { appendFileSync } from 'node:fs';
    import { Redis } from 'ioredis';
    const redis = new Redis(process.env.REDIS_URL);
    ${consumer(each)}`);
  expect(stdout.match(/(?<=flow: +carts -> ).*/g)?.sort()).toEqual([
    'POST https://texts.example/send/*',
    'cache list jobs',
    'file /tmp/done.txt',
  ]);
  expect(code, output).toBe(0);
});
