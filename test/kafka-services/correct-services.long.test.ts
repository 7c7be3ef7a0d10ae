/** Correct services whose settings the checks must follow. */
import { describe, expect, it } from 'vitest';
import { trial } from '../../src/index.ts';
import { describeService } from '../../tools/service-swarm/description.ts';
import { scenarioOf } from '../../tools/service-swarm/scenario.ts';

const plain = {
  ...describeService(1),
  ...{ input: 'topic', output: 'topic', client: 'confluent-rdkafka', protocol: 'classic' },
  ...{ isStatic: false, timeouts: 'default', instances: 1, createsTopics: 'none', startMs: 0 },
  ...{ onError: 'exit', hasRegistry: false, hasDeadLetter: false, brokers: 1, partitions: 1 },
};
const resultOf = async (given) => (await trial(given, { seed: 1 })).result;

it('a service may create its own topic', async () => {
  const given = scenarioOf({ ...plain, brokers: 3, createsTopics: 'outputs' });
  expect((await resultOf(given)).verdict).toBe('pass');
});

it('a service that creates every topic starts on a cluster that is ready', async () => {
  const given = scenarioOf({ ...plain, client: 'kafkats', createsTopics: 'all', onError: 'retry' });
  expect((await resultOf({ ...given, faults: {} })).verdict).toBe('pass');
});

it('the cluster is not blamed for a topic that a service fails to create', async () => {
  const given = scenarioOf(plain);
  const topics = [...given.topics, { name: 'own', replicationFactor: 1, createdByService: true }];
  expect((await resultOf({ ...given, topics, faults: {} })).violations).toEqual([]);
});

it('a group gets a coordinator on a single broker', async () => {
  expect((await resultOf({ ...scenarioOf(plain), faults: {} })).verdict).toBe('pass');
});

it('a group may wait for two sessions if a member ends during a join', async () => {
  const given = scenarioOf({ ...plain, client: 'kafkajs' });
  const crash = (atMs) => ({ kind: 'crash', target: 'billing', atMs, durationMs: 500 });
  const machines = { billing: { ...given.machines.billing, catchUpWithinMs: 10_000 } };
  const faults = { script: [crash(2_000), crash(4_000)] };
  const phases = { chaosMs: 5_000, calmMs: 1_000 };
  expect((await resultOf({ ...given, machines, phases, faults })).verdict).toBe('pass');
});

describe('a static member of a KIP-848 group', () => {
  const member = scenarioOf({ ...plain, protocol: 'consumer', isStatic: true });
  const phases = { chaosMs: 5_000, calmMs: 1_000 };

  it.each([45_000, 120_000])('may exit until its old session of %i ms ends', async (sessionMs) => {
    const settings = {
      groupConsumerSessionTimeoutMs: sessionMs,
      groupConsumerMaxSessionTimeoutMs: sessionMs,
    };
    const script = [{ kind: 'crash', target: 'billing', atMs: 2_000, durationMs: 500 }];
    const cluster = { brokers: 1, settings };
    const result = await resultOf({ ...member, cluster, phases, faults: { script } });
    expect(result.verdict).toBe('pass');
    expect(result.warnings.map(({ rule }) => rule)).toContain('session-not-expired');
  });

  it('may exit for longer if each new coordinator starts that session again', async () => {
    const settings = {
      groupConsumerMinSessionTimeoutMs: 10_000,
      groupConsumerSessionTimeoutMs: 10_000,
    };
    const crash = (target, atMs) => ({ kind: 'crash', target, atMs, durationMs: 500 });
    const script = [crash('billing', 2_000), crash('b1', 8_000), crash('b1', 24_000)];
    const cluster = { brokers: 1, settings };
    expect((await resultOf({ ...member, cluster, phases, faults: { script } })).verdict).toBe(
      'pass',
    );
  });

  it('fails if a running instance has its id, and the result names the error', async () => {
    const { billing } = member.machines;
    const machines = { billing: { ...billing, count: 2, env: { ...billing.env, MACHINE: 'one' } } };
    const { verdict, violations } = await resultOf({ ...member, machines, phases, faults: {} });
    expect([verdict, violations[0].property]).toEqual(['fail', 'service-runs']);
    expect(violations[0].about.hint).toContain('UNRELEASED_INSTANCE_ID');
  });
});
