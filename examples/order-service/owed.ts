/** The properties that the service must keep, and their checker. */
import { property } from 'ordeal';
import { type Checker, operationEvidence, recordEvidence } from 'ordeal/checkers';

interface Payment {
  readonly id: number;
  readonly customer: string;
  readonly amount: number;
  readonly spent: number;
}

const paidOnce = property({
  name: 'paid-once',
  sentence: 'an order was not paid exactly once',
  say: ({ id, times }: { id: number; times: number }) => `order ${id} was paid ${times} times`,
});

const addsUp = property({
  name: 'adds-up',
  sentence: 'the books do not add up',
  say: (of: { customer: string; paid: number; spent: number }) =>
    `${of.customer} has paid ${of.paid}, and the books say ${of.spent}`,
});

const checkPayments: Checker = ({ history, endUs: atUs }, report) => {
  const paid = new Map<string, number>();
  const payments = new Map<number, (typeof history.records)[number][]>();
  for (const record of history.records) {
    if (record.topic !== 'payments') continue;
    const { id, customer, amount, spent } = JSON.parse(record.value!) as Payment;
    if (id === undefined) continue; // a book was opened
    payments.set(id, [...(payments.get(id) ?? []), record]);
    const sum = (paid.get(customer) ?? 0) + amount;
    paid.set(customer, sum);
    if (spent === sum) continue;
    const about = { customer, paid: sum, spent };
    report(addsUp, { about, atUs, partition: null, evidence: [recordEvidence(record)] });
  }
  for (const order of history.operations.all) {
    const id = order.about.id as number;
    const made = payments.get(id) ?? [];
    if (made.length === 1 || (made.length === 0 && order.outcome !== 'ok')) continue;
    const evidence = [operationEvidence(order), ...made.map(recordEvidence)] as const;
    report(paidOnce, { about: { id, times: made.length }, atUs, partition: null, evidence });
  }
};

export const owed = { properties: [paidOnce, addsUp], checkers: [checkPayments] };
