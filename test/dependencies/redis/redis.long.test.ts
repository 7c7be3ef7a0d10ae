import { join } from 'node:path';
import { expect, it } from 'vitest';
import { scenario, trial } from '../../../src/index.ts';
import { redis } from '../../../src/redis.ts';
import { base } from '../../kafka-services/kit.ts';

const entry = join(import.meta.dirname, 'packages/redis-counter.cjs');
const given = (machines, script = []) => ({
  ...base,
  load: [],
  workload: { producers: 0, consumers: 0 },
  machines,
  faults: { script },
});

it.each(['ioredis', 'redis'])('serves %s, and loses its data in a crash', async (client) => {
  const machines = { cache: redis(), counter: { entry, args: [client] } };
  const crash = { kind: 'crash', target: 'cache', atMs: 2_200, durationMs: 100 };
  const { result, history } = await trial(given(machines, [crash]), { seed: 1 });
  const counts = history.processes.reports.map(({ facts }) => facts.count);
  expect(counts.slice(0, 2)).toEqual([1, 2]);
  expect(counts.filter((count) => count === 1)).toHaveLength(2);
  expect(result.verdict).toBe('pass');
  expect(result.standIns).toEqual([{ name: 'cache', message: expect.stringContaining('crash') }]);
});

it('accepts any user and password', async () => {
  const app = {
    entry: join(import.meta.dirname, 'packages/redis-auth.mjs'),
    restart: 'on-failure',
  };
  const { history } = await trial(given({ cache: redis(), app }), { seed: 1 });
  expect(history.processes.reports.map(({ facts }) => facts.count)).toEqual([1, 2, 3, 4]);
});

it('rejects the fields of a service', () => {
  expect(() => scenario(given({ cache: { ...redis(), count: 2 } }))).toThrow(
    'machines.cache.count: redis() does not use it: remove it',
  );
});

const runRows = (...args: string[]) => {
  const app = {
    entry: join(import.meta.dirname, 'packages/redis-rows.mjs'),
    args,
    restart: 'on-failure',
  };
  return trial(given({ cache: redis(), app }), { seed: 1 });
};

/** The replies of redis-server 7.0.15 on x86-64. */
const replies = {
  'incrbyfloat k 0.1; incrbyfloat k 0.2': '0.3',
  'hincrbyfloat k f 1.1; hincrbyfloat k f 2.2': '3.3',
  'set k 19.99; incrbyfloat k -9.99': '10',
  'set k 1000.1; incrbyfloat k 0.1': '1000.19999999999999996',
  'incrbyfloat k 0.0000001': '0.0000001',
  'incrbyfloat k 1e30': '1000000000000000000024696061952',
  'incrbyfloat k inf': 'ERR increment would produce NaN or Infinity',
  'set k 9007199254740993; incrbyfloat k 1': '9007199254740994',
  'set k 9007199254740992; incr k': '9007199254740993',
  'rpush k a; lrange k 0 9223372036854775807': 'a',
  'zadd k 1 a; zrangebyscore k -Infinity Infinity': 'a',
  'zadd k infinity a; zscore k a': 'inf',
  'frob k': "ERR unknown command 'frob', with args beginning with: 'k' ",
  'zadd k 0b1 a': 'ERR value is not a valid float',
  "eval return(string.format('%d',1767225600000)) 0": '1767225600000',
  "eval return(('%d'):format('1767225600000.7')) 0": '1767225600000',
  "eval return(redis.call('incrby',KEYS[1],1767225600000123)) 1 k": '1767225600000123',
  "eval return({tonumber('19b76daa800',16),tonumber('0x19b76daa800'),tonumber('zzzzzzzz',36)}) 0":
    '1767225600000,1767225600000,2821109907455',
  "eval error('x') 0":
    'ERR user_script:1: x script: 9851144f39f03a0d597a980c5aa79c80cb696891, on @user_script:1.',
  "eval return(string.format('%016x|%-15i|',1767225600000,-5000000000)) 0":
    '0000019b76daa800|-5000000000    |',
};

it('computes as Redis does', async () => {
  const { history } = await runRows(...Object.keys(replies));
  const got = history.processes.reports.map(({ facts }) => [facts.row, facts.reply]);
  expect(Object.fromEntries(got)).toEqual(replies);
});

it('has a gap if a service handles the error of a missing command', async () => {
  const { result } = await runRows('wait 1 0');
  expect(result.incomplete).toBe(true);
  expect(result.warnings).toContainEqual(
    expect.objectContaining({
      rule: 'refused-call',
      subject: 'app',
      message: expect.stringContaining('the command WAIT'),
    }),
  );
});

it('does not fail a service that cannot go on without a missing command', async () => {
  const app = { entry: join(import.meta.dirname, 'packages/redis-waits.mjs') };
  const { result } = await trial(given({ cache: redis(), app }), { seed: 1 });
  expect(result).toMatchObject({
    verdict: 'inconclusive',
    reason: expect.stringMatching(/the command WAIT.*service-runs does not count/),
  });
});

it.each([
  ['pexpire k 9007199254740993', '53 bits in PEXPIRE'],
  ["eval pcall(struct.pack,'>i8',1) 0", 'struct with integers of more than 4 bytes'],
])('refuses %s, even if the error is caught', async (row, what) => {
  const { result } = await runRows(row);
  expect(result).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining(what) });
});
