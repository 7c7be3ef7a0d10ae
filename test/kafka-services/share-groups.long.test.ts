import { describe, expect, it } from 'vitest';
import { handled, scenario } from '../../src/index.ts';
import { stepInWords } from '../../src/report/text/service-words.ts';
import { violationInWords } from '../../src/report/text/words.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { base, order, paid, passes, run, script, topics } from './kit.ts';
import { earliest, exceptFor7, pays, worker } from './share-kit.ts';

const flows = { expect: paid() };
const handles = { expect: [handled({ from: 'orders' })] };
const told = ({
  result: {
    violations: [first],
  },
}) => [violationInWords(first), ...first.evidence.map(stepInWords)].join('\n');
const at = (operation, action, more = {}) =>
  script({ kind: 'at-effect', target: 'billing', operation, actions: [action], ...more });
const acceptsFirst = async ({ acknowledge, sleep, pay }) => {
  acknowledge('accept');
  await sleep(900);
  await pay();
};

describe.each([false, true])('with ShareAcknowledge requests: %s', (separately) => {
  it('sees only acquired records, and each type of acknowledgement', async () => {
    const retries = (one) =>
      one.deliveryCount < 3 ? one.sleep(600).then(() => one.acknowledge('release')) : pays(one);
    const outcome = await run(exceptFor7(retries, { separately }), {
      ...earliest,
      ...flows,
      topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
      load: [{ topic: 'orders', record: order, count: 10, preload: true }],
    });
    expect(outcome).toMatchObject({ ...passes, warned: [] });
    const { observed } = outcome.history;
    const deliveries = observed
      .of('delivery')
      .map((one) => [one.from, one.count, one.deliveryCount]);
    expect(deliveries).toEqual([
      [0, 10, 1],
      [7, 1, 2],
      [7, 1, 3],
    ]);
    const commits = observed
      .of('commit')
      .map(({ acknowledgement: { type, from }, offset }) => `${type} ${from}-${offset}`);
    expect(commits.sort().join()).toBe('accept 0-7,accept 7-8,accept 8-10,release 7-8,release 7-8');
  });

  it.each([
    [flows, /billing was the last to have it, and accepted the record/],
    [handles, /its write to topic payments is missing/],
  ])('finds an acceptance before the work', async (checks, sentence) => {
    const more = { ...checks, ...at('ShareAcknowledge', 'crash-after') };
    const story = told(await run(worker(acceptsFirst, { separately }), more));
    expect(story).toMatch(sentence);
    expect(story).toMatch(/billing accepts offset.* in share group billing\n.*crashes/);
    expect(await run(worker(pays, { separately }), more)).toMatchObject(passes);
  });

  it('has a fault point at the acknowledgement', async () => {
    const given = scenario({
      ...base,
      machines: { billing: { program: worker(pays, { separately }) } },
    });
    const { survey } = await runTrial(given, '1', { findsPoints: true });
    expect(survey.points.map(({ point }) => `${point.effect} ${point.operation}`)).toContain(
      'offset-commit ShareAcknowledge',
    );
  });
});

it.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])('passes the default faults of seed %i', async (seed) => {
  const more = { ...earliest, seed, faults: undefined, phases: { chaosMs: 20_000 } };
  const checks = { expect: [...flows.expect, ...handles.expect], machine: { count: 2 } };
  expect(await run(worker(), { ...more, ...checks })).toMatchObject(passes);
});

describe.each([
  ['reject', 'rejected', 'record-rejected', /rejected .*rejects offset/s],
  [
    'release',
    'delivery-limit',
    'delivery-limit-reached',
    /its delivery limit.*releases .*archives .*count 5/s,
  ],
])('a record that a service %ss', (type, cause, warning, story) => {
  it('is named as a loss, unless it has a dead letter', async () => {
    const lost = await run(
      exceptFor7((one) => one.acknowledge(type)),
      flows,
    );
    expect(lost).toMatchObject({
      found: [`flow-at-least-once ${cause}`],
      about: { id: 'o7', count: 1 },
    });
    expect(told(lost)).toMatch(story);
    const keeps = exceptFor7((one) => one.pay('dead').then(() => one.acknowledge(type)));
    const more = {
      topics: topics('orders', 'payments', 'dead'),
      expect: paid({ deadLetter: 'dead' }),
    };
    expect(await run(keeps, more)).toMatchObject({
      ...passes,
      warned: expect.arrayContaining([warning]),
    });
  });

  it('fails handled if a fault led to that', async () => {
    const givesUp = worker(async (one) =>
      one.deliveryCount > 1 ? one.acknowledge(type) : pays(one),
    );
    const lost = await run(givesUp, { ...handles, ...at('Produce payments', 'crash-before') });
    expect(lost.found).toEqual([`input-handled ${cause}`]);
    expect(told(lost)).toMatch(story);
  });
});

describe('a record without an acknowledgement', () => {
  const ignores = exceptFor7(() => {});

  it('holds up the group, although later ones are accepted', async () => {
    expect((await run(ignores)).found).toEqual(['service-makes-progress not-accepted']);
  });

  it('is waited for until its lock has expired', async () => {
    const once = exceptFor7((one) => one.deliveryCount > 1 && pays(one));
    const machine = { catchUpWithinMs: 5_000 };
    const groupConfigs = { billing: { 'share.record.lock.duration.ms': '60000' } };
    expect(await run(once, { ...flows, machine, groupConfigs })).toMatchObject(passes);
  });

  it("reaches the group's own delivery limit", async () => {
    const groupConfigs = { billing: { 'share.delivery.count.limit': '2' } };
    expect(told(await run(ignores, { ...flows, groupConfigs }))).toMatch(/archives .*count 2/);
  });
});

it('does not crash a service at each delivery of one record', async () => {
  const slow = worker((one) =>
    one
      .pay('audit')
      .then(() => one.sleep(1_500))
      .then(() => pays(one)),
  );
  const actions = Array(8).fill('crash-before');
  const fault = { kind: 'at-each-effect', target: 'billing', operation: 'Produce audit', actions };
  const outcome = await run(slow, {
    ...flows,
    ...script({ ...fault, durationMs: 200_000 }),
    topics: topics('orders', 'payments', 'audit'),
    phases: { chaosMs: 201_000 },
  });
  expect(outcome).toMatchObject(passes);
  expect(
    outcome.history.observed.of('process').filter(({ step }) => step === 'killed'),
  ).toHaveLength(8);
});

it('finds a lag that grows', async () => {
  const slow = worker((one) => one.sleep(one.n * 30).then(() => pays(one)));
  expect((await run(slow, { phases: { chaosMs: 30_000 } })).found).toEqual([
    'service-keeps-up lag',
  ]);
});

it('says that a share group keeps no order', async () => {
  const late = (one) =>
    one.deliveryCount > 1 ? pays(one) : one.sleep(1_000).then(() => one.acknowledge('release'));
  const { found } = await run(exceptFor7(late), { expect: paid({ order: 'per-key' }) });
  expect(found).toEqual(['flow-order share-group']);
});

describe('where a group starts', () => {
  const backlog = { ...flows, load: [{ topic: 'orders', record: order, count: 9, preload: true }] };

  it('is fixed before the load begins', async () => {
    expect(await run(worker(), flows)).toMatchObject({ ...passes, warned: [] });
  });

  it('is after a backlog, unless the scenario or the service sets it', async () => {
    expect((await run(worker(), backlog)).found).toEqual(['flow-at-least-once share-reset']);
    const setUp = ({ client }) =>
      client
        .admin()
        .alterConfigs({ type: 'group', name: 'billing' }, earliest.groupConfigs.billing);
    expect(await run(worker(pays, { setUp }), { ...backlog, brokerChecks: true })).toMatchObject(
      passes,
    );
  });
});

it('reports group settings that are wrong or unused', async () => {
  const wrong = { billing: { 'share.auto.offset.reset': 'first' } };
  await expect(run(worker(), { groupConfigs: wrong })).rejects.toThrow(
    /groupConfigs.billing: .*earliest/,
  );
  const unused = { biling: earliest.groupConfigs.billing };
  expect((await run(worker(), { ...flows, groupConfigs: unused })).reason).toContain(
    'groupConfigs.biling: share.auto.offset.reset had no effect',
  );
});
