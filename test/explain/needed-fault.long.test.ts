import { expect, it } from 'vitest';
import { flow, scenario } from '../../src/index.ts';
import { timedTrial } from '../../src/sweep/trial/timed-trial.ts';
import { writePackage } from '../node-runtime/stage.ts';

/** Each of its processes drops its twentieth request. */
const api = `import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
let count = 0;
createServer(async (request, response) => {
  const body = await text(request);
  if (++count !== 20) await fetch('http://ledger/orders', { method: 'POST', body });
  response.end();
}).listen(3000);`;

it('does not mark a fault as needed if it only changes which record is lost', async () => {
  const [from, to] = [{ http: 'http://api:3000/orders' }, { http: 'http://ledger/orders' }];
  const given = scenario({
    name: 'api',
    description: 'It forwards orders.',
    cluster: false,
    phases: { warmUpMs: 0, chaosMs: 12_000, calmMs: 0 },
    machines: { api: { entry: `${writePackage({ 'api.mjs': api })}/api.mjs` } },
    faults: { script: [{ kind: 'crash', target: 'api', atMs: 1_100, durationMs: 100 }] },
    load: [{ ...from, perSecond: 4, request: (n) => ({ body: `o${n}` }) }],
    expect: [flow({ from, to, id: ({ value }) => value })],
  });
  const { record } = await timedTrial(given, '1', {}, { locates: true });
  const [{ about, evidence }] = record.violations;
  expect(about.id).not.toBe('o19');
  expect(evidence.filter(({ isNeeded }) => isNeeded)).toEqual([]);
});
