import { describe, expect, it } from 'vitest';
import { aggregate, handled } from '../../src/index.ts';
import { flowAtLeastOnce, inputHandled } from '../../src/kafka-services/checks/properties.ts';
import { base, billing, paid, passes, program, run, script, topics } from './kit.ts';

const outage = {
  topics: [{ name: 'orders', partitions: 1 }, ...topics('payments')],
  ...script({ kind: 'crash', target: 'billing', durationMs: 8_000 }),
  phases: { warmUpMs: 0, chaosMs: 10_000, calmMs: 0 },
};
const deletion = { kind: 'delete-records', by: 'a1', atMs: 7_000, topic: 'orders', partition: 0 };
const deleting = { ...outage, activities: { script: [{ ...deletion, perMille: 800 }] } };
const slow = billing((_, { sleep }) => sleep(90).then(() => false));

describe('records that the trial deletes while their consumer is down', () => {
  it.each([
    ['a flow', paid()],
    ['handled', [handled({ from: 'orders' })]],
  ])('need no output of %s, also if the crash interrupted one', async (_, expected) => {
    expect(await run(slow, { ...deleting, expect: expected })).toMatchObject({
      ...passes,
      warned: expect.arrayContaining(['removed-before-delivery']),
    });
  });

  it('need not count in an aggregate', async () => {
    const counts = new Map();
    const counting = billing(async ({ key }, { send, commit }) => {
      counts.set(key, (counts.get(key) ?? 0) + 1);
      await send('payments', { key, value: String(counts.get(key)) });
      return commit().then(() => true);
    });
    const expected = [aggregate({ from: 'orders', to: 'payments', compute: 'count' })];
    expect(await run(counting, { ...deleting, expect: expected })).toMatchObject(passes);
  });

  it('do not excuse a record that the consumer had committed before the crash', async () => {
    const dropping = billing(({ n }, { commit }) => n === 3 && commit().then(() => true));
    expect(await run(dropping, { ...deleting, expect: paid() })).toMatchObject({
      verdict: 'fail',
      about: { id: 'o3', count: 1 },
    });
  });

  it('do not excuse a reset past the records that are left', async () => {
    const resetting = billing(undefined, { autoOffsetReset: 'latest' });
    expect((await run(resetting, { ...deleting, expect: paid() })).verdict).toBe('fail');
  });
});

it("fails a flow whose input the topic's retention has removed, and names that setting", async () => {
  const configs = { 'retention.ms': '1000', 'internal.segment.bytes': '256' };
  const { found, about } = await run(billing(), {
    ...outage,
    cluster: { settings: { ...base.cluster.settings, logRetentionCheckIntervalMs: 500 } },
    topics: [{ name: 'orders', partitions: 1, configs }, ...topics('payments')],
    expect: paid(),
  });
  expect(found).toEqual(['flow-at-least-once retention']);
  expect(flowAtLeastOnce.say(about)).toContain('retention.ms');
});

it('fails a flow whose input a service has deleted', async () => {
  const cleaner = program(async ({ client, sleep }) => {
    await sleep(7_000);
    await client.admin().deleteRecords({ topic: 'orders', partition: 0, below: 30 });
  });
  const machines = { cleaner: { program: cleaner, mayIdle: true } };
  const { found } = await run(billing(), { ...outage, machines, expect: paid() });
  expect(found).toEqual(['flow-at-least-once deleted-by-service']);
});

describe('handled, for two services in one group', () => {
  const beside = (to) =>
    run(billing(), {
      topics: topics('orders', 'payments', 'mails'),
      load: [{ topic: 'orders', record: (n) => ({ value: `{"id":"o${n}"}`, partition: n % 2 }) }],
      machines: { mail: { program: billing(undefined, { to }) } },
      expect: [handled({ from: 'orders' })],
    });

  it('fails if they do different work', async () => {
    const { found, about } = await beside('mails');
    expect(found).toEqual(['input-handled shared-group']);
    expect(inputHandled.say(about)).toContain(`shares its group with ${about.peer}`);
  });

  it('passes if they do the same work', async () => {
    expect(await beside('payments')).toMatchObject(passes);
  });
});
