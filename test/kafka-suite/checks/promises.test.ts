import { describe, expect, it } from 'vitest';
import { secondsToMicros } from '../../../src/base/time.ts';
import type { Case, Report } from '../../../src/kafka-suite/checks/contract.ts';
import { promisesChecker } from '../../../src/kafka-suite/checks/liveness/promises.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';

type Try = readonly [beganSeconds: number, endedSeconds: number, outcome: 'ok' | 'fail'];

/** For how long nobody got a send done, in ms, where ten seconds are promised; null: for less. */
function silentMs(tries: readonly Try[], endSeconds = 100): number | null {
  const history = new History();
  for (const [beganSeconds, endedSeconds, outcome] of tries) {
    const invokedUs = secondsToMicros(beganSeconds);
    const from = { producer: 1, incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
    const send = history.invokeSend({ ...from, invokedUs });
    const endedUs = secondsToMicros(endedSeconds);
    if (outcome === 'ok') history.acknowledge(send, endedUs, 'orders-0', send.value);
    else history.failSend(send, endedUs, 'fail', { error: 'refused', cause: 'refused' });
  }
  let told: number | null = null;
  const report = ((_, { about }) => {
    told = (about as unknown as { silentMs: number }).silentMs;
  }) as Report;
  const promise = { promise: 'availability', of: 'produce', withinMs: 10_000 } as const;
  const given = { history, endUs: secondsToMicros(endSeconds) } as Case;
  promisesChecker([promise], () => Number.POSITIVE_INFINITY)(given, report);
  return told;
}

describe('availability-promised', () => {
  it('counts from the first try that fails to the next that is done', () => {
    const tries = [1, 6, 11, 16].map((second): Try => [second, second + 1, 'fail']);
    expect(silentMs([[0, 1, 'ok'], ...tries, [19, 20, 'ok']])).toBe(19_000);
    expect(silentMs([[0, 1, 'ok'], tries[0]!, [9, 10, 'ok']])).toBeNull();
  });

  it('does not count the time in which nobody tries', () => {
    expect(
      silentMs([
        [0, 1, 'ok'],
        [1, 2, 'fail'],
      ]),
    ).toBeNull();
    expect(
      silentMs([
        [0, 1, 'fail'],
        [50, 51, 'ok'],
      ]),
    ).toBeNull();
  });

  it('counts for who is still under way when another is done', () => {
    expect(
      silentMs([
        [0, 30, 'fail'],
        [1, 2, 'ok'],
      ]),
    ).toBe(28_000);
  });
});
