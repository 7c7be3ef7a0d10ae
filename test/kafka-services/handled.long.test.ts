import { symlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describe, expect, it } from 'vitest';
import { flow, handled, trial } from '../../src/index.ts';
import { mongodb } from '../../src/mongodb.ts';
import { redis } from '../../src/redis.ts';
import { checkedNote } from '../../src/report/checked-note.ts';
import { lacks } from '../dependencies/lock-step/kit.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { base, id, topics } from './kit.ts';

const source = (each, before) => `import * as fs from 'node:fs';
import { Kafka } from 'kafkajs';
const kafka = new Kafka({ brokers: process.env.BROKERS.split(','), logLevel: 0 });
const producer = kafka.producer();
const consumer = kafka.consumer({ groupId: process.env.GROUP ?? 'billing', sessionTimeout: 6000, heartbeatInterval: 1000 });
await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
${before}
await consumer.run({ autoCommit: false, async eachMessage({ topic, partition, message }) {
  const { value, offset, key } = message;
  const n = Number(JSON.parse(value).id.slice(1));
  const send = (to) => producer.send({ topic: to, messages: [{ value }] });
  const commit = () => consumer.commitOffsets([{ topic, partition, offset: String(+offset + 1) }]);
  ${each}
} });`;

async function run(each, { before = '', seed = 1, machines = {}, ...more } = {}) {
  const folder = writePackage({ 'main.mjs': source(each, before) });
  symlinkSync(resolve(import.meta.dirname, '../../node_modules'), `${folder}/node_modules`);
  const { faults: _, phases: __, ...rest } = base;
  const billing = { entry: pathToFileURL(`${folder}/main.mjs`), catchUpWithinMs: 40_000 };
  const given = {
    ...rest,
    topics: topics('orders', 'payments', 'other'),
    machines: { billing, ...machines },
    expect: [handled({ from: 'orders' })],
    ...more,
  };
  const { result, plan } = await trial(given, { seed });
  const { violations, warnings = [] } = result;
  return {
    ...result,
    given,
    plan,
    found: violations.map(({ property }) => property),
    note: checkedNote([result]),
    about: violations[0]?.about,
    warned: warnings.map(({ rule }) => rule),
  };
}

const pays = "await send('payments'); await commit();";
const calm = { faults: {}, phases: base.phases };
const lost = (to) => ({
  verdict: 'fail',
  found: ['input-handled'],
  about: { to },
  needsFault: true,
});

describe('handled', () => {
  it.each([
    ['sends before it commits', pays],
    ['filters', "if (n % 3 === 0) await send('payments'); await commit();"],
    ['routes', "await send(n % 2 ? 'payments' : 'other'); await commit();"],
    [
      'sends batches',
      `const all = (held[partition] ??= []);
      if (all.push({ value }) < 3) return;
      await producer.send({ topic: 'payments', messages: all.splice(0) });
      await commit();`,
    ],
  ])('passes a service that %s', async (_, each) => {
    const { verdict, found, exercised } = await run(each, { before: 'const held = {};' });
    expect([verdict, found]).toEqual(['pass', []]);
    expect(exercised).toHaveProperty('input-handled');
  });

  it('fails a service that commits first', async () => {
    expect(await run("await commit(); await send('payments');")).toMatchObject(
      lost('topic payments'),
    );
  });

  it('fails the loss of a second write, unless except names it', async () => {
    const each = `${pays} await send('other');`;
    expect(await run(each)).toMatchObject(lost('topic other'));
    const except = [handled({ from: 'orders', except: ['topic other'] })];
    expect((await run(each, { expect: except })).verdict).toBe('pass');
  });

  it('has a gap for a result that depends on order, which the printed line accepts', async () => {
    const each = "if (seen++ % 7 === 0) await send('payments'); await commit();";
    const { acceptGaps, warned, given } = await run(each, { before: 'let seen = 0;' });
    expect(warned).toContain('depends-on-order');
    expect(acceptGaps.at(-1)).toBe('write-unexplained:topic payments');
    expect((await trial({ ...given, acceptGaps })).result.verdict).toBe('pass');
  });

  it('has a gap for a file beside another write, and fails one that is the only write', async () => {
    const logs = "fs.appendFileSync('orders.txt', value + '\\n');";
    const { reason } = await run(pays + logs);
    expect(reason).toMatch(/secondary-write: .* except: \["[^"]*orders.txt"\]/);
    expect(await run(`await commit(); ${logs}`)).toMatchObject(
      lost(expect.stringContaining('orders.txt')),
    );
  });

  it('excuses an input that goes to a dead-letter topic, and not one that is dropped', async () => {
    const each = (
      onError,
    ) => `const response = await fetch('http://bank/pay', { method: 'POST', body: value }).catch(() => null);
      if (!response?.ok) { ${onError} }
      await commit();`;
    const fault = {
      kind: 'at-effect',
      target: 'billing',
      operation: 'POST bank/pay',
      actions: ['retriable-error'],
      atMs: 1000,
      durationMs: 3000,
    };
    const more = { ...calm, stubs: { 'http://bank': {} }, faults: { script: [fault] } };
    const { verdict, reason, warned } = await run(each("await send('other');"), more);
    expect([verdict, warned], reason).toEqual([
      'pass',
      expect.arrayContaining(['handled-otherwise']),
    ]);
    expect(await run(each(''), more)).toMatchObject(lost(expect.stringContaining('bank/pay')));
  });

  it.each([
    ['tells a tracker only that it failed', "await post('errors', 'failed');", null],
    ['logs its number to a file', "fs.appendFileSync('errors.log', 'o' + n + ' failed\\n');", null],
    ['forwards it', "await post('errors', value);", /^checked delivery and outputs$/],
    [
      'keeps it in a file',
      "fs.appendFileSync('parked', value + '\\n');",
      /^checked delivery and outputs$/,
    ],
    ['keeps it encoded', "fs.appendFileSync('parked', value.toString('hex'));", 'gap'],
    ['forwards it encoded', "await post('errors', value.toString('hex'));", 'gap'],
  ])('checks a service that cannot write a record, and %s', async (_, onError, note) => {
    const fault = {
      kind: 'at-effect',
      target: 'billing',
      operation: 'POST bank/pay',
      actions: ['repeated-error'],
      forMs: 2000,
      atMs: 1000,
      durationMs: 3000,
    };
    const result = await run(
      `if (!(await post('bank/pay', value)).ok) { ${onError} } await commit();`,
      {
        ...calm,
        before: "const post = (to, body) => fetch('http://' + to, { method: 'POST', body });",
        stubs: { 'http://bank': {}, 'http://errors': {} },
        faults: { script: [fault] },
      },
    );
    expect(result).toMatchObject(
      note === 'gap'
        ? { incomplete: true }
        : note
          ? { verdict: 'pass', note: expect.stringMatching(note) }
          : lost('http://bank/pay'),
    );
    expect(result.warned.includes('unread-write')).toBe(onError.includes('hex'));
  });

  it.each([
    [
      'commits without writing',
      "if (!isStopping) await send('payments'); await commit();",
      lost('topic payments'),
    ],
    ['neither writes nor commits', `if (!isStopping) { ${pays} }`, { verdict: 'pass' }],
    [
      'still filters',
      "if (n % 9 === 0) await send('payments'); await commit();",
      { verdict: 'pass' },
    ],
  ])('checks a service that %s after SIGTERM', async (_, each, expected) => {
    const before = `let isStopping = false;
      process.once('SIGTERM', () => { isStopping = true; setTimeout(() => consumer.disconnect().then(() => process.exit(0)), 2000); });`;
    const faults = {
      script: [{ kind: 'restart', target: 'billing', atMs: 1000, durationMs: 3000 }],
    };
    expect(await run(each, { ...calm, before, faults })).toMatchObject(expected);
  });

  it('matches a write by a header, and says so if it cannot match one', async () => {
    // The value passes through a file, so only its text ties the write to the input.
    const before = `fs.writeFileSync('/tmp/spool', '');
      setInterval(() => {
        const lines = fs.readFileSync('/tmp/spool', 'utf8').split('\\n').slice(0, -1);
        fs.writeFileSync('/tmp/spool', '');
        for (const value of lines) producer.send({ topic: 'payments', messages: [{ value }] });
      }, 500);`;
    const record = (n) => ({ value: { id: 'o' }, headers: { ce_id: `event${n}` } });
    const more = {
      ...calm,
      before,
      load: [{ topic: 'orders', record }],
      expect: [handled({ from: 'orders', except: ['file /tmp/spool'] })],
    };
    const spools = (text) => `fs.appendFileSync('/tmp/spool', ${text} + '\\n'); await commit();`;
    expect((await run(spools('message.headers.ce_id'), more)).note).toBe(
      'checked delivery and outputs',
    );
    expect((await run(spools("'receipt'"), more)).reason).toContain(
      'no write to topic payments could be matched',
    );
  });

  it.each([
    ['never commits', "await send('other');"],
    ['writes nothing', 'await commit();'],
  ])('names a second service that %s', async (_, each) => {
    const { given, note } = await run(`if (process.env.GROUP) { ${each} } else { ${pays} }`, calm);
    expect(note).toBe('checked delivery and outputs');
    const audit = { ...given.machines.billing, env: { GROUP: 'audit' } };
    const { result } = await trial({ ...given, machines: { ...given.machines, audit } });
    expect(result.acceptGaps).toContain('service-not-checked:audit');
  });

  it.skipIf(lacks(mongodb())).each([
    ['aborted', 'abortTransaction', lost('collection payments')],
    ['committed', 'commitTransaction', { verdict: 'pass' }],
  ])('checks an update whose transaction is %s after an error', async (_, end, expected) => {
    const each = `const session = mongo.startSession();
      session.startTransaction();
      await mongo.db().collection('payments').updateOne({ _id: 'o' + n }, { $set: { n } }, { upsert: true, session });
      await ((await fetch('http://bank/rate')).ok ? session.commitTransaction() : session.${end}());
      await commit();`;
    const fault = {
      kind: 'at-effect',
      target: 'billing',
      operation: 'GET bank/rate',
      actions: ['retriable-error'],
      atMs: 1000,
      durationMs: 3000,
    };
    const result = await run(each, {
      ...calm,
      before:
        "import { MongoClient } from 'mongodb'; const mongo = new MongoClient(process.env.MONGO_URL);",
      machines: { db: mongodb() },
      stubs: { 'http://bank': {} },
      faults: { script: [fault] },
    });
    expect(result).toMatchObject(expected);
  });

  it('is inconclusive for a service that writes nothing', async () => {
    expect(await run('await commit();', calm)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('no input caused a write'),
    });
  });
});

describe('the baseline', () => {
  it('leads a fault to a rare branch, with a plan that replays as JSON', async () => {
    const each = `if (n % 20 === 19) {
      await consumer.commitOffsets([{ topic, partition, offset: String(+offset + 1) }]);
      return await producer.send({ topic: 'payments', messages: [{ value }] });
    }
    ${pays}`;
    const faults = { service: { without: ['pairs', 'deploys'] } };
    const { given, plan, ...result } = await run(each, { seed: 9, faults });
    expect(result).toMatchObject(lost('topic payments'));
    const again = await trial(given, { seed: 9, plan: JSON.parse(JSON.stringify(plan)) });
    expect(again.result.digest).toBe(result.digest);
  });
});

describe('a guessed value', () => {
  const stubs = (guessed) => ({ 'http://bank': { body: {}, guessed } });
  const asks = "const body = await (await fetch('http://bank/rate')).json();";

  it('makes a failure without faults inconclusive, until it is confirmed', async () => {
    const each = `${asks} body.rate.toFixed(); ${pays}`;
    expect(await run(each, { ...calm, stubs: stubs(true) })).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('the response of http://bank'),
    });
    expect(await run(each, { ...calm, stubs: stubs(false) })).toMatchObject({
      verdict: 'fail',
      needsFault: false,
    });
  });

  it('does not excuse a failure that needs a fault', async () => {
    const each = `${asks} await commit(); await send('payments');`;
    expect(await run(each, { stubs: stubs(true) })).toMatchObject(lost('topic payments'));
  });
});

describe('a flow that ends in files', () => {
  it.each([
    ['', { verdict: 'fail', about: { cause: 'write-lost' } }],
    ['fs.fsyncSync(file);', { verdict: 'pass' }],
  ])('reads what a power loss has left after `%s`', async (sync, expected) => {
    const result = await run(`fs.writeSync(file, value + '\\n'); ${sync} await commit();`, {
      ...calm,
      before: "const file = fs.openSync('out.jsonl', 'a'); fs.fsyncSync(fs.openSync('.', 'r'));",
      expect: [flow({ from: 'orders', to: { file: 'out.jsonl' }, id })],
      faults: { script: [{ kind: 'power-loss', target: 'billing', atMs: 3000, durationMs: 500 }] },
    });
    expect(result, result.reason).toMatchObject(expected);
  });
});

describe('a flow that ends in Redis', () => {
  it.each([
    ['crash', { verdict: 'fail', about: { cause: 'write-lost' } }],
    ['pause', { verdict: 'pass' }],
  ])('reads what a %s has left', async (kind, expected) => {
    const result = await run("await cache.set('order:' + n, value); await commit();", {
      ...calm,
      before: "import { Redis } from 'ioredis'; const cache = new Redis(process.env.REDIS_URL);",
      machines: { cache: redis() },
      expect: [flow({ from: 'orders', to: { dependency: 'cache' }, id })],
      faults: { script: [{ kind, target: 'cache', atMs: 3000, durationMs: 500 }] },
    });
    expect(result, result.reason).toMatchObject(expected);
  });
});
