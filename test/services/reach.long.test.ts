/** A fault excuses a service only if it can reach it. */
import { describe, expect, it } from 'vitest';
import { hunt, trial } from '../../src/index.ts';
import { base, billing, program, run, script } from '../kafka-services/kit.ts';

const idle = { program: program((api) => api.never()), mayIdle: true };
const member = { program: billing(), mayIdle: true };
const pause = (target: string, atMs = 0) => ({ kind: 'pause', target, atMs, durationMs: 100 });

describe('a service that exits three times', () => {
  const crashing = () => {
    let exits = 0;
    return billing(({ n }, { host }) => n > 25 && exits++ < 3 && host.exit(1, 'a bug'));
  };
  const phases = { warmUpMs: 0, chaosMs: 30_000, calmMs: 500 };

  it.each([
    ['a bystander', 'other', idle, false],
    ['a member of its group', 'other', member, true],
    ['a broker', 'b1', idle, true],
  ])('after a pause of %s', async (_, target, other, isExcused) => {
    const given = { machines: { other }, phases, ...script(pause(target), pause(target, 10_000)) };
    const { verdict, warned } = await run(crashing(), given);
    expect([verdict, warned.includes('exit-during-fault')]).toEqual([
      isExcused ? 'pass' : 'fail',
      isExcused,
    ]);
  });
});

it.each([
  ['other', ['service-stops keeps-consuming']],
  ['b1', []],
])('checks a process that ignores SIGTERM once, after a pause of %s', async (target, expected) => {
  let starts = 0;
  const deaf = (host, told) => {
    const running = billing()(host, told);
    return starts++ === 0 ? { stop() {} } : running;
  };
  const restart = { kind: 'restart', target: 'billing', atMs: 500 };
  const given = { machine: { stopWithinMs: 500 }, machines: { other: idle } };
  expect((await run(deaf, { ...given, ...script(pause(target), restart) })).found).toEqual(
    expected,
  );
});

describe('the library, as the commands,', () => {
  it('runs a plan under its own seed', async () => {
    const given = { ...base, machines: { billing: member } };
    const { plan, result } = await trial(given, { seed: 7 });
    expect((await trial(given, { plan })).result).toMatchObject({
      seed: '7',
      digest: result.digest,
    });
    expect((await trial({ ...given, plan })).result.seed).toBe('7');
  });

  it('does not report a hunt without a conclusive trial as clean', async () => {
    const given = { ...base, load: [], machines: { billing: { program: idle.program } } };
    await expect(hunt(given, { trials: 1 })).rejects.toThrow(/conclusive: billing never did/);
  });
});

it('stops a load that would pass 2 GiB', async () => {
  const record = () => ({ value: 'x'.repeat(200_000) });
  const load = [{ topic: 'orders', perSecond: 1_000, record }];
  const { reason } = await run(
    billing(() => true),
    { load },
  );
  expect(reason).toContain('load: it would take 2.8 GiB across all replicas');
});
