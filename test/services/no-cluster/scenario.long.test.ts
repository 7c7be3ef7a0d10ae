import { describe, expect, it } from 'vitest';
import { flow, scenario, trial } from '../../../src/index.ts';
import { planText } from '../../../src/sweep/results/plan-file.ts';
import { checkTrial } from '../../../src/sweep/systems.ts';
import { parsePlan } from '../../../src/trial/scenario/plan.ts';
import shop from './shop.ts';

const entry = new URL('./echo.mjs', import.meta.url);
const http = 'http://api:3000/';
const echo = (more = {}) =>
  scenario({
    name: 'echo',
    description: 'A service responds.',
    cluster: false,
    machines: { api: { entry } },
    load: [{ http, perSecond: 2 }],
    phases: { warmUpMs: 1_000, chaosMs: 3_000, calmMs: 0 },
    acceptGaps: ['loss-not-checked'],
    ...more,
  });
const fault = (more) => ({
  faults: { script: [{ kind: 'crash', target: 'api', durationMs: 100, ...more }] },
});

describe('a scenario with cluster: false', () => {
  it('has no brokers or topics, and can be validated again', () => {
    expect(shop).toMatchObject({ cluster: { brokers: 0 }, topics: [] });
    expect(scenario({ ...shop })).toEqual(shop);
  });

  it('sends a burst of requests', async () => {
    const burst = fault({ kind: 'burst', target: 'load', durationMs: 2_000 });
    const { result } = await trial(echo(burst), { seed: 1 });
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
  });

  it.each([
    [/cluster.brokers/, { cluster: { brokers: 0 } }],
    [/topics: it needs Kafka.*remove it/, { topics: [{ name: 'orders' }] }],
    [/workload: it needs Kafka/, { workload: { producers: 1 } }],
    [/swarm: it needs Kafka/, { swarm: true }],
    [/addresses.cluster: it needs/, { addresses: { cluster: ['kafka:9092'] } }],
    [/load.0.topic: .*use http/, { load: [{ topic: 'orders', perSecond: 1 }] }],
    [/expect.0: a topic needs/, { expect: [flow({ from: { http }, to: 'orders', id: String })] }],
    [/needs a service/, { machines: {} }],
    [/throttle needs Kafka/, { faults: { random: { everyMs: 500, kinds: ['throttle'] } } }],
    [/api needs Kafka/, fault({ kind: 'lost-response', api: 'Produce' })],
    [/trigger appended needs Kafka/, fault({ when: { event: 'appended' } })],
    [/"controller" matches no machine/, fault({ target: 'controller' })],
    [/plan's cluster/, { plan: { scenario: 'echo', seed: '1', cluster: {}, faults: [] } }],
  ])('is refused with %s', (message, more) => {
    expect(() => checkTrial(echo(more), '1')).toThrow(message);
  });

  it('passes on accepted requests, runs custom checkers, and replays its saved plan', async () => {
    let checked = 0;
    const given = echo({
      checks: { checkers: [() => void checked++] },
      faults: { random: { everyMs: 1_000, kinds: ['crash', 'pause'], durationMs: [100, 200] } },
    });
    const { result, plan, history } = await trial(given);
    expect([result.verdict, result.reason, checked]).toEqual(['pass', null, 1]);
    expect(result.faults.some(({ tookEffect }) => tookEffect)).toBe(true);
    const variables = history.observed.of('request')[0].response.body;
    expect(variables).toContain('MACHINE');
    expect(variables + planText(plan)).not.toMatch(/kafka|broker|cluster|topic|workload/i);
    expect(parsePlan(planText(plan), 'file')).toEqual(plan);
    const again = await trial({ ...given, plan: JSON.parse(planText(plan)) });
    expect(again.result.digest).toBe(result.digest);
  });

  it.each([
    [/never reached b1:9092/, { machines: { api: { entry, env: { PEER: 'b1' } } } }],
    [/no service accepted a request/, { machines: { api: { entry, mayIdle: true } }, load: [] }],
  ])('is inconclusive with %s', async (reason, more) => {
    const { result } = await trial(echo(more));
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringMatching(reason),
    });
  });

  it('passes a correct service that is cut off from its database', async () => {
    const machines = { ...shop.machines, api: { entry: shop.machines.api.entry } };
    const faults = fault({ kind: 'isolate', durationMs: 1_000 });
    const { result } = await trial({ ...shop, machines, ...faults });
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
  });
});
