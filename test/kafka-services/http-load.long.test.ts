import { describe, expect, it } from 'vitest';
import { flow } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { billing, id, passes, run, script } from './kit.ts';
import { fixture, phases } from './steps-kit.ts';

const http = 'http://api:3000/orders';

/** `body` adds to the body of request `n`; fixtures/api.mjs says what its fields do. */
async function post({
  mode = '',
  count = 1,
  body = () => ({}),
  load = {},
  rules = {},
  worker = billing(),
  ...more
} = {}) {
  const request = (n: number) => ({ key: 'k', body: { id: `o${n}`, ...body(n) } });
  const outcome = await run(worker, {
    machines: { api: { entry: fixture('api.mjs'), count, env: { MODE: mode } } },
    load: [{ http, perSecond: 5, request, ...load }],
    expect: [flow({ from: { http }, to: 'orders', id, ...rules })],
    phases,
    acceptGaps: ['outside-flows:billing'],
    ...more,
  });
  return { ...outcome, requests: outcome.history.observed.of('request') };
}

const only = (at: number, fields: object) => (n: number) => (n === at ? fields : {});
const slow = () => ({ delayMs: 20 });
const lost = ['flow-at-least-once accepted-without-output'];
const early = "if (MODE === 'early') response.writeHead(202).end();";

describe('an HTTP load', () => {
  it('is spread over the instances that are up', async () => {
    const faults = script({ kind: 'crash', target: 'api1', atMs: 0 });
    const { requests, verdict } = await post({ count: 2, ...faults });
    expect(verdict).toBe('pass');
    expect(requests.map(({ machine }) => machine.at(-1)).join('')).toMatch(/^1212.*222/);
  });

  it.each([
    [500, 'the', true],
    [409, 'no', false],
  ])(
    'that gets status %i with and without faults has %s gap faults-left-out',
    async (status, _, warns) => {
      const pause = script({ kind: 'pause', target: 'api', atMs: 0, durationMs: 100 });
      const { warned } = await post({ ...pause, body: (n) => (n > 0 ? { status } : {}) });
      expect(warned.includes('faults-left-out')).toBe(warns);
    },
  );

  it('may leave one of the instances without a request', async () => {
    expect(await post({ count: 2, load: { count: 1 } })).toMatchObject(passes);
  });

  it('has responses that the service mix can choose', async () => {
    const fault = { kind: 'at-effect', target: 'api', actions: ['crash-after'], atMs: 0 };
    const { result, found } = await post({ mode: 'early', body: slow, ...script(fault) });
    expect([result.faults[0].operation, found]).toEqual(['respond 202', lost]);
  });

  it('gets the state and the cookies of setUp', async () => {
    const load = {
      method: 'put',
      setUp: async (send) => (await send({ path: '/login' })).body,
      request: (n, { state }) => ({ path: `/v2/${n}`, headers: { Auth: state }, body: { id: n } }),
    };
    const { requests, verdict } = await post({ load });
    expect(verdict).toBe('pass');
    expect(requests[1]).toMatchObject({
      method: 'PUT',
      url: 'http://api:3000/v2/0',
      headers: { auth: 'token', cookie: 'session=7' },
    });
  });

  it('retries, which repeats an output', async () => {
    const given = { mode: 'flaky', rules: { delivery: 'exactly-once' } };
    expect(await post(given)).toMatchObject({
      ...passes,
      warned: ['request-not-accepted', 'outside-flows'],
    });
    const { found } = await post({ ...given, load: { retries: 1 } });
    expect(found).toEqual(['flow-at-most-once repeated-input']);
  });

  it.each([
    [/none of \d+ requests.*status 400 no such product/, { body: () => ({ status: 400 }) }],
    [/none of \d+ requests.*timed out/, { body: slow, load: { timeoutMs: 5 } }],
    [/none of \d+ requests.*refused/, { load: { http: 'http://api:1' }, expect: [] }],
    [/request 0 was not sent.*expected { body }/, { load: { request: () => ({ id: 1 }) } }],
    [
      /setUp threw SyntaxError.*login: status 200 token/,
      { load: { setUp: async (send) => JSON.parse((await send({ path: '/login' })).body) } },
    ],
  ])('is inconclusive: %s', async (reason, given) => {
    const expected = { verdict: 'inconclusive', reason: expect.stringMatching(reason) };
    expect(await post(given)).toMatchObject(expected);
  });
});

describe('a fault after a response', () => {
  const when = { event: 'http-response', of: 'api' };
  const crash = { ...script({ kind: 'crash', target: 'api', atMs: 0, when }), body: slow };

  it.each(['orders', 'payments'])('finds the line that responds early: %s', async (to) => {
    const { found, about, result } = await post({ ...crash, mode: 'early', rules: { to } });
    expect([found, about.service]).toEqual([lost, 'api']);
    expect(causeOf(result.violations[0].evidence).site.text).toContain(early);
  });

  it('shows the open await, not a call around the handler, if a framework responds', async () => {
    const { found, result } = await post({ ...crash, mode: 'framework' });
    expect(found).toEqual(lost);
    expect(causeOf(result.violations[0].evidence).site.text).toContain('await new Promise');
  });

  it('passes a service that sends first', async () => {
    expect(await post(crash)).toMatchObject({
      ...passes,
      result: { faults: [{ tookEffect: true }] },
    });
  });

  it.each([
    ['crash-after', lost],
    ['sigterm', lost],
    ['crash-before', []],
    ['lost-response', []],
  ])('is a fault point: %s', async (action, found) => {
    const operation = 'respond 202';
    const point = { effect: 'http-response', operation, file: 'api.mjs', code: early };
    const faults = script({ kind: 'at-point', target: 'api', atMs: 0, point, action });
    const outcome = await post({ mode: 'early', body: slow, ...faults });
    expect(outcome).toMatchObject({ found, result: { faults: [{ tookEffect: true }] } });
    if (found.length === 0) expect(outcome.warned).toContain('request-not-accepted');
  });
});

describe('a flow from requests', () => {
  const from = { http, id: ({ response }) => JSON.parse(response.body).id };
  const generated = (body) =>
    post({ rules: { from }, body: (n) => ({ id: undefined, ...body(n) }) });
  const unexpected = ['flow-output-has-input no-input'];

  it('takes ids from responses', async () => {
    expect(await generated(() => ({}))).toMatchObject({ ...passes, warned: ['outside-flows'] });
  });

  it('excuses one later output for a failed request without an id', async () => {
    const excused = await generated(only(2, { status: 500 }));
    expect(excused).toMatchObject(passes);
    expect(excused.warned).toContain('unidentified-request');
    expect((await generated(only(2, { status: 500, extra: 'x' }))).found).toEqual(unexpected);
    const earlier = await generated((n) => ({ 0: { extra: 'x' }, 8: { status: 400 } })[n]);
    expect(earlier.found).toEqual(unexpected);
  });

  it('allows other outputs only with sharedOutput', async () => {
    const body = only(2, { status: 400, extra: 'x' });
    expect((await post({ body })).found).toEqual(unexpected);
    const shared = await post({ body, rules: { sharedOutput: true } });
    expect(shared).toMatchObject(passes);
    expect(shared.warned).toContain('shared-output');
  });

  it('orders a request only before those that were sent after its response', async () => {
    const given = { body: only(2, { delayMs: 900 }), rules: { order: 'per-key' } };
    expect(await post(given)).toMatchObject(passes);
    expect((await post({ ...given, mode: 'early' })).found).toEqual(['flow-order concurrent']);
  });

  it('does not pass an order by key for requests without keys', async () => {
    const load = { request: (n) => ({ body: { id: n } }) };
    expect((await post({ load, rules: { order: 'per-key' } })).verdict).toBe('inconclusive');
  });

  it('follows a short number in the field id', async () => {
    const worker = billing((record) => id(record) === 2);
    const given = { worker, body: (n) => ({ id: n }), rules: { from, to: 'payments' } };
    expect((await post(given)).found).toEqual(['flow-at-least-once dropped']);
  });

  it.each([{ http }, from])('blames the worker for a loss at the second hop', async (from) => {
    const worker = billing(({ n }) => n === 2);
    const { about } = await post({ worker, rules: { from, to: 'payments' } });
    expect(about.service).toBe('billing');
  });
});
