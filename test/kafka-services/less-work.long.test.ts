import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { CheckRunner } from '../../src/harness/check/runner.ts';
import { scenario } from '../../src/index.ts';
import { singleLeader } from '../../src/kafka-suite/checks/replication/properties.ts';
import { withoutIdleTimer } from '../../src/node-runtime/stand-ins/kafkajs-idle-timer.ts';
import { runTrial } from '../../src/sweep/trial/steps.ts';
import { base, billing, paid, passes, run } from './kit.ts';

afterEach(() => vi.restoreAllMocks());

describe('a check of the brokers that finds a violation', () => {
  const violated = async (service, more = {}) => {
    const { add } = CheckRunner.prototype;
    vi.spyOn(CheckRunner.prototype, 'add').mockImplementation(function (check) {
      if (check.name === 'replication/leaders')
        this.report(singleLeader, { about: {}, atUs: 0, evidence: [{ is: 'exception' }] });
      add.call(this, check);
    });
    const { result } = await run(service, { expect: paid(), ...more });
    const suspected = (result.suspicions ?? []).map(({ property }) => `${property}?`);
    return [...result.violations.map(({ property }) => property), ...suspected];
  };

  it('does not run while the service passes', async () => {
    expect(await violated(billing())).toEqual([]);
  });

  it.each([{ brokerChecks: true }, { workload: { consumers: 1 } }])(
    'runs with %j',
    async (more) => {
      expect((await violated(billing(), more))[0]).toBe(singleLeader.name);
    },
  );

  it('is a suspicion beside the failure of the service', async () => {
    const dropping = billing(({ n }, { commit }) => n === 3 && commit().then(() => true));
    expect(await violated(dropping)).toEqual(['flow-at-least-once', `${singleLeader.name}?`]);
  });
});

it('waits in full for a slow output, unless the wait is shortened', async () => {
  const program = billing(async (record, { commit, send, sleep }) => {
    if (record.n !== 3) return false;
    void sleep(40_000).then(() => send('payments', record));
    await commit();
    return true;
  });
  const slow = scenario({ ...base, machines: { billing: { program } }, expect: paid() });
  expect((await runTrial(slow, '1')).result.verdict).toBe('pass');
  expect((await runTrial(slow, '1', { shortWait: true })).result.verdict).toBe('fail');
});

it('gives internal topics 3 partitions, unless the scenario sets their size', async () => {
  const cluster = { settings: { 'offsets.topic.num.partitions': 7 } };
  const settings = { offsetsTopicNumPartitions: 7, transactionStateLogNumPartitions: 3 };
  expect(await run(billing(), { cluster })).toMatchObject({
    ...passes,
    plan: { cluster: { settings } },
  });
});

describe('the idle timer of kafkajs', () => {
  const path = createRequire(import.meta.url).resolve('kafkajs/src/network/requestQueue');
  const code = readFileSync(path, 'utf8');

  it('is parked until a request waits for the end of a throttle', ({ onTestFinished }) => {
    vi.useFakeTimers();
    onTestFinished(() => vi.useRealTimers());
    const module = {};
    new Function('module', 'require', withoutIdleTimer(code))(module, createRequire(path));
    const queue = new module.exports({ logger: { debug() {} }, requestTimeout: 1_000 });
    const check = vi.spyOn(queue, 'checkPendingRequests');
    queue.scheduleCheckPendingRequests();
    vi.advanceTimersByTime(1_000);
    expect([check.mock.calls.length, vi.getTimerCount()]).toEqual([0, 1]);
    const sendRequest = vi.fn();
    queue.maybeThrottle(50);
    queue.push({ entry: { correlationId: 1 }, expectResponse: true, sendRequest });
    vi.advanceTimersByTime(49);
    expect(sendRequest).not.toHaveBeenCalled();
    vi.advanceTimersByTime(1);
    expect(sendRequest).toHaveBeenCalledOnce();
  });

  it('stays in a file that differs', () => {
    expect(withoutIdleTimer(`${code}\n`)).toBe(`${code}\n`);
  });
});
