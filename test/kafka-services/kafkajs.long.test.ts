/**
 * Services as users write them: the bugs of examples/billing, each with the fault that it needs.
 */
import { describe, expect, it } from 'vitest';
import { billing } from '../../examples/billing/billing.ts';
import { explain, flow, scenario, trial } from '../../src/index.ts';
import { causeOf } from '../../src/kafka-services/steps.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { signatureOf } from '../../src/trial/search/shrink/signature.ts';
import { base, id, order, topics } from './kit.ts';

/** A short trial with one instance, in which the gift order comes early. */
function short(variant, faults = [], { delivery, catchUpWithinMs = 2_000 } = {}) {
  const given = billing(variant, { instances: 1, delivery });
  const [load] = given.load;
  return {
    ...given,
    cluster: base.cluster,
    topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
    machines: { billing: { ...given.machines.billing, catchUpWithinMs, stopWithinMs: 2_000 } },
    load: [{ ...load, count: 25, record: (n, context) => load.record(n + 90, context) }],
    faults: { script: faults.map((one) => ({ durationMs: 100, ...one })) },
    phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
  };
}

const crash = (api, afterMs = 0) => ({
  kind: 'crash',
  target: 'billing',
  when: { event: `${api}-response`, of: 'billing', afterMs },
});
/** The next process waits for the session of the last to expire. */
const rejoins = { catchUpWithinMs: 8_000 };
const lostResponse = { kind: 'lost-response', target: 'leader of payments-0', api: 'Produce' };
const leaderDown = { kind: 'restart', target: 'leader of payments-0', durationMs: 1_000 };

describe('a bug of the billing example', () => {
  const shapes = new Map();

  it.each([
    ['commit-first', 'flow-at-least-once', [crash('offset-commit', 2)], rejoins],
    ['no-outbox', 'flow-at-least-once', [crash('fetch', 3)], rejoins],
    ['swallowed-error', 'flow-at-least-once', [leaderDown]],
    [
      'dedupe-in-memory',
      'flow-at-most-once',
      [crash('produce')],
      { ...rejoins, delivery: 'exactly-once' },
    ],
    ['poison-record', 'service-runs', [], { catchUpWithinMs: 30_000 }],
    ['crash-loop', 'service-runs', [], { catchUpWithinMs: 30_000 }],
    ['hang-at-sigterm', 'service-stops', []],
    ['open-transaction', 'service-ends-transactions', []],
  ])('%s violates %s at its line', async (variant, property, faults, options) => {
    const outcome = await trial(short(variant, faults, options));
    const [violation] = outcome.result.violations;
    expect(violation).toMatchObject({ property, about: { service: 'billing' } });
    const { file, line, text } = causeOf(violation.evidence).site;
    expect(file).toBe('examples/billing/src/variants.ts');
    expect(text).toContain(`// bug: ${variant}`);
    expect(explain(outcome)).toMatch(new RegExp(`> +${line} \\| .*// bug: ${variant}`));
    const signature = JSON.stringify(signatureOf(violation));
    expect(shapes.get(signature)).toBeUndefined();
    shapes.set(signature, variant);
  });

  it('has the same digest with call sites as without', async () => {
    const given = scenario(short('correct', [lostResponse]));
    const [plain, located] = [
      await runTrial(given, '1'),
      await runTrial(given, '1', { callSites: true }),
    ];
    expect(plain.result).toMatchObject({
      verdict: 'pass',
      warnings: [{ rule: 'duplicate-at-least-once' }],
    });
    expect(located.result.digest).toBe(plain.result.digest);
    const sitesOf = ({ history }) => history.observed.of('produce').filter(({ site }) => site);
    expect(sitesOf(plain)).toEqual([]);
    expect(sitesOf(located)[0].site.text).toContain('producer.send(');
  });
});

describe('a service from its files', () => {
  const entry = new URL('./packages/charging.mjs', import.meta.url);
  const run = (env, more = {}) =>
    trial({
      ...base,
      topics: topics('orders'),
      load: [{ topic: 'orders', count: 6, record: order }],
      machines: { billing: { entry, env, catchUpWithinMs: 2_000 } },
      expect: [flow({ from: 'orders', to: { http: 'https://bank.example/charges', ...more }, id })],
      phases: { warmUpMs: 0, chaosMs: 0, calmMs: 0 },
    });

  it('can end a flow at a recording endpoint', async () => {
    const { result, history } = await run({});
    expect(result.verdict).toBe('pass');
    expect(history.observed.of('http')).toHaveLength(6);
    expect(history.observed.of('http')[0]).toMatchObject({
      machine: 'billing',
      method: 'POST',
      url: 'https://bank.example/charges',
      status: 200,
    });
  });

  it('loses a record if it ignores an error of that endpoint', async () => {
    const respond = ({ body }) => ({ status: body.includes('o3') ? 503 : 201 });
    const [{ about, evidence }] = (await run({}, { respond })).result.violations;
    expect(about).toMatchObject({ id: 'o3', count: 1 });
    expect(causeOf(evidence).site.text).toContain('await fetch(');
  });

  it('fails at start-up with its error, its line and its output', async () => {
    const said = explain(await run({ THROW: 'yes' }));
    expect(said).toContain('billing failed at start-up 3 times: RangeError: no bank');
    expect(said).toMatch(/> +\d+ \| +throw new RangeError/);
    expect(said).toContain('| : :error::\\u001b]0;title\\u0007red');
  });

  it('is told where the brokers are if it looks elsewhere', async () => {
    expect((await run({ KAFKA_BROKERS: 'localhost:9092' })).result).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('never reached localhost:9092, where nothing listens'),
      violations: [],
    });
  });
});
