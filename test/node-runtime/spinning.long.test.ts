// @slowest
/** A service in a busy loop is named in the verdict, with the line of the loop. */
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { base, billing, order, paid, passes, run } from '../kafka-services/kit.ts';
import { small } from '../kafka-services/recovery-kit.ts';
import { writePackage } from './stage.ts';

/** It refuses connections to port 1, and never responds on port 2. */
function silentPeer({ network }) {
  const ignore = () => {};
  network.listen(2, () => ({ onData: ignore, onClose: ignore }), ignore);
  return { stop: ignore };
}

/** Runs `code` as line 2 of a server. */
async function spinners(code: string, chaosMs = 1_000): Promise<unknown[]> {
  const source = `const net = require('net'); net.createServer().listen(3000, async () => {\n${code}\n});`;
  const entry = join(writePackage({ 'main.cjs': source, 'package.json': '{}' }), 'main.cjs');
  const given = {
    name: 'app',
    description: 'It listens, and loops.',
    cluster: false,
    faults: {},
    network: { latencyUs: 2_000 },
    phases: { warmUpMs: 0, chaosMs, calmMs: 0 },
    machines: {
      app: { entry, mayIdle: true },
      peer: { program: silentPeer, mayIdle: true, mayBreak: ['service-stops'] },
    },
  };
  const { result } = await trial(given, { seed: 1 });
  return result.violations
    .filter((one) => one.property === 'no-busy-loop')
    .map(({ about, evidence }) => ({ ...about, line: causeOf(evidence)?.site?.line }));
}

it.each([
  'let ready = false; setTimeout(() => { ready = true; }); while (!ready);',
  "for (let attempt = 0; ; attempt++) console.log('waiting');",
  '(function again() { process.nextTick(again); })()',
  '(function again() { queueMicrotask(again); })()',
])('names %s', async (code) => {
  const line = code.includes('again') ? {} : { line: 2 };
  expect(await spinners(code)).toMatchObject([{ machine: 'app', ...line }]);
});

const connect = (then: string): string =>
  `(function again() { net.connect(1, 'peer').on('error', () => ${then}); })()`;

it.each([
  ['running', 'for (;;) await new Promise((done) => setImmediate(done));'],
  ['requests', connect('again()')],
])('names a loop that takes virtual time: %s', async (loop, code) => {
  expect(await spinners(code, 60_000)).toMatchObject([{ machine: 'app', loop, line: 2 }]);
});

it.each([
  "const socket = net.connect(2, 'peer'); setInterval(() => socket.write('x'), 10)",
  'let n = 1e7; while (n > 1e5) n--; (function go() { if (n--) process.nextTick(go); })()',
  'for (const end = Date.now() + 500; Date.now() < end; ) await new Promise(setImmediate);',
  connect('setTimeout(again, 5)'),
])('does not name %s', async (code) => {
  expect(await spinners(code, 30_000)).toEqual([]);
});

it('does not name a consumer whose Fetch requests wait for only 10 ms', async () => {
  const load = [{ topic: 'orders', perSecond: 1, record: order }];
  const phases = { warmUpMs: 0, chaosMs: 30_000, calmMs: 0 };
  const service = billing(undefined, { maxWaitMs: 10 });
  expect(await run(service, { load, phases, expect: paid() })).toMatchObject(passes);
});

it('names a service that repeats a rejected Produce without a pause', async () => {
  const service = billing(async ({ n }, { send }) => {
    while (n === 2) await send('tiny', { value: 'x'.repeat(300) }).catch(() => {});
    return false;
  });
  const [usual] = small.topics;
  const configs = { ...usual.configs, 'max.message.bytes': '200' };
  const topics = [...small.topics, { ...usual, name: 'tiny', configs }];
  const machines = { billing: { program: service } };
  const given = { ...base, ...small, topics, machines, network: { latencyUs: 2_000 } };
  const { violations } = (await trial(given, { seed: 1 })).result;
  expect(violations).toMatchObject([{ property: 'no-busy-loop', about: { loop: 'requests' } }]);
});
