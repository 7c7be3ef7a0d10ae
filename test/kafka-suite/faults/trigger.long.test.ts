import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import { sightsOf } from '../../../src/kafka-suite/faults/sights.ts';
import { subjectOf, Watch, whenSchema } from '../../../src/kafka-suite/faults/trigger.ts';
import { ClusterView } from '../../../src/kafka-suite/model/cluster-view.ts';
import { runTrial } from '../../../src/sweep/trial/steps.ts';
import type { FaultInput } from '../../../src/trial/faults/registry.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { leads } from '../checks/scenes.ts';

function watch(trigger: object): Pick<Watch, 'observe'> {
  const view = new ClusterView();
  const watch = new Watch(whenSchema.parse(trigger), (node) => `b${node}`, view);
  return {
    observe(observation) {
      if (observation.kind !== 'answered') view.observe(observation);
      return watch.observe(observation);
    },
  };
}

const registered: Observation = {
  kind: 'broker-committed',
  node: 1,
  offset: 5,
  broker: 3,
  incarnationId: 'aW5jYXJuYXRpb24tMDAwMQ',
  brokerEpoch: 5,
  fenced: true,
  inControlledShutdown: false,
};

describe('a trigger', () => {
  it('waits for the nth sight, and is seen once', () => {
    const second = watch({ event: 'leader-elected', nth: 2 });
    const sights = [1, 2, 3].map((epoch) => second.observe(leads(1, epoch, 0)));
    expect(sights).toEqual([false, true, false]);
  });

  it('is about who has just done it, whichever node shows it', () => {
    const isr: Observation = {
      kind: 'isr-changed',
      node: 1,
      topicId: 'dG9waWMtb3JkZXJzLS0wMQ',
      partition: 'orders-0',
      leaderEpoch: 1,
      partitionEpoch: 1,
      committedIsr: [1, 2],
      maximalIsr: [1, 2, 3],
    };
    expect(subjectOf(isr)).toBe(3);
    expect(subjectOf({ ...isr, maximalIsr: [1, 2] })).toBe(1);
    expect(subjectOf({ kind: 'vote-granted', node: 2, epoch: 4, candidate: 1 })).toBe(2);
  });

  it('sees a change of the metadata once, whichever nodes tell of it, and not again when one starts', () => {
    const second = watch({ event: 'registered', nth: 2 });
    const again = { ...registered, offset: 9, brokerEpoch: 9 };
    const told = [
      registered,
      { ...registered, node: 2 },
      { ...registered, node: 3 },
      { ...registered, node: 2 },
      again,
    ];
    expect(told.map((each) => second.observe(each))).toEqual([false, false, false, false, true]);
  });

  it('may be about a partition, a node, or the broker that a record is about', () => {
    expect(watch({ event: 'leader-elected', of: 'orders-0' }).observe(leads(1, 1, 0))).toBe(true);
    expect(watch({ event: 'leader-elected', of: 'orders-1' }).observe(leads(1, 1, 0))).toBe(false);
    expect(watch({ event: 'leader-elected', of: 'b1' }).observe(leads(1, 1, 0))).toBe(true);
    expect(watch({ event: 'registered', of: 'b3' }).observe(registered)).toBe(true);
    expect(watch({ event: 'registered', of: 'b1' }).observe(registered)).toBe(false);
  });
});

const triggered = (...script: FaultInput[]) =>
  scenario({
    name: 'triggered',
    description: 'Faults that injection when something is seen.',
    topics: [{ name: 'orders', configs: { 'min.insync.replicas': '2', 'segment.ms': '5000' } }],
    cluster: { settings: { replicaLagTimeMaxMs: 2_000 } },
    phases: { warmUpMs: 4_000, chaosMs: 12_000, calmMs: 1_000 },
    faults: { script },
  });

describe('a fault with a trigger', () => {
  it('is injected `afterMs` after the event, and skipped if the event never occurs', async () => {
    const { result } = await runTrial(
      triggered(
        { kind: 'restart', atMs: 1_000, target: 'leader of orders-0', durationMs: 1_000 },
        {
          kind: 'pause',
          target: 'leader of orders-0',
          durationMs: 500,
          when: { event: 'leader-elected', of: 'orders-0', afterMs: 300 },
        },
        { kind: 'pause', target: 'b1', durationMs: 500, when: { event: 'truncated', nth: 10_000 } },
      ),
      '1',
    );
    const [shutDown, pause, never] = result.faults;
    expect(pause).toMatchObject({ kind: 'pause', tookEffect: true });
    expect(pause!.at).toBeGreaterThan(shutDown!.at + 300);
    expect(pause!.at).toBeLessThan(shutDown!.at + 2_000);
    expect(pause!.affected[0]!.machine).not.toBe(shutDown!.affected[0]!.machine);
    expect(never).toMatchObject({ at: -1, tookEffect: false });
    expect(never!.skipped).toContain('never fired');
    expect(result.violations).toEqual([]);
  });

  it('can wait for each of the sights, and all come in an eventful trial', async () => {
    const script = sightsOf('partitions', 'nodes').map((event): FaultInput => {
      return { kind: 'clock-jump', atMs: 0, target: 'b1', durationMs: 10, when: { event } };
    });
    const events: FaultInput[] = [
      { kind: 'restart', atMs: 0, target: 'leader of orders-1', durationMs: 500 },
      { kind: 'isolate', atMs: 4_000, target: 'a follower of orders-0', durationMs: 6_000 },
      { kind: 'isolate', atMs: 5_000, target: 'the next leader of orders-0', durationMs: 5_000 },
      { kind: 'isolate', atMs: 12_000, target: 'leader of orders-0', durationMs: 15_000 },
      { kind: 'crash', atMs: 29_000, target: 'controller', durationMs: 2_000 },
    ];
    const { result, plan } = await runTrial(triggered(...script, ...events), '1');
    const unseen = result.faults
      .filter(({ at }) => at < 0)
      .map(({ id }) => plan.faults[id]!.when!.event);
    expect(unseen).toEqual([]);
  });
});
