import { describe, expect, it } from 'vitest';
import { Decisions } from '../../../src/trial/coverage/decisions.ts';

const countsOf = (decisions: Decisions): Record<string, number> =>
  Object.fromEntries(decisions.taken.map(({ name, times }) => [name, times]));

describe('the answers of rules', () => {
  it('count, and are as before', () => {
    const decisions = new Decisions();
    const { rules } = decisions.counting({});
    expect(rules.log!.isInRange(5, 0, 9)).toBe(true);
    expect(rules.log!.isInRange(6, 0, 9)).toBe(true);
    expect(rules.log!.isInRange(10, 0, 9)).toBe(false);
    expect(countsOf(decisions)).toEqual({ 'log.isInRange: true': 2, 'log.isInRange: false': 1 });
  });

  it('say which of its inputs a number is', () => {
    const decisions = new Decisions();
    const { readLimit } = decisions.counting({}).rules.replication!;
    const offsets = { highWatermark: 4, lastStableOffset: 2, logEndOffset: 7 };
    expect([readLimit(offsets, true, false), readLimit(offsets, false, true)]).toEqual([7, 2]);
    expect(countsOf(decisions)).toEqual({
      'replication.readLimit: logEndOffset': 1,
      'replication.readLimit: lastStableOffset': 1,
    });
  });

  it('are those of the wrong rules where these are on trial', () => {
    const decisions = new Decisions();
    const { clientRules } = decisions.counting({
      clientRules: { firstBatchTravelsAlone: () => false },
    });
    clientRules.firstBatchTravelsAlone!();
    expect(countsOf(decisions)).toEqual({ 'client.firstBatchTravelsAlone: false': 1 });
  });
});
