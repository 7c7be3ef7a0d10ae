import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { flow } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { postgres } from '../../src/postgres.ts';
import { redis } from '../../src/redis.ts';
import { fixes, linkTo, sectionOf } from '../../src/report/fix-guide.ts';
import { sequenceSection } from '../../src/report/html/sequence.ts';
import { describeFailure } from '../../src/report/terminal.ts';
import { billing, order, paid, program, run, script, topics } from '../kafka-services/kit.ts';
import { fixture } from '../kafka-services/steps-kit.ts';

const stage = (words: string) => ({
  entry: fixture('hops.mjs'),
  args: words.split(' '),
  catchUpWithinMs: 4_000,
});
const strict = paid({ delivery: 'exactly-once', order: 'per-key' });

async function pipeline(first: string, last: string | null, servers = {}, more = {}) {
  const machines = { ...servers, billing: stage(first), ...(last && { last: stage(last) }) };
  const phases = { warmUpMs: 0, chaosMs: 2_000, calmMs: 0 };
  const { about, result } = await run(null, { machines, phases, expect: strict, ...more });
  const { evidence } = result.violations[0];
  const text = describeFailure(result, '');
  return {
    about,
    blamed: `${about.service} ${about.cause}`,
    line: causeOf(evidence)?.site?.text,
    text,
    evidence,
  };
}

describe('through an outbox', () => {
  const db = postgres({ init: 'create table outbox (n serial, value text)' });

  it('blames the relay that deleted the row', async () => {
    const { blamed, line, text } = await pipeline('orders insert', 'outbox drop', { db });
    expect(blamed).toBe('last dropped');
    expect(line).toContain('drop:');
    expect(text).toMatch(/insert into outbox.*\n.*select \*.*\n.*→ DELETE 1/);
  });

  it('records the statement that met an injected error', async () => {
    const fault = { kind: 'at-effect', target: 'billing', actions: ['retriable-error'] };
    const { history } = await run(null, {
      machines: { db, billing: stage('orders insert') },
      ...script({ ...fault, operation: 'INSERT outbox', choice: 0 }),
    });
    expect(history.observed.of('sql').find(({ error }) => error)).toMatchObject({
      text: expect.stringContaining('insert into outbox'),
      parameters: [expect.stringContaining('"id"')],
      error: '40P01: deadlock detected',
    });
  });

  it('blames the writer if there is no row', async () => {
    const { blamed, text } = await pipeline('orders skipInsert', 'outbox pay', { db });
    expect(blamed).toBe('billing dropped');
    expect(text).toContain('skipInsert:');
    expect(text).not.toContain('how to fix');
  });
});

describe('a write that a database did not keep', () => {
  const db = postgres({
    init: 'create table outbox (n serial, value text); create table seen (value text)',
  });
  const id = ({ value }) => /o\d+/.exec(value)[0];
  const toTable = { expect: [flow({ from: 'orders', to: { sql: 'table outbox' }, id })] };

  it.each([
    ['a rollback in the destination', 'written but not committed', 'rollBack'],
    ['a rollback to a savepoint', 'written but not committed', 'toSavepoint'],
    ['a rollback in another table', 'held in memory', 'rollBackSeen'],
    ['an update of no row', 'held in memory', 'updateNoRow'],
  ])('says after %s that the record was %s', async (_, state, handler) => {
    const { blamed, text } = await pipeline(`orders ${handler}`, null, { db }, toTable);
    expect(blamed).toBe('billing dropped');
    expect(text).toContain(`last seen while it was ${state}`);
  });

  it('counts the table of a relay as a place where the record was written', async () => {
    const { text } = await pipeline('orders rollBack', 'outbox pay', { db });
    expect(text).toContain('last seen while it was written but not committed');
  });

  it('does not count the table from which a relay took the record', async () => {
    const { about } = await pipeline('orders insert', 'outbox payOrRollBack', { db });
    expect(about).toMatchObject({ service: 'last', state: 'in-memory' });
  });

  it('says that a crash after the rollback lost the record in memory', async () => {
    const crash = script({ kind: 'crash', target: 'billing', atMs: 1_900, durationMs: 100 });
    const { text } = await pipeline('orders retryLater', null, { db }, { ...toTable, ...crash });
    expect(text).toContain('lost while it was held in memory, when the process crashed');
  });
});

describe('through Redis', () => {
  const cache = redis();

  it.each([
    ['queue drop', 'last dropped', 'drop:'],
    ['window pay -1', 'last read-again', 'producer.send'],
    ['stack pay', 'last reordered-from-store', 'rpop'],
  ])('blames the worker: %s', async (worker, blamed, command) => {
    const line = expect.stringContaining(command);
    expect(await pipeline('orders push', worker, { cache })).toMatchObject({ blamed, line });
  });

  it('shows the poll that missed a record, and marks no line', async () => {
    const { blamed, line, text } = await pipeline('orders push', 'window pay 1', { cache });
    expect([blamed, line]).toEqual(['last left-in-store', undefined]);
    expect(text).toContain('LRANGE jobs');
  });

  it('marks the command that a stuck service repeats', async () => {
    const { line, text } = await pipeline('orders lock', null, { cache });
    expect(line).toContain('setnx');
    expect(text).toContain('SETNX lock 1 → 0');
    expect(text).not.toContain('never finishes');
  });

  it('marks the claim that made a redelivery stop', async () => {
    const { blamed, line, text } = await pipeline('orders claim', null, { cache });
    expect(blamed).toBe('billing skipped-on-redelivery');
    expect(line).toContain('NX');
    expect(text).toMatch(/SET seen:o4 1 NX → OK.*SET seen:o4 1 NX → \(nil\)/s);
    expect(text).toContain('HSET user:o4 password [redacted]');
  });
});

describe('through HTTP', () => {
  it('blames the server that accepted the record, and escapes its reply in HTML', async () => {
    const { blamed, line, evidence } = await pipeline('orders post', 'http drop');
    expect(blamed).toBe('last dropped');
    expect(line).toContain('writeHead');
    expect(sequenceSection(evidence).text).toMatch(/>billing<.*>last<.*201 &lt;img src=x&gt;/s);
  });

  it('blames the caller that ignored an error, and redacts before it truncates', async () => {
    const record = (n) => ({ ...order(n), value: { id: `o${n}`, token: 'hunter2'.repeat(30) } });
    const load = [{ topic: 'orders', perSecond: 10, record }];
    const { blamed, line, text } = await pipeline('orders post', 'http reject', {}, { load });
    expect(blamed).toBe('billing call-failed');
    expect(line).toContain('fetch');
    expect(text).toContain('POST /payments {"id":"o4","token":"[redacted]"} → 503');
  });

  it('shows the call, its caller and the body of a 2xx response', async () => {
    const { blamed, text } = await pipeline('orders viaHelper', 'http softReject');
    expect(blamed).toBe('last dropped');
    expect(text).toMatch(/→ 201 {"error":1} \(\S+post-to.mjs:1, called at \S+hops.mjs:\d+\)/);
  });

  it('shows the injected timeout before a retry', async () => {
    const fault = script({ kind: 'http-timeout', target: 'billing', atMs: 500, durationMs: 500 });
    const { blamed, text } = await pipeline('orders retry', 'http pay', {}, fault);
    expect(blamed).toBe('billing resent');
    expect(text).toMatch(/http-timeout.*→ 504.*→ 201/s);
  });
});

describe('with a second topic', () => {
  const withReader = async (first, second, to) => {
    const last = {
      program: billing(second, { topic: 'other', groupId: 'last', to }),
      catchUpWithinMs: 4_000,
    };
    const all = topics('orders', 'other', 'archive', 'payments');
    return (
      await run(billing(first), {
        topics: all,
        machines: { last },
        expect: paid({ delivery: 'exactly-once' }),
      })
    ).about;
  };

  it('does not blame the reader of an audit log', async () => {
    const audits = (record, { send }) => send('other', record).then(() => record.n === 4);
    const about = await withReader(audits, undefined, 'archive');
    expect(about).toMatchObject({ service: 'billing', cause: 'dropped' });
  });

  it('blames the service that also sends a finished record to a retry topic', async () => {
    const both = async (record, { send }) => void (record.n === 4 && (await send('other', record)));
    const about = await withReader(both, (_, { sleep }) => sleep(100));
    expect(about).toMatchObject({ service: 'billing', cause: 'two-paths' });
  });

  it('follows a wrapped record through a retry topic that leads back to the input', async () => {
    const defers = async ({ n, value }, { send, commit }) => {
      if (n % 4 !== 0 || value.includes('again')) return false;
      await send('other', { value: JSON.stringify({ original: value }) });
      await commit();
      return true;
    };
    const returns = async ({ n }, { send, commit }) => {
      if (n !== 4) await send('orders', { value: JSON.stringify({ id: `o${n}`, again: true }) });
      await commit();
      return true;
    };
    expect(await withReader(defers, returns)).toMatchObject({ service: 'last', cause: 'dropped' });
  });
});

it.each([
  ['lost-on-the-way', (all) => all.filter(({ n }) => n !== 4)],
  ['repeated-on-the-way', (all) => [...all, ...all]],
  ['reordered-on-the-way', (all) => all.reverse()],
])('marks no step behind a hop that it cannot see: %s', async (cause, change) => {
  const hidden = [];
  const first = billing((record, { commit }) => commit().then(() => hidden.push(record)));
  const last = program(async ({ sleep, send }) => {
    for (; ; await sleep(1_000))
      for (const record of change(hidden.splice(0))) await send('payments', record);
  });
  const { about, result } = await run(first, {
    machines: { last: { program: last, catchUpWithinMs: 4_000 } },
    expect: strict,
  });
  expect([about.cause, causeOf(result.violations[0].evidence)]).toEqual([cause, undefined]);
});

it.each(Object.keys(fixes))('the guide has the section %s', (heading) => {
  expect(existsSync(linkTo(heading).split('#')[0])).toBe(true);
  expect(sectionOf(heading)).not.toBe('');
});
