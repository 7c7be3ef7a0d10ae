import { type Flow, type FlowRecord, flow, type Scenario, scenario } from 'ordeal';
import { postgres } from 'ordeal/postgres';
import { redis } from 'ordeal/redis';

type Subject = 'sql' | 'redis' | 'http' | 'files' | 'transactions';
type Output = Omit<Flow, 'from' | 'id'>;

export const published: Output = { to: 'payments' };
export const publishedOnce: Output = { to: 'payments', delivery: 'exactly-once' };
export const booked: Output = {
  to: { sql: 'select n, id from payments' },
  delivery: 'exactly-once',
};
export const charged: Output = { to: { http: 'http://bank/charges' } };
export const chargedOrUnpaid: Output = { ...charged, deadLetter: 'unpaid' };

const id = (record: FlowRecord): string => JSON.parse(record.value).id;
const entry = new URL('./src/workers/main.ts', import.meta.url);
const init = new URL('./src/workers/schema.sql', import.meta.url);

/** The scenario for one worker of `src/workers/<subject>.ts`. */
export function worker(name: string, subject: Subject, ...outputs: Output[]): Scenario {
  return scenario({
    name,
    description: 'Every order is paid.',
    topics: [{ name: 'orders' }, { name: subject === 'http' ? 'unpaid' : 'payments' }],
    machines: {
      ...(subject === 'sql' && { db: postgres({ init }) }),
      ...(subject === 'redis' && { cache: redis() }),
      billing: { entry, env: { SUBJECT: subject, VARIANT: name } },
    },
    load: [
      {
        topic: 'orders',
        // kafkajs backs off for 300 ms when one transaction follows another at once.
        perSecond: subject === 'transactions' ? 2 : 5,
        record: (n) => ({ key: `a${n % 8}`, value: { id: `o${n}`, account: `a${n % 8}` } }),
      },
    ],
    expect: outputs.map((output) => flow({ from: 'orders', id, ...output })),
  });
}
