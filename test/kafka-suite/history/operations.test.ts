import { expect, it } from 'vitest';
import { Operations } from '../../../src/kafka-suite/history/operations.ts';

it('who is in the middle of several operations is not done between two of them', () => {
  const operations = new Operations();
  operations.works('a1');
  const from = { kind: 'move-partition', by: 'a1', about: {}, change: null, invokedUs: 0 };
  operations.complete(operations.invoke(from), 'info', 1);
  expect(operations.open).toBe(1);
  operations.rests('a1');
  expect(operations.open).toBe(0);
  operations.works('a1');
  operations.abandon('a1', 2);
  expect(operations.open).toBe(0);
});
