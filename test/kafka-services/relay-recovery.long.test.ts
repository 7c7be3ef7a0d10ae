import { describe, expect, it } from 'vitest';
import { aggregate, handled } from '../../src/index.ts';
import { postgres } from '../../src/postgres.ts';
import { hasSupervisor } from '../processes/kit.ts';
import { billing, paid, program, run, script } from './kit.ts';
import { patient, pause, restart, small, watchPause } from './recovery-kit.ts';

/**
 * Runs a service that commits each record into an outbox, from which a loop sends it. The outbox
 * outlasts a restart. `afterPause` runs once in that loop. `outputOf` may return null for no
 * output.
 */
function relay(afterPause, expected, outputOf = (record) => record) {
  const [outbox, seen, sent] = [[], new Set(), []];
  const service = program(async (api) => {
    const wasPaused = watchPause(api);
    void api.consume({}, (record, commit) => {
      // A control begins again with the first record.
      if (record.n === 0 && seen.has(0)) seen.clear();
      if (!seen.has(record.n)) outbox.push(...[outputOf(record) ?? []].flat());
      seen.add(record.n);
      return commit();
    });
    for (let hasReacted = false; ; await api.sleep(200)) {
      if (wasPaused() && !hasReacted) {
        hasReacted = true;
        await afterPause(api);
      }
      for (; outbox.length > 0; sent.push(outbox.shift().value))
        await api.send('payments', outbox[0]);
    }
  });
  const faults = script(pause, { ...restart, atMs: 20_000, afterRecovery: true });
  return run(service, { ...small, ...faults, ...expected(sent) });
}

const handles = () => ({ expect: [handled({ from: 'orders' })] });
/** A `read` end needs a machine with a command. */
const reading = (ends) => ({
  machines: { idle: { command: ['sleep', '100000'], mayIdle: true } },
  expect: paid(ends),
  // These tests return the outputs from a variable.
  acceptGaps: ['old-records'],
});

const stops = (api) => api.never();
const backsOff = (api) => api.sleep(60_000);

describe('a relay behind an aggregate', () => {
  const counts = (more) => () => ({
    expect: [aggregate({ from: 'orders', to: 'payments', compute: 'count', ...more })],
  });
  const countOf = ({ key, n }) => ({ key, value: `${(n >> 2) + 1}` });

  it('fails if it is stuck, before a restart cures it', async () => {
    const { result } = await relay(stops, counts(), countOf);
    expect(result.violations.map(({ property }) => property)).toEqual(['aggregate-result']);
    expect(result.faults[1].skipped).toMatch(/had not recovered/);
  });

  it('may back off for a minute', async () => {
    const { verdict, result } = await relay(
      backsOff,
      () => ({ ...counts()(), machine: patient }),
      countOf,
    );
    expect([verdict, result.faults[1].tookEffect]).toEqual(['pass', true]);
    expect(result.recoveries.longestMs).toBeGreaterThan(55_000);
  });

  it('delays no fault if the later inputs change no result', async () => {
    const filter = ({ value }) => /"o[0-2]"/.test(value);
    const outputOf = (record) => (filter(record) ? countOf(record) : null);
    const { verdict, result } = await relay(() => {}, counts({ filter }), outputOf);
    expect(verdict).toBe('pass');
    expect(result.faults[1].at - result.faults[0].at).toBeLessThan(20_000);
  });
});

describe.each([
  ['handled', handles],
  ...(hasSupervisor() ? [['a read end', (sent) => reading({ to: { read: () => sent } })]] : []),
])('a relay behind %s', (_, expected) => {
  it('is a gap if only a restart makes it write again', async () => {
    const { warnings } = await relay(stops, expected);
    expect(warnings.find(({ rule }) => rule === 'recovery-not-checked').message).toMatch(
      /writes of billing to topic payments stopped/,
    );
  });
});

it('leaves no fault out for a destination that gets no more writes', async () => {
  const { verdict, warned, result } = await relay(
    () => {},
    handles,
    (record) => (record.n < 5 ? record : null),
  );
  expect([verdict, result.faults[1].tookEffect]).toEqual(['pass', true]);
  expect(warned).not.toContain('recovery-not-checked');
});

it.runIf(hasSupervisor())(
  'does not call the read function of a dead-letter end between faults',
  async () => {
    const sentAtReads = [];
    await relay(
      () => {},
      (sent) => reading({ deadLetter: { read: () => sentAtReads.push(sent.length) && [] } }),
    );
    // The last fault comes after 20 inputs.
    expect(sentAtReads[0]).toBeGreaterThan(20);
  },
);

it('does not wait for a cache file that a service fills beside its output', async () => {
  const service = billing(({ n, value }, { host }) => {
    if (n < 5) host.disk.open('cache', true).write(0, Buffer.from(`${value}\n`));
  });
  const faults = script(pause, { ...restart, atMs: 20_000, afterRecovery: true });
  const { verdict, result } = await run(service, { ...small, ...faults, ...handles() });
  expect(verdict).toBe('pass');
  expect(result.faults[1].at - result.faults[0].at).toBeLessThan(20_000);
});

it('allows a write that each process makes once', async () => {
  const service = program((api) => {
    let isRegistered = false;
    return api.consume({}, async (record, commit) => {
      if (!isRegistered) await api.send('schemas', { key: 'order', value: '{}' });
      isRegistered = true;
      await api.send('payments', record);
      await commit();
    });
  });
  const { verdict, warned } = await run(service, {
    ...small,
    ...handles(),
    topics: [...small.topics, { ...small.topics[0], name: 'schemas' }],
    ...script(pause, { ...restart, atMs: 20_000, afterRecovery: true }),
    phases: { warmUpMs: 0, chaosMs: 30_000, calmMs: 500 },
  });
  expect([verdict, warned.includes('once-per-process')]).toEqual(['pass', true]);
});

it('takes an update of a row as a new output of an aggregate', async () => {
  const init = `create table orders (body text primary key, key text);
    create table counts (key text primary key, value int)`;
  const { verdict, result } = await run(undefined, {
    ...small,
    ...script({ ...pause, atMs: 35_000 }, { ...restart, atMs: 45_000, afterRecovery: true }),
    load: [{ ...small.load[0], perSecond: 20 }],
    machine: { entry: new URL('results/roll-up.mjs', import.meta.url), catchUpWithinMs: 90_000 },
    machines: { db: postgres({ init }) },
    expect: [aggregate({ from: 'orders', to: { sql: 'select * from counts' }, compute: 'count' })],
  });
  expect([verdict, result.faults[1].tookEffect]).toEqual(['pass', true]);
  expect(result.recoveries.longestMs).toBeLessThan(40_000);
});
