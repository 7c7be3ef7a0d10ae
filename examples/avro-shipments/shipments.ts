import { flow, type Scenario, scenario } from 'ordeal';
import { schemaRegistry } from 'ordeal/schema-registry';

const order = { type: 'record', name: 'shop.Order', fields: [{ name: 'id', type: 'string' }] };

export const shipments = (name: string, env: Record<string, string> = {}): Scenario =>
  scenario({
    name,
    description: 'A service reads Avro orders, and writes shipments with a schema of its own.',
    topics: [{ name: 'orders' }, { name: 'shipments' }],
    machines: {
      registry: schemaRegistry({ schemas: [{ subject: 'orders-value', schema: order }] }),
      shipping: { entry: new URL('./main.mjs', import.meta.url), env },
    },
    load: [
      {
        topic: 'orders',
        perSecond: 5,
        valueSchema: { subject: 'orders-value' },
        record: (n) => ({ value: { id: `o${n}` } }),
      },
    ],
    expect: [
      flow({ from: 'orders', to: 'shipments', id: (record) => JSON.parse(record.value).id }),
    ],
  });

export default shipments('shipments');
