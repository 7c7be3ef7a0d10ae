/** Each cause of a loss where its premises hold, and the nearest case where they do not. */
import { describe, expect, it } from 'vitest';
import { flow } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { postgres } from '../../src/postgres.ts';
import { describeFailure } from '../../src/report/terminal.ts';
import { id, order, paid, run, script, topics } from '../kafka-services/kit.ts';
import { fixture } from '../kafka-services/steps-kit.ts';

const stage = (words) => ({
  entry: fixture('fates.mjs'),
  args: words.split(' '),
  catchUpWithinMs: 15_000,
});
const stubs = {
  'http://bank': ({ url }) => ({ status: Number(/bank\/(\d+)$/.exec(url)?.[1] ?? 200) }),
};

async function lose(words, { machines = {}, ...more } = {}) {
  const { about, result, steps } = await run(null, {
    machines: { billing: stage(words), ...machines },
    phases: { warmUpMs: 0, chaosMs: 1_500, calmMs: 0 },
    stubs,
    expect: paid(),
    ...more,
  });
  const { evidence } = result.violations[0];
  const { site, isCause = false } = causeOf(evidence) ?? {};
  const text = describeFailure(result, '');
  return { ...about, line: site?.text, isCause, steps, evidence, text };
}

const crash = script({ kind: 'crash', target: 'billing', atMs: 1_000, durationMs: 100 });
const proven = (cause, line) => ({ cause, isCause: true, line: expect.stringContaining(line) });
const endsAtFilter = {
  id: 'o4',
  cause: 'dropped',
  isCause: false,
  line: expect.stringContaining('// filter'),
};

describe('the handling is followed to its last line', () => {
  it.each([
    'each charge',
    'indexed charge',
    'parallel charge',
    'chunks charge',
    'each queue',
    'each rxjs',
    'parallel pool',
  ])('through %s', async (words) => {
    const loss = await lose(words);
    expect(loss).toMatchObject({ id: 'o4', cause: 'dropped', isCause: false });
    expect(loss.evidence.find(({ did }) => did === 'branch').site.text).toContain('// filter');
    // All records make the same call, so only the recording tells which is that of o4.
    expect(loss.evidence.filter(({ did }) => did === 'call')).toEqual([
      expect.not.objectContaining({ isMatch: true }),
    ]);
    expect(loss.text).toContain('no cause is proven; the handling ended at');
    expect(loss.text).not.toContain('how to fix');
  });

  it('through a topic in which the id is another', async () => {
    const more = {
      machines: { last: stage('each restore') },
      topics: topics('orders', 'checked', 'payments'),
    };
    expect(await lose('each rename', more)).toMatchObject({ ...endsAtFilter, service: 'last' });
  });

  it('through a row in which the id is another', async () => {
    const db = postgres({ init: 'create table outbox (n serial, key text)' });
    const loss = await lose('each stash', { machines: { db, last: stage('outbox unstash') } });
    expect(loss).toMatchObject({ cause: 'dropped', service: 'last', release: 'read' });
    expect(loss.text).toMatch(/key4x.*leaves early.*delete from outbox/s);
  });
});

describe('a cause is proven', () => {
  it.each([
    ['each timer', 'left-in-timer', '// timer', crash],
    ['each buffer', 'left-in-buffer', '// buffer', crash],
    ['each detached', 'commit-before-output', '// detached', crash],
    ['each commitFirst', 'commit-before-output', 'commitOffsets', crash],
    ['each failedFlush', 'commit-before-ack', '// stores', {}],
    ['each swallow', 'error-ignored', 'catch (error)', {}],
    ['indexed swallow', 'error-ignored', 'catch (error)', {}],
    ['each badTopic', 'send-failed', '// empty catch', {}],
    ['each status 503', 'call-failed', '// status', {}],
    ['each claim', 'skipped-on-redelivery', '// claim', {}],
  ])('for %s: %s', async (words, cause, line, faults) => {
    const loss = await lose(words, faults);
    expect(loss).toMatchObject(proven(cause, line));
    expect(loss.steps.includes('killed')).toBe(faults === crash);
    expect(loss.text).toContain('how to fix');
  });
});

it('names the line that empties a buffer, and not the end of the process', async () => {
  const loss = await lose('each discard', {
    load: [{ topic: 'orders', perSecond: 2, record: (n) => order(n + 3), count: 4 }],
  });
  expect(loss).toMatchObject(proven('discarded', '// discards'));
  expect(loss.text).not.toMatch(/never takes it out|SIGTERM/);
});

describe('no cause is proven', () => {
  it.each([
    ['a timer and a set that lead to no write', 'each timeout', crash],
    ['an error from which the handling recovered', 'each fallback', {}],
    ['a catch that the records which arrived have passed too', 'each optional', {}],
    ['an earlier attempt that got no further', 'each retryThenFilter', {}],
  ])('by %s', async (_, words, faults) => {
    const loss = await lose(words, faults);
    expect(loss).toMatchObject(endsAtFilter);
    expect(loss.steps).not.toContain('killed');
  });

  it('by a crash without which the record is lost too', async () => {
    const loss = await lose('each slowFilter', crash);
    expect(loss).toMatchObject({ id: 'o4', cause: 'dropped', isCause: false });
    expect(loss.steps).not.toContain('killed');
  });

  it('by a lookup of something absent', async () => {
    expect(await lose('each status 404')).toMatchObject({ cause: 'dropped', isCause: false });
  });

  it('by a crash in the commit that ends the handling, which the story leaves out', async () => {
    const when = { event: 'offset-commit-response', of: 'billing' };
    const load = [{ topic: 'orders', perSecond: 2, record: (n) => order(n + 4) }];
    const fault = { kind: 'crash', target: 'billing', atMs: 0, when };
    const loss = await lose('each commitLast', { load, ...script(fault) });
    expect(loss).toMatchObject({ id: 'o4', cause: 'dropped', isCause: false });
    expect(loss.steps).not.toContain('killed');
  });
});

it('shows who stored a value that the handling read, and its last call with the record', async () => {
  const { evidence } = await lose('each cached');
  const step = (name) => evidence.find(({ did }) => did === name);
  expect(step('remember')).toMatchObject({
    doneFor: 'o1',
    site: { text: expect.stringContaining('// caches') },
  });
  expect(step('recall').site.text).toContain('// filter');
  expect(step('pass').site.text).toContain('isHit(order)');
});

describe('a request', () => {
  const http = 'http://billing:3000/orders';
  const requests = {
    load: [{ http, perSecond: 10, request: (n) => ({ body: { id: `o${n}` } }) }],
    expect: [flow({ from: { http }, to: 'payments', id })],
  };

  it('is lost by an early response only if its work was open', async () => {
    expect(await lose('http detached', { ...requests, ...crash })).toMatchObject(
      proven('accepted-without-output', '// detached'),
    );
    const loss = await lose('http charge', { ...requests, ...crash });
    expect(loss).toMatchObject({ cause: 'dropped', release: 'response', isCause: false });
    expect(loss.text).not.toContain('how to fix');
  });
});
