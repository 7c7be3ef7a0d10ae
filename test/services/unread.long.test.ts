/** Bytes that a decoder cannot read are a gap. A record that is missing behind them is no loss. */
import { describe, expect, it } from 'vitest';
import { flow, trial } from '../../src/index.ts';
import { redis } from '../../src/redis.ts';
import { writePackage } from '../node-runtime/stage.ts';
import { hasSupervisor } from '../processes/kit.ts';

const http = 'http://api:3000/orders';

/** It writes each order with an inline command, and asks for no reply from the order `SILENT` on. */
const api = `import { createServer } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
const cache = connect(6379, 'cache').resume();
cache.write('HELLO 3\\r\\nSUBSCRIBE settings\\r\\n');
createServer(async (request, response) => {
  const id = await text(request);
  if (id === process.env.SILENT) cache.write('CLIENT REPLY OFF\\r\\n');
  if (id !== process.env.DROPS) cache.write('SET order:' + id + ' ' + id + '\\r\\n');
  setTimeout(() => response.end(), 100);
}).listen(3000);`;

async function run(env) {
  const entry = `${writePackage({ 'api.mjs': api })}/api.mjs`;
  const { result } = await trial({
    name: 'orders',
    description: 'Every accepted order is in Redis.',
    cluster: false,
    machines: { cache: redis({ real: true }), api: { entry, env, catchUpWithinMs: 1_000 } },
    load: [{ http, perSecond: 5, count: 3, request: (n) => ({ body: `o${n}` }) }],
    expect: [flow({ from: { http }, to: { dependency: 'cache' }, id: ({ value }) => value })],
    faults: {},
    phases: { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 },
  });
  const isGap = (result.warnings ?? []).some(({ rule }) => rule === 'protocol-not-read');
  return { verdict: result.verdict, reason: result.reason, isGap };
}

describe.runIf(hasSupervisor())('a connection that subscribes and writes to a real Redis', () => {
  it.each([
    ['passes', {}, 'pass'],
    ['fails if it drops a record', { DROPS: 'o1' }, 'fail'],
  ])('%s', async (_, env, verdict) => {
    expect(await run(env)).toEqual({ verdict, reason: null, isGap: false });
  });

  it('is inconclusive once its replies are turned off', async () => {
    expect(await run({ SILENT: 'o1' })).toEqual({
      verdict: 'inconclusive',
      reason: expect.stringMatching(/may have been written.*replies are turned off/),
      isGap: true,
    });
  });
});
