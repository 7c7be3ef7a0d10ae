import { describe, expect, it } from 'vitest';
import { promptWithinMs } from '../../../src/kafka-suite/checks/liveness/prompt-within.ts';
import { promptnessChecker } from '../../../src/kafka-suite/checks/liveness/promptness.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { violationInWords } from '../../../src/report/text/words.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';
import { Check } from './checks-kit.ts';
import { guarantees } from './scenes.ts';

const calmUs = 1_000_000;

/** A send every 100 ms, each answered after so many; the last before the calm after `stuckMs`. */
function told(tookMs: number, stuckMs = tookMs): string[] {
  const history = new History();
  for (let invokedUs = calmUs - 100_000; invokedUs < 4 * calmUs; invokedUs += 100_000) {
    const from = { producer: 1, incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
    const send = history.invokeSend({ ...from, invokedUs });
    const lastsMs = invokedUs < calmUs ? stuckMs : tookMs;
    history.acknowledge(send, invokedUs + 1_000 * lastsMs, 'orders-0', send.value);
  }
  const checkers = [promptnessChecker(50, () => calmUs)];
  const own = { properties: [], checkers, invariants: [] };
  const violations = new Check([1], guarantees(), { own }).conclude(history, () => true, 5e6);
  return violations
    .filter(({ property }) => property === 'low-latency-after-recovery')
    .map(violationInWords);
}

describe('low-latency-after-recovery', () => {
  it('half of the sends wait for a time-out while all is well', () => {
    expect(told(20)).toEqual([]);
    expect(told(250)).toEqual(['half of 27 sends took 250 ms or more; the limit is 50 ms']);
  });

  it('who still waits for an answer from before says nothing', () => {
    expect(told(250, 9_000)).toEqual([]);
    // Nor while it works off what queued up meanwhile.
    expect(told(250, 1_500)).toEqual([]);
  });

  it('is asked where followers wait much longer for new records than records take', () => {
    const within = (settings: object, latencyUs: number, tailPerMille = 0) =>
      promptWithinMs(
        scenario({
          name: 'prompt',
          description: 'Only its times are wanted.',
          cluster: { settings },
          network: { latencyUs, jitterUs: 0, tailPerMille },
        }),
      );
    expect(within({}, 500)).toBe(48);
    expect(within({}, 500, 50)).toBe(66);
    expect(within({ replicaFetchWaitMaxMs: 50 }, 500)).toBeNull();
    expect(within({ replicaFetchMaxBytes: 1_000 }, 500)).toBeNull();
    expect(within({}, 50_000)).toBeNull();
  });
});
