import { flow, type RealMachine, scenario } from 'ordeal';

/** Creates the bucket. Status 409 means that it exists. */
async function ready({ address }: RealMachine): Promise<void> {
  const response = await fetch(`http://${address}/orders`, { method: 'PUT' });
  if (!response.ok && response.status !== 409) throw new Error(await response.text());
}

export default scenario({
  name: 's3-archive',
  description: 'Every order is stored as an object in SeaweedFS.',
  topics: [{ name: 'orders' }],
  machines: {
    s3: {
      command: [
        'weed',
        'server',
        '-s3',
        '-dir={{scratch}}',
        '-ip={{address}}',
        '-master.peers=none',
      ],
      args: ['-s3.config=s3.json'],
      cwd: new URL('.', import.meta.url),
      server: { port: 8333, ready },
    },
    archive: {
      entry: new URL('archive.mjs', import.meta.url),
      env: { BUG: process.env.BUG ?? '0' },
    },
  },
  load: [{ topic: 'orders', perSecond: 5, record: (n) => ({ value: { id: `order-${n}` } }) }],
  expect: [
    flow({
      from: 'orders',
      to: { dependency: 's3', name: '/orders/*' },
      id: (record) => JSON.parse(record.value).id,
    }),
  ],
});
