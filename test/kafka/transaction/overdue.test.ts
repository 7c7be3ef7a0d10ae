import { expect, it } from 'vitest';
import { isOverdue } from '../../../src/kafka/transaction/ending.ts';
import { kafkaTransactionRules } from '../../../src/kafka/transaction/rules.ts';
import { wrongRulesOf } from '../../kafka-suite/bugs/wrong-rules-of.ts';

it('times out a transaction from the future, except with the rule of Kafka', () => {
  const open = { status: 'Ongoing', startMs: 100, timeoutMs: 10 };
  const under = (rules) => [0, 100, 200].map((nowMs) => isOverdue(open, nowMs, rules));
  expect(under(kafkaTransactionRules)).toEqual([true, false, true]);
  expect(under(wrongRulesOf('future-transaction', 'transaction'))).toEqual([false, false, true]);
});
