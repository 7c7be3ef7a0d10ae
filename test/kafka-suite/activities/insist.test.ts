import { expect, it } from 'vitest';
import { insist } from '../../../src/kafka-suite/activities/insist.ts';

it('who insists counts the time of its attempts too', async () => {
  let nowUs = 0;
  const wait = async (ms: number): Promise<void> => {
    nowUs += 1_000 * ms;
  };
  await insist(4_000, { now: () => nowUs, wait }, () => wait(2_000).then(() => false));
  expect(nowUs).toBe(5_000_000);
});
