import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it, vi } from 'vitest';
import { supervisorPath } from '../../../src/processes/virtual/executable.ts';
import { messageTypes } from '../../../src/processes/virtual/link.ts';
import { trapsCounter } from '../../../src/processes/virtual/processor.ts';
import { VirtualProcesses } from '../../../src/processes/virtual/virtual-processes.ts';
import { Wiring } from '../../../src/services/commands/wiring.ts';
import { machineSchema } from '../../../src/services/context/machines.ts';
import { intercepted } from '../../../src/services/effects/intercept.ts';
import { Router } from '../../../src/services/observed/router.ts';
import { wallEpochMs } from '../../../src/sim/clock.ts';
import { World } from '../../../src/sim/world.ts';
import { hasSupervisor } from '../kit.ts';

const cwd = mkdtempSync(join(tmpdir(), 'ordeal-calls-'));
const traces = mkdtempSync(join(tmpdir(), 'ordeal-traces-'));
afterAll(() => [cwd, traces].map((one) => rmSync(one, { recursive: true })));
beforeEach(() => void vi.stubEnv('ORDEAL_SUPERVISOR_TRACES', traces));

const isArm = process.arch === 'arm64';
const native = (file) => readFileSync(new URL(`../../../native/${file}`, import.meta.url), 'utf8');

function compiled(name) {
  const source = join(import.meta.dirname, `programs/${name}.c`);
  execFileSync('cc', ['-D_GNU_SOURCE', '-O1', '-w', '-pthread', '-o', name, source], { cwd });
  return `./${name}`;
}

const table = () =>
  String(execFileSync(supervisorPath(), ['--calls']))
    .trim()
    .split('\n')
    .map((line) => line.split(' '));

/** Every host name leads back to the machine, through the simulated network. */
async function supervised(command, seed = String(command), during = () => {}) {
  const world = new World({ seed });
  const [runner, machine] = [new VirtualProcesses(world), world.addMachine('one')];
  const settings = machineSchema.parse({ command, cwd });
  const router = new Router(new Map([['other', ['one', 'one']]]), () => false);
  const run = { lines: [] };
  try {
    const layout = {
      machines: { one: settings },
      brokers: [],
      routes: [],
      endpoints: [],
      loaded: [],
    };
    await runner.open(new Wiring(layout));
    const onOutput = (line) => run.lines.push(line);
    const { program } = await runner.add({
      machine,
      name: 'one',
      settings,
      defaultEnv: {},
      onOutput,
    });
    const onExit = (code) => Object.assign(run, { code });
    machine.start((host) => program(router.routed(intercepted(host, [{ onExit }]))));
    world.schedule(5e6, 'fault', () => during(machine, world));
    await world.runWhile(() => run.code === undefined, command[0] === './virtual' ? 1e10 : 2e7);
    return { ...run, whyInexact: runner.whyInexact, refused: runner.refusedCalls.get('one') };
  } finally {
    await runner.close();
  }
}

describe.runIf(hasSupervisor())('the supervisor', () => {
  it.each([
    ...['time', 'threads', 'descriptors', 'signals', 'files', 'changes', 'family', 'tcp'].map(
      (one) => [one, 'localhost'],
    ),
    ['tcp', 'other'],
  ])('gives the results of the kernel: %s, %s', async (name, host) => {
    const program = compiled(name);
    const lines = String(execFileSync(program, ['localhost'], { cwd }))
      .split('\n')
      .slice(0, -1);
    expect(await supervised([program, host])).toEqual({ lines, code: 0, whyInexact: null });
  });

  it('has had each call that it intercepts in those programs', () => {
    const seen = readdirSync(traces)
      .map((name) => readFileSync(join(traces, name), 'utf8'))
      .join();
    const emulated = table().filter(([, , kind]) => kind === 'emulated');
    expect(emulated.filter(([number]) => !seen.includes(` call ${number} `))).toEqual([]);
  });

  it("has a class for every system call in the host's headers, and for every number between them", () => {
    const macros = execFileSync('cc', ['-dM', '-E', '-'], { input: '#include <sys/syscall.h>' });
    // Two of arm64's macros are limits, and no calls.
    const calls = [...String(macros).matchAll(/__NR_(?!syscalls|arch_specific)(\w+) (\d+)/g)];
    const names = new Map(table().map(([number, name]) => [Number(number), name]));
    expect(calls.length).toBeGreaterThan(isArm ? 290 : 340);
    expect(
      calls.filter(([, name, number]) => names.get(Number(number)) !== name).map(([text]) => text),
    ).toEqual([]);
    const isUnused = (one) =>
      (one >= (isArm ? 295 : 337) && one <= 423) || (isArm && one >= 244 && one <= 259);
    const numbers = [...Array(Math.max(...names.keys())).keys()].filter((one) => !isUnused(one));
    expect(numbers.filter((number) => !names.has(number))).toEqual([]);
  });

  it('names a refused or unknown call, and not an absent one', async () => {
    const { lines, refused } = await supervised([compiled('virtual'), 'refuse']);
    expect(lines.map((line) => line.split('-1 ')[1])).toEqual([
      'Operation not permitted',
      'Function not implemented',
      'Function not implemented',
    ]);
    expect([...refused]).toEqual(['kcmp', 'number 400']);
    expect(
      table()
        .filter(([, name]) => /^(clock_settime|settimeofday)$/.test(name))
        .map((one) => one[2]),
    ).toEqual(['refused', 'refused']);
  });

  it('shows a fixed processor', async ({ skip }) => {
    skip(isArm ? !trapsCounter() : !readFileSync('/proc/cpuinfo', 'utf8').includes('cpuid_fault'));
    const { lines } = await supervised([compiled('virtual'), 'processor']);
    expect(lines).toEqual([isArm ? '0 0 1 1000000000' : '306c3 0 0']);
  });

  it('takes the order of threads, chance, addresses and time from the seed', async ({ skip }) => {
    skip(!trapsCounter());
    const command = [compiled('virtual')];
    const { lines } = await supervised(command, '1');
    expect((await supervised(command, '1')).lines).toEqual(lines);
    expect((await supervised(command, '2')).lines[0].slice(0, 60)).not.toBe(lines[0].slice(0, 60));
  });

  it.each([
    ['no fault', 3601, () => {}],
    ['a jump of the clock', 3541, (machine) => machine.clock.jump(-60_000)],
    [
      'a pause',
      5005,
      (machine, world) => {
        machine.pause();
        world.schedule(5_000_500_000, 'end', () => machine.resume());
      },
    ],
  ])('ends an hour of sleep after %s at %i s', async (_, seconds, fault) => {
    const { lines } = await supervised([compiled('virtual')], '1', fault);
    expect(lines[1] - wallEpochMs / 1000).toBe(seconds);
  });

  it('lets no virtual time pass in a long loop whose counter is in memory', async ({ skip }) => {
    skip(!trapsCounter());
    const run = await supervised([
      compiled('virtual'),
      isArm ? '100000000' : '600000000',
      'compute',
    ]);
    // One read of the time counter costs a microsecond.
    expect(run).toMatchObject({ lines: [isArm ? '1000' : '2000'], whyInexact: null });
  });

  it('lets other threads run while one spins on an atomic swap, in the same way twice', async ({
    skip,
  }) => {
    skip(!trapsCounter());
    const command = [compiled('virtual'), 'swap'];
    const run = await supervised(command);
    expect(run).toMatchObject({ code: 0, whyInexact: null });
    expect(await supervised(command)).toEqual(run);
  });

  it('says that it has preempted a thread', async () => {
    const run = await supervised([compiled('virtual'), 'count']);
    expect(run).toMatchObject({ code: 0, whyInexact: expect.stringContaining('preempted') });
  });

  it('names what it does not support', async () => {
    await expect(supervised([compiled('virtual'), 'block'])).rejects.toThrow(/call sem(timed)?op/);
    await expect(supervised(['sh', '-c', 'kill -STOP $$'])).rejects.toThrow('uses SIGSTOP');
  });
});

it('numbers the messages as the supervisor does', () => {
  const names = native('link.h').match(/(?<=^ {2}M_)\w+/gm);
  expect(names.map((name) => name.toLowerCase())).toEqual(messageTypes);
});
