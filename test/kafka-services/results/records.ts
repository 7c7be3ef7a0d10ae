/** Builds the inputs and outputs of the pure comparisons. */
import { compareAggregate } from '../../../src/kafka-services/results/aggregates.ts';
import { compareJoin } from '../../../src/kafka-services/results/joins.ts';

export function compare(declared, inputs, outputs, relayed = 0) {
  const observed = {
    inputs: inputs.map(({ partition = 0, side = 0, value = 1, ...more }, offset) => ({
      ...{ key: 'k', time: 0, writtenUs: offset, doneUs: Infinity, redeliveries: 0, excuse: null },
      record: { topic: `in${side}`, partition, offset, value },
      lane: `in${side}-${partition}`,
      side,
      ...more,
    })),
    outputs: outputs.map((one) => ({
      key: 'k',
      start: null,
      end: null,
      ...(typeof one === 'object' ? one : { value: one }),
    })),
    relayed: new Map([['k', relayed]]),
  };
  const exact = { delivery: 'exactly-once', ...declared };
  return declared.left
    ? compareJoin({ kind: 'join', ...exact }, observed)
    : compareAggregate({ kind: 'aggregate', ...exact }, observed);
}

/** The causes of the mismatches, or else the rules that were needed, or else `exact`. */
export function verdict(...given: Parameters<typeof compare>): string {
  const { mismatches, accepted, undecided } = compare(...given);
  if (undecided.length > 0) return 'undecided';
  const rules = accepted.map(({ why }) => (typeof why === 'string' ? why : why.name));
  return (
    [...new Set(mismatches.length > 0 ? mismatches.map(({ cause }) => cause) : rules)].join() ||
    'exact'
  );
}

export const atLeastOnce = { delivery: 'at-least-once' };
