import { expect, it } from 'vitest';
import { slowHost } from '../../src/harness/check/excuses.ts';
import { trial } from '../../src/index.ts';
import { hasSupervisor } from './kit.ts';

/** After a pause, it responds with 503 for `downMs`. */
const program = `
let [lastMs, untilMs] = [Date.now(), 0];
const tick = () => {
  if (Date.now() - lastMs > 2500) untilMs = Date.now() + Number(process.argv[1]);
  lastMs = Date.now();
};
setInterval(tick, 100);
require('node:http')
  .createServer((_, response) => response.writeHead(tick() ?? lastMs < untilMs ? 503 : 200).end())
  .listen(process.env.PORT);`;

it.runIf(hasSupervisor()).each([
  [3_000, []],
  [600_000, ['service-recovers']],
])(
  'in real time, waits for a route that is down for %i ms',
  // A busy host can also delay the recovery of the correct service.
  { retry: { count: 2, condition: /too slow for real time/ }, timeout: 240_000 },
  async (downMs, found) => {
    const { result } = await trial({
      name: 'api',
      description: 'It rejects requests after a pause.',
      cluster: false,
      complete: false,
      phases: { warmUpMs: 0, chaosMs: 4_000, calmMs: 500 },
      machines: {
        api: {
          command: ['node', '-e', program, `${downMs}`],
          realTime: true,
          catchUpWithinMs: 10_000,
        },
      },
      load: [{ http: 'http://api:3000/orders', perSecond: 1 }],
      faults: { script: [{ kind: 'pause', target: 'api', atMs: 1_000, durationMs: 3_000 }] },
    });
    // On a busy host, the trial is inconclusive, and its violation is listed as excused.
    const isBusy = /too slow for real time/.test(result.reason);
    const excused = (result.anomalies ?? []).filter(({ rule }) => rule === slowHost.name);
    const properties = [...result.violations, ...excused].map(({ property }) => property);
    expect(properties, result.reason).toEqual(found);
    if (!isBusy) expect(result.verdict, result.reason).toBe(found.length > 0 ? 'fail' : 'pass');
  },
);
