import { describe, expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { base, billing, crashAfter, paid, passes, program, run, script } from './kit.ts';

describe('the observed history', () => {
  it.each(['classic', 'consumer'])('has all that a %s consumer does', async (groupProtocol) => {
    const outcome = await run(billing(undefined, { groupProtocol }), { expect: paid() });
    expect(outcome).toMatchObject(passes);
    const { observed, records } = outcome.history;
    const orders = records.filter(({ topic }) => topic === 'orders');
    const written = observed.of('produce').filter(({ machine }) => machine === 'billing');
    expect(written.flatMap((one) => one.records.map(({ value }) => value)).sort()).toEqual(
      orders.map(({ value }) => value).sort(),
    );
    expect(written[0]).toMatchObject({
      topic: 'payments',
      acks: 'all',
      outcome: 'acknowledged',
      offset: 0,
    });
    expect(observed.of('assignment').at(-1)).toMatchObject({
      machine: 'billing',
      group: 'billing',
      partitions: ['orders-0', 'orders-1'],
    });
    const count = orders.length;
    const traffic = { produced: count, acknowledged: count, delivered: count, commits: count };
    expect(outcome.result.processes[0].traffic).toEqual(traffic);
    expect(outcome.result.operations).toEqual({
      produced: 2 * count,
      acknowledged: 2 * count,
      consumed: expect.any(Number),
    });
  });

  it('attributes a request to the process that sent it, even after a restart', async () => {
    const held = {
      kind: 'late-request',
      target: 'all brokers',
      api: 'OffsetCommit',
      durationMs: 3_000,
    };
    const crash = { kind: 'crash', target: 'billing', atMs: 2_000, durationMs: 100 };
    const { history } = await run(billing(), script(held, crash));
    const [, second] = history.observed.of('process').filter(({ step }) => step === 'start');
    const late = history.observed.of('commit').filter(({ atUs }) => atUs > second.atUs);
    expect(late[0].incarnation).toBe(1);
    expect(late.at(-1).incarnation).toBe(2);
  });

  it('records the end of each process', async () => {
    const { history } = await run(billing(), crashAfter('produce'));
    const steps = history.observed
      .of('process')
      .map(({ incarnation, step }) => `${incarnation} ${step}`);
    expect(steps).toEqual(['1 start', '1 killed', '2 start', '2 sigterm', '2 exit']);
  });

  it('also has the built-in clients', async () => {
    const workload = { producers: 1, consumers: 1, recordsPerSecond: 10 };
    const { history } = await trial({ ...base, load: [], workload });
    const sum = (events) => events.reduce((all, { count }) => all + count, 0);
    expect(sum(history.observed.of('produce').filter((one) => one.error === null))).toBe(
      history.sends.length,
    );
    expect(sum(history.observed.of('delivery'))).toBe(history.sends.length);
  });

  it('tells a copy of a built-in record from the original', async () => {
    const workload = { producers: 1, consumers: 1, recordsPerSecond: 20 };
    const outcome = await run(billing(), { load: [], workload });
    expect(outcome).toMatchObject(passes);
    expect(outcome.history.records.length).toBe(outcome.result.processes[0].traffic.acknowledged);
  });
});

describe('history.records', () => {
  const payer = program(async ({ client, recordOf }) => {
    const producer = client.transactionalProducer({ transactionalId: 'payer' });
    await producer.initTransactions();
    for (const value of ['aborted', 'committed']) {
      producer.beginTransaction();
      await new Promise((resolve) =>
        producer.send(recordOf('payments', { key: 'a', value }), resolve),
      );
      await (value === 'aborted' ? producer.abortTransaction() : producer.commitTransaction());
    }
  });
  const valuesUnder = async (isolation) => {
    const { history } = await run(payer, {
      load: [],
      workload: { producers: 0, consumers: 0, isolation },
    });
    expect(history.observed.of('transaction').map(({ step }) => step)).toEqual([
      'begin',
      'abort',
      'begin',
      'commit',
    ]);
    return history.records.map(({ value }) => value);
  };

  it('has only committed records, unless the scenario asks for all', async () => {
    expect(await valuesUnder(undefined)).toEqual(['committed']);
    expect(await valuesUnder('read_uncommitted')).toEqual(['aborted', 'committed']);
  });
});
