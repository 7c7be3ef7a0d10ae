import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { ProcessEnd } from '../../../src/sim/machine.ts';
import { Check } from './checks-kit.ts';
import {
  committed,
  guarantees,
  nothingKnown as knowledge,
  ordersLog,
  propertiesOf,
} from './scenes.ts';

const broker = (
  offset: number,
  node: number,
  is: { fenced?: boolean; life?: string; stops?: boolean },
) =>
  ({
    kind: 'broker-committed',
    node: 1,
    offset,
    broker: node,
    brokerEpoch: offset,
    incarnationId: `${node}-${is.life ?? 'first'}`,
    fenced: is.fenced ?? false,
    inControlledShutdown: is.stops ?? false,
  }) satisfies Observation;

const state = { leader: 1, leaderEpoch: 1, partitionEpoch: 1 };
const allUp = [1, 2, 3].map((node) => broker(node, node, {}));

/** What a process of node 3 shows, after one that ended like this. */
const returned = (end: ProcessEnd) => ({ node: 3, end, life: 'second' });
type Step = Observation | ReturnType<typeof returned>;

function checked(steps: readonly Step[]): string[] {
  const checks = new Check([1, 2, 3], guarantees());
  for (const step of steps) {
    if ('kind' in step) checks.observe(step, 0);
    else {
      checks.started(step.node, step.end);
      const incarnationId = `${step.node}-${step.life}`;
      checks.observe({ kind: 'broker-begun', node: step.node, incarnationId }, 0);
    }
  }
  return propertiesOf(checks.soFar());
}

const opened: Observation = {
  kind: 'log-opened',
  node: 3,
  ...ordersLog,
  start: 0,
  end: 0,
  clean: true,
  knowledge,
};

describe('who may be in an ISR', () => {
  const full = committed(10, { ...state, isr: [1, 2, 3] });
  const without = committed(11, { ...state, partitionEpoch: 2, isr: [1, 2] });

  it('are brokers that are up; one that is fenced leaves first', () => {
    expect(checked([...allUp, full, without, broker(12, 3, { fenced: true })])).toEqual([]);
  });

  it('no-fenced-broker-in-isr: a fenced broker stays in the ISR', () => {
    expect(checked([...allUp, full, broker(12, 3, { fenced: true })])).toEqual([
      'no-fenced-broker-in-isr',
    ]);
  });

  it('no-fenced-broker-in-isr: a broker that is fenced, or shuts down, comes into the ISR', () => {
    const back = committed(13, { ...state, partitionEpoch: 3, isr: [1, 2, 3] });
    for (const is of [{ fenced: true }, { stops: true }])
      expect(checked([...allUp, full, without, broker(12, 3, is), back])).toEqual([
        'no-fenced-broker-in-isr',
      ]);
  });

  it('unclean-restart-detected: who was killed returns, and is still eligible', () => {
    const eligible = committed(11, { ...state, partitionEpoch: 2, isr: [1, 2], elr: [3] });
    const again = broker(12, 3, { fenced: true, life: 'second' });
    const scene = (end: ProcessEnd, left = eligible) =>
      checked([...allUp, full, opened, left, returned(end), again]);
    expect(scene('killed')).toEqual(['unclean-restart-detected']);
    expect(scene('failed')).toEqual(['unclean-restart-detected']);
    expect(scene('exited')).toEqual([]);
    expect(scene('killed', without)).toEqual([]);
  });

  it('a process that never came to its logs leaves them as the one before it did', () => {
    const eligible = committed(11, { ...state, partitionEpoch: 2, isr: [1, 2], elr: [3] });
    const third = { ...returned('killed'), life: 'third' };
    const again = broker(12, 3, { fenced: true, life: 'third' });
    const steps = [...allUp, full, opened, eligible, returned('exited'), third, again];
    expect(checked(steps)).toEqual([]);
  });
});
