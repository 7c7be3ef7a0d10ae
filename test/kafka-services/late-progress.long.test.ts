/** Work from before a fault that ends late does not show that a service has recovered. */

import { expect, it } from 'vitest';
import { aggregate, handled } from '../../src/index.ts';
import { base, order, paid, passes, program, run, script } from './kit.ts';
import { patient, pause, restart, small, watchPause } from './recovery-kit.ts';

const given = {
  ...small,
  ...script({ ...pause, atMs: 10_000 }, { ...restart, atMs: 20_000, afterRecovery: true }),
  topics: ['orders', 'payments', 'dead'].map((name) => ({
    ...small.topics[0],
    name,
    partitions: 1,
  })),
  phases: { ...base.phases, chaosMs: 25_000 },
};

it('fails a service that dead-letters all new orders, and pays its last orders late', async () => {
  const service = program((api) => {
    const wasPaused = watchPause(api);
    return api.consume({}, async (record, commit) => {
      if (wasPaused()) await api.send('dead', record);
      else if (record.n > 20 || record.n < 4) await api.send('payments', record);
      else void api.sleep(record.n * 6_000 + 10_000).then(() => api.send('payments', record));
      await commit();
    });
  });
  const { found, result } = await run(service, { ...given, expect: paid({ deadLetter: 'dead' }) });
  expect([found, result.faults[1].tookEffect]).toEqual([['service-recovers flow'], false]);
});

/**
 * It fetches ahead. The record that it has after a pause takes 30 s, and each later one `laterMs`.
 * It sends the number of records so far.
 */
const slowAfterPause = (laterMs) =>
  program((api) => {
    const wasPaused = watchPause(api);
    let [queue, waitMs] = [Promise.resolve(), 30_000];
    return api.consume({}, (record, commit) => {
      queue = queue.then(async () => {
        if (wasPaused()) {
          await (waitMs === Infinity ? api.never() : api.sleep(waitMs));
          waitMs = laterMs;
        }
        await api.send('payments', { key: 'a', value: `${record.offset + 1}` });
        await commit();
      });
    });
  });

const counted = aggregate({ from: 'orders', to: 'payments', compute: 'count' });
const oneKey = [{ ...small.load[0], perSecond: 2, record: (n) => ({ ...order(n), key: 'a' }) }];
it('takes slow progress of an aggregate for a recovery, but not one late record', async () => {
  // The backlog keeps the late record older than the fault.
  const burst = { kind: 'pause', target: 'billing', atMs: 10_000, durationMs: 5_000 };
  const more = {
    ...given,
    ...script(burst, given.faults.script[1]),
    load: oneKey,
    expect: [counted],
  };
  const stuck = await run(slowAfterPause(Infinity), more);
  expect([stuck.verdict, stuck.result.faults[1].tookEffect]).toEqual(['fail', false]);

  const slow = await run(slowAfterPause(2_000), { ...more, machine: patient });
  expect(slow).toMatchObject(passes);
  expect(slow.result.faults[1].at - slow.result.faults[0].at).toBeLessThan(50_000);
});

it('does not delay a scripted fault for a service that writes once a minute', async () => {
  const service = program((api) => {
    const buffer = [];
    void (async () => {
      for (;;) {
        await api.sleep(60_000);
        for (const [record, commit] of buffer.splice(0))
          await api.send('payments', record).then(() => commit());
      }
    })();
    return api.consume({}, (...both) => void buffer.push(both));
  });
  const { result } = await run(service, {
    ...given,
    ...script({ ...pause, atMs: 70_000 }, { ...restart, atMs: 225_000 }),
    machine: patient,
    phases: { ...base.phases, chaosMs: 230_000 },
    expect: [handled({ from: 'orders' })],
  });
  expect(Math.round(result.faults[1].at - result.faults[0].at)).toBe(155_000);
});
