import { describe, expect, it } from 'vitest';
import { property } from '../../src/index.ts';
import { serviceReceivesRecords } from '../../src/kafka-services/checks/properties.ts';
import { checkedNote } from '../../src/report/checked-note.ts';
import { base, billing, order, paid, passes, program, run, script, topics } from './kit.ts';

const name = 'service-receives-records';
const latest = { autoOffsetReset: 'latest' };
const crash = script({ kind: 'crash', target: 'billing' });
const idle = { producers: 0, consumers: 0 };
const phases = { warmUpMs: 0, chaosMs: 3_000, calmMs: 0 };
const neverCommits = (options = {}) =>
  billing((record, { send }) => send('payments', record), options);
const skipping = (more = {}) => run(neverCommits(latest), { ...crash, phases, ...more });
const passesWith = (rule) => ({ ...passes, warned: expect.arrayContaining([rule]) });
const failsBy = (cause) => ({ verdict: 'fail', found: [`${name} ${cause}`] });

/** Writes 30 orders in three seconds. */
const writer = (options) => ({
  program: program(async ({ client, sleep, recordOf }) => {
    const producer = client.producer({ lingerMs: 0, ...options });
    for (let n = 0; n < 30; n++) {
      await sleep(100);
      await producer.sendAsync(recordOf('orders', order(n)));
    }
  }),
});

describe(name, () => {
  it('fails a restart without a commit, and names exactly the skipped offsets', async () => {
    const outcome = await skipping();
    expect(outcome).toMatchObject(failsBy('no-commit'));
    const { about, history, steps } = outcome;
    const { partition, offset, last, resumed, count } = about;
    const valuesOf = (topic) => history.records.filter((one) => one.topic === topic);
    const handled = new Set(valuesOf('payments').map(({ value }) => value));
    const lost = valuesOf('orders').filter(({ value }) => !handled.has(value));
    const offsets = lost.filter((one) => `orders-${one.partition}` === partition);
    expect([offset, last, count]).toEqual([offsets[0].offset, offsets.at(-1).offset, lost.length]);
    expect(steps.toSorted()).toEqual(['killed', 'produce', 'receive', 'resume']);
    expect(serviceReceivesRecords.say(about)).toBe(
      `group billing was never delivered offsets ${offset} to ${last} of ${partition} ` +
        `(${count} records in all): a new process of billing found no committed offset, ` +
        `and reset to the end of the log, offset ${resumed}`,
    );
  });

  it.each([
    ['commits', billing(undefined, latest)],
    ['starts from the earliest offset', neverCommits()],
  ])('passes a restart of a consumer that %s', async (_, service) => {
    const outcome = await run(service, { ...crash, phases });
    expect(outcome).toMatchObject({ ...passes, warned: ['loss-not-checked'] });
  });

  it('fails a reset in an added partition', async () => {
    const growing = program(async ({ client, sleep, producer, recordOf }) => {
      await sleep(5_000);
      await client.admin().createPartitions('orders', 3);
      await producer.sendAsync({ ...recordOf('orders', order(0)), partition: 2 });
    });
    const given = { phases, machines: { growing: { program: growing } } };
    const under = (autoOffsetReset) =>
      run(billing(undefined, { autoOffsetReset }), { ...given, ...crash });
    expect(await under('latest')).toMatchObject({
      ...failsBy('added-partition'),
      about: { partition: 'orders-2', offset: 0 },
    });
    expect(await under('earliest')).toMatchObject(passes);
  });

  it('allows the records before the first start', async () => {
    const late = script({ kind: 'late-start', target: 'billing', atMs: 0 });
    const first = await run(billing(undefined, latest), { ...late, phases });
    expect(first).toMatchObject(passesWith('before-first-start'));
  });

  it('fails a restart in a new group, unless that group begins at the earliest offset', async () => {
    let starts = 0;
    const random = (options) => (host, told) =>
      neverCommits({ ...options, groupId: `g${starts++}` })(host, told);
    const outcome = await run(random(latest), { ...crash, phases });
    expect(outcome).toMatchObject(failsBy('new-group'));
    expect(serviceReceivesRecords.say(outcome.about)).toContain(`mayBreak: ['${name}']`);
    expect(await run(random({}), { ...crash, phases })).toMatchObject(passes);
    const declared = { ...crash, phases, machine: { mayBreak: [name] } };
    expect(await run(random(latest), declared)).toMatchObject(passes);
  });

  it('fails a seek to the end at each start', async () => {
    const entry = new URL('./fixtures/seeks-at-start.mjs', import.meta.url);
    const given = { ...script({ kind: 'crash', target: 'billing', atMs: 2_000 }), phases };
    const outcome = await run(billing(), { ...given, machines: { billing: { entry } } });
    expect(outcome).toMatchObject(failsBy('seek'));
  });

  it('allows a restart after an operator has moved the offsets', async () => {
    const operator = program(async ({ client, sleep }) => {
      await sleep(10_000);
      const offsets = [0, 1].map((partition) => ({ topic: 'orders', partition, offset: 30 }));
      await client.groupAdmin().alterConsumerGroupOffsets('billing', offsets);
    });
    const outcome = await run(billing(), {
      ...script({ kind: 'crash', target: 'billing', durationMs: 12_000 }),
      machines: { operator: { program: operator, mayIdle: true } },
      phases: { ...phases, chaosMs: 15_000 },
    });
    expect(outcome).toMatchObject(passesWith('skipped-by-seek'));
  });

  it('allows a seek to the end, also by a consumer that never commits', async () => {
    const seeking = billing(async ({ n, partition }, { consumer, sleep }) => {
      if (n !== 5) return true;
      consumer.pause([{ topic: 'orders', partition }]);
      await sleep(2_000);
      consumer.seek('orders', partition, 'latest');
      consumer.resume([{ topic: 'orders', partition }]);
      return true;
    }, latest);
    expect(await run(seeking, { phases })).toMatchObject(passesWith('skipped-by-seek'));
  });

  it.each([
    [{ acks: 0, idempotent: false }, passesWith('skipped-unacknowledged')],
    [{ acks: 1, idempotent: false }, failsBy('no-commit')],
  ])('requires only acknowledged records: %j', async (options, expected) => {
    const machines = { writer: writer(options) };
    expect(await skipping({ load: [], machines, workload: idle })).toMatchObject(expected);
  });

  it.each([
    ['abortTransaction', passes],
    ['commitTransaction', failsBy('no-commit')],
  ])('requires only committed records: %s', async (end, expected) => {
    const transacting = program(async ({ client, sleep, recordOf }) => {
      const producer = client.transactionalProducer({ transactionalId: 'w' });
      await producer.initTransactions();
      for (let n = 0; n < 10; n++) {
        producer.beginTransaction();
        await new Promise((resolve) => producer.send(recordOf('orders', order(n)), resolve));
        await producer[end]();
        await sleep(300);
      }
    });
    const machines = { writer: { program: transacting } };
    const given = { load: [], machines, workload: idle, machine: { mayIdle: true } };
    expect(await skipping(given)).toMatchObject(expected);
  });

  it.each([
    ['commit', passesWith('skipped-by-seek')],
    ['rejoin', failsBy('no-commit')],
  ])('tells a seek of kafkajs to the end from its reset: %s', async (how, expected) => {
    const entry = new URL('./fixtures/skips-ahead.mjs', import.meta.url);
    const machines = { billing: { entry, args: [how] } };
    expect(await run(billing(), { phases, machines })).toMatchObject(expected);
  });

  it('excuses what compaction had removed, but not a reset in a compacted topic', async () => {
    const configs = {
      'cleanup.policy': 'compact',
      'internal.segment.bytes': '256',
      'min.cleanable.dirty.ratio': '0',
    };
    const given = {
      cluster: { settings: { ...base.cluster.settings, logCleanerBackoffMs: 500 } },
      topics: [{ name: 'orders', partitions: 1, configs }, ...topics('payments')],
      phases,
    };
    expect(await run(billing(), { ...given, ...crash })).toMatchObject(
      passesWith('removed-before-delivery'),
    );
    expect(await skipping(given)).toMatchObject(failsBy('no-commit'));
  });

  describe('after records were deleted', () => {
    /** Pauses partition 0 for two seconds, in which the records below offset 8 are deleted. */
    const deleting = (autoOffsetReset) =>
      billing(
        async ({ partition, offset }, { consumer, client, sleep }) => {
          if (partition !== 0 || offset !== 1) return false;
          consumer.pause([{ topic: 'orders', partition }]);
          await sleep(2_000);
          await client.admin().deleteRecords({ topic: 'orders', partition, below: 8 });
          consumer.resume([{ topic: 'orders', partition }]);
          return false;
        },
        { autoOffsetReset },
      );
    const load = [{ topic: 'orders', record: (n) => ({ ...order(n), partition: 0 }) }];

    it('excuses the deleted ones', async () => {
      const outcome = await run(deleting('earliest'), { phases, load });
      expect(outcome).toMatchObject(passesWith('removed-before-delivery'));
    });

    it('fails a reset past those that are left', async () => {
      const outcome = await run(deleting('latest'), { phases, load });
      expect(outcome).toMatchObject({ ...failsBy('out-of-range'), about: { offset: 8 } });
    });
  });

  it('comes after the violation of a flow, and is allowed by an at-most-once flow', async () => {
    const { violations } = (await skipping({ expect: paid() })).result;
    expect(violations).toMatchObject([{ property: 'flow-at-least-once', brokeWith: [name] }]);
    const lossy = { delivery: 'at-most-once' };
    expect(await skipping({ expect: paid(lossy) })).toMatchObject(passesWith('lost-at-most-once'));
    const other = paid({ ...lossy, from: 'payments', to: 'orders', sharedOutput: true });
    expect(await skipping({ expect: other })).toMatchObject(failsBy('no-commit'));
  });

  it('leaves a scenario its own expectations', async () => {
    const own = property({ name: 'own', sentence: 'a record is lost', say: () => 'lost' });
    const custom = { checks: { properties: [own] } };
    const acceptGaps = [...base.acceptGaps, 'skipped-beside-expected:billing'];
    const verdictOf = async (more) => (await skipping({ acceptGaps, ...more })).verdict;
    expect(await verdictOf({ expect: paid(), breaks: 'flow-at-least-once' })).toBe('pass');
    const tolerant = await skipping({ expect: paid(), mayBreak: ['flow-at-least-once'] });
    expect(tolerant.verdict).toBe('inconclusive');
    expect(tolerant.warned).toContain('skipped-beside-expected');
    expect(await verdictOf({ mayBreak: ['flow-at-least-once'] })).toBe('fail');
    expect(await verdictOf({ breaks: name })).toBe('pass');
    expect(await verdictOf({ machine: { mayBreak: [name] } })).toBe('pass');
    expect(await skipping({ ...custom, acceptGaps, mayBreak: ['own'] })).toMatchObject(
      passesWith('skipped-beside-expected'),
    );
    expect(await verdictOf({ ...custom, mayBreak: ['service-stops'] })).toBe('fail');
  });
});

it('says beside a pass what was checked', async () => {
  const alone = program(async ({ client, send }) => {
    const consumer = client.consumer({
      autoOffsetReset: 'earliest',
      onRecords(_, __, records) {
        for (const { value } of records) send('payments', { value: Buffer.from(value).toString() });
      },
    });
    consumer.assign([0, 1].map((partition) => ({ topic: 'orders', partition })));
  });
  const noteOf = async (service, more) =>
    checkedNote([(await run(service, { phases, ...more })).result]);
  expect(await noteOf(billing(), { expect: paid() })).toBe('checked delivery and outputs');
  expect(await noteOf(billing())).toBe('checked delivery, not outputs');
  expect(await noteOf(alone, { expect: paid() })).toBe('checked outputs');
  expect(await noteOf(alone)).toBe('loss was not checked');
});
