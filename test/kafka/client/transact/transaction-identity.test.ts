import { expect, it } from 'vitest';
import { TransactionIdentity } from '../../../../src/kafka/client/transact/transaction-identity.ts';

it('an identity lasts until its id or epoch changes, or a leader lacks a batch of it', () => {
  const failed: string[] = [];
  const identity = new TransactionIdentity({ add() {}, failed: ({ kind }) => failed.push(kind) });
  const [first, second, third] = [
    { id: 1, epoch: 0 },
    { id: 1, epoch: 1 },
    { id: 2, epoch: 1 },
  ];
  for (const next of [first, second, third]) {
    identity.take(next);
    identity.take({ ...next });
    expect(identity.current).toBe(next);
  }
  identity.renew(second);
  expect([identity.current, failed]).toEqual([third, []]);
  identity.renew(third);
  expect([identity.current, failed]).toEqual([null, ['broker']]);
});
