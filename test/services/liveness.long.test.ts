import { join } from 'node:path';
import { expect, it } from 'vitest';
import { redis } from '../../src/redis.ts';
import { paid, passes, program, run, script } from '../kafka-services/kit.ts';
import { hasSupervisor } from '../processes/kit.ts';

const probe = { port: 8080, path: '/healthz', periodMs: 500, timeoutMs: 200 };
const probed = (more = {}) => ({ stopWithinMs: 1_000, livenessProbe: { ...probe, ...more } });
const restarts = ({ warnings }) => warnings.find(({ rule }) => rule === 'liveness-restart')?.count;
const entry = join(import.meta.dirname, 'liveness.mjs');

/** Its first process hangs at the record `stuckAt`, and then ignores SIGTERM. */
function consumer(status, stuckAt = -1) {
  let processes = 0;
  return program((api) => {
    const isFirst = processes++ === 0;
    let isStuck = false;
    const accept = (connection) => ({
      onData: () => connection.write(Buffer.from(`HTTP/1.1 ${status(isStuck)} X\r\n\r\n`)),
      onClose() {},
    });
    api.host.network.listen(8080, accept, () => {});
    return api.consume({}, async (record, commit) => {
      isStuck = isFirst && record.n === stuckAt;
      if (isStuck) await Object.assign(api, { onStop() {} }).never();
      await api.send('payments', record);
      await commit();
    });
  });
}
const healthy = () => consumer(() => 200);

it('restarts a stuck consumer only if its probe fails', async () => {
  const fault = script({ kind: 'pause', target: 'b1', atMs: 0, durationMs: 100 });
  const given = { machine: probed(), expect: paid(), ...fault };
  const honest = await run(
    consumer((isStuck) => (isStuck ? 503 : 200), 30),
    given,
  );
  expect(honest).toMatchObject(passes);
  expect(restarts(honest)).toBe(1);
  const blind = await run(
    consumer(() => 200, 30),
    given,
  );
  expect([blind.verdict, restarts(blind)]).toEqual(['fail', undefined]);
});

it('fails a consumer that its probe restarts once without a fault', async () => {
  const stuck = consumer((isStuck) => (isStuck ? 503 : 200), 7);
  expect((await run(stuck, { machine: probed(), expect: paid() })).found).toEqual([
    'service-runs liveness-probe',
  ]);
});

it.each([
  [{ kind: 'pause' }, {}, 1],
  [{ kind: 'pause' }, { startUpWithinMs: 60_000 }, 1],
  [{ kind: 'pause' }, { initialDelayMs: 5_000 }, 1],
  [{ kind: 'pause' }, { initialDelayMs: 9_000 }, undefined],
  [{ kind: 'pause' }, { path: undefined }, undefined],
  [{ kind: 'isolate', from: 'everybody' }, {}, undefined],
])(
  'counts the restarts under the fault %j, with the probe settings %j',
  async (fault, more, count) => {
    const faults = script({ ...fault, target: 'billing', durationMs: 3_500 });
    const outcome = await run(healthy(), { machine: probed(more), ...faults });
    expect([outcome.verdict, restarts(outcome)]).toEqual(['pass', count]);
  },
);

it('gives no pass under faults if the probe never passed', async () => {
  const faults = script({ kind: 'pause', target: 'b1', atMs: 0, durationMs: 100 });
  const outcome = await run(healthy(), { machine: probed({ port: 81 }), ...faults });
  expect(outcome.verdict).toBe('inconclusive');
  expect(outcome.reason).toContain('port 81 was refused. Correct machines.billing.livenessProbe');
});

it.for([{ entry }, { command: ['node', entry, '{{port}}'] }])(
  'fails a service whose probe restarts it without any fault (%#)',
  async (how, { skip }) => {
    if (how.command && !hasSupervisor()) skip();
    const machine = { ...how, ...probed({ port: 8081, headers: { 'X-Probe': 'yes' } }) };
    const phases = { warmUpMs: 0, chaosMs: 10_000, calmMs: 0 };
    const { found, result } = await run(undefined, { machine, phases, sharedFiles: false });
    expect(found).toEqual(['service-runs liveness-probe']);
    const [{ about, evidence }] = result.violations;
    expect(about.error + about.hint).toMatch(/status 503.*machines.billing.livenessProbe/);
    expect(evidence.at(-1)).toMatchObject({ did: 'sigterm', probeFailure: expect.any(String) });
  },
);

it('counts no failure during start-up, and no probe as work', async () => {
  const machine = { entry, ...probed({ port: 8081, startUpWithinMs: 600_000 }) };
  const outcome = await run(undefined, { machine });
  expect(restarts(outcome)).toBeUndefined();
  expect(outcome.reason).toContain('billing never did anything');
});

it.each([redis(), { entry, setUp: true }])('is only for services (%#)', async (other) => {
  const machines = { other: { ...other, livenessProbe: probe } };
  await expect(run(healthy(), { machines })).rejects.toThrow(/other.livenessProbe: .*remove it/);
});
