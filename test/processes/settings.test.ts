import { afterEach, describe, expect, it, vi } from 'vitest';
import { flow, scenario, trial } from '../../src/index.ts';
import { postgres } from '../../src/postgres.ts';
import { batched } from '../../src/processes/process-group.ts';
import { Pacer } from '../../src/processes/real-time/pacer.ts';
import { redis } from '../../src/redis.ts';
import { Wiring } from '../../src/services/commands/wiring.ts';
import { EffectFaults } from '../../src/services/faults/engine/effect-faults.ts';
import { Kernel } from '../../src/sim/kernel.ts';
import { hasRoom } from '../../src/sweep/workers/host-load.ts';
import { id, script } from '../kafka-services/kit.ts';
import { billing } from './kit.ts';

const onRedis = (login) => ({ server: { port: 1, protocol: redis(), login } });
const read = () => [];

it.each([
  [/billing.command: expected the program and its arguments/, { command: 'java -jar a.jar' }],
  [/list each argument separately/, { command: ['node main.js'] }],
  [/missing.js does not exist/, { command: ['node', 'missing.js'] }],
  [/billing.cwd: .* is not a directory/, { cwd: 'missing' }],
  [/give either entry or program, or a command/, { entry: 'main.js' }],
  [/billing.runtime: it applies to an entry/, { runtime: 'bun' }],
  [/billing.env: {{prot}} is unknown/, { env: { A: '{{prot}}' } }],
  [/billing.count: a server does not use it/, { count: 2, server: { port: 1 } }],
  [/billing is a real process/, {}, script({ kind: 'bit-rot', target: 'billing' })],
  [/server.protocol: expected postgres\(\)/, { server: { port: 1, protocol: 'postgres' } }],
  [/server.login: it needs the protocol/, { server: { port: 1, login: {} } }],
  [/login.database: redis\(\) does not/, onRedis({ database: '1' })],
  [/login.authSource: it needs mongodb/, onRedis({ password: 'a', authSource: 'admin' })],
  [/mounts: .*missing does not exist/, { mounts: { '/a': 'missing' } }],
  [/mounts: "\/proc" cannot be replaced/, { mounts: { '/proc': '.' } }],
  [/mounts: .* remove mounts/, { realNetwork: true, hostFiles: true, mounts: { '/a': '.' } }],
  [/only as an output/, {}, { expect: [flow({ from: { read }, to: 'payments', id })] }],
])('rejects a scenario: %s', (message, machine, more = {}) =>
  expect(trial(billing({ realTime: true, ...machine }, more))).rejects.toThrow(message),
);

describe('addresses', () => {
  const wiringOf = (env) => {
    const given = billing({ env });
    const fixed = { host: 'localhost', port: 9092 };
    return new Wiring({
      machines: scenario({ ...given, machines: { ...given.machines, db: postgres() } }).machines,
      brokers: [{ host: 'b1', port: 9092 }],
      routes: [{ address: fixed, target: { host: 'cluster', port: 9092 } }],
      endpoints: [{ host: 'bank', port: 443 }],
      loaded: [],
    });
  };
  const replaced = (env) =>
    wiringOf(env).replace({ words: [], env }, ({ port }) => ({ host: 'lo', port: port + 1 })).env;

  it.each([
    ['b1:9092,127.0.0.1:9092', 'lo:9093,lo:9093'],
    ['postgres://db:5432@db/db', 'postgres://db:5432@lo:5433/db'],
    ['--url=jdbc:postgresql://db:5432/x', '--url=jdbc:postgresql://lo:5433/x'],
    ['https://bank/pay http://billing:3000', 'http://lo:444/pay http://lo:3001'],
    ['{{port:db}}', '5433'],
    ...['db', 'me@db', 'billing:1', 'my-db:5432', 'https://bank.example'].map((one) => [one, one]),
  ])('%s becomes %s', (A, expected) => expect(replaced({ A }).A).toBe(expected));

  it('are found in pairs of variables', () =>
    expect(replaced({ DB_HOST: 'db' })).toEqual({ DB_HOST: 'lo', DB_PORT: '5433' }));

  it('need their real port only if no setting has them', () =>
    expect(
      [{}, { A: 'localhost:9092' }].map((env) => wiringOf(env).fixedOf(['billing']).length),
    ).toEqual([1, 0]));
});

it.each([true, false])(
  'aims no fault at a retry during a real start-up: %s',
  (isStartingInRealTime) => {
    const [faults, actor] = [
      new EffectFaults(10),
      { service: 'a', machine: 'a', isStartingInRealTime },
    ];
    for (const atUs of [0, 1])
      faults.visit(actor, { effect: 'transaction', operation: 'InitProducerId' }, atUs);
    const repeated = faults.seenOn(['a']).filter(({ isRepeated }) => isRepeated);
    expect(repeated).toHaveLength(isStartingInRealTime ? 0 : 1);
  },
);

it('bounds the output that waits for an event', () => {
  const [events, seen] = [[], []];
  const onLine = batched(
    (event) => events.push(event),
    (line) => seen.push(line),
  );
  for (let n = 1; n <= 50_000; n++) onLine(n);
  events[0]();
  expect([events.length, seen[0], seen.at(-1)]).toEqual([1, '[lines dropped]', 50_000]);
});

describe('a slow host', () => {
  afterEach(() => vi.restoreAllMocks());

  it.each([
    [1_000, undefined],
    [3_000, 'busy'],
    [9_000, 'behind'],
  ])('with a stall of %i ms uses no virtual time, and is %s', (stallMs, level) => {
    const clock = vi.spyOn(performance, 'now').mockReturnValue(0);
    const [pacer, after] = [new Pacer(new Kernel(null)), vi.fn()];
    clock.mockReturnValue(stallMs);
    pacer.queue(after)(() => {});
    expect(after.mock.calls[0][0]).toBe(0);
    expect(pacer.strain(0)?.level).toBe(level);
  });
});

it.each([
  [0.1, 1, 4e9, true],
  [0.4, 1, 4e9, false],
  [0.4, 8, 4e9, true],
  [0.1, 1, 5e8, false],
])('at a load of %d from %d trials, with %d bytes free, starts another: %s', (...given) =>
  expect(hasRoom(...given)).toBe(given[3]),
);
