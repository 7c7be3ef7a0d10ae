import { MongoClient } from 'mongodb';
import { flow, type RealMachine, scenario } from 'ordeal';
import { BUG, billing, id } from '../billing.ts';

async function read({ mongo }: Record<string, RealMachine>): Promise<unknown[]> {
  const client = new MongoClient(`mongodb://${mongo!.address}/shop`);
  try {
    return await client.db().collection('payments').find().toArray();
  } finally {
    await client.close();
  }
}

export default scenario({
  ...billing,
  name: 'mongodb-billing',
  description: 'Every order is stored as exactly one payment.',
  topics: [{ name: 'orders' }],
  machines: {
    mongo: {
      command: ['mongod', '--port={{port}}', '--dbpath={{scratch}}', '--nounixsocket', '--quiet'],
      server: { port: 27017, isDurable: true },
    },
    billing: {
      command: ['node', 'billing.mjs'],
      cwd: new URL('.', import.meta.url),
      env: { BUG, MONGO_URL: 'mongodb://mongo:27017/shop?directConnection=true' },
    },
  },
  expect: [flow({ from: 'orders', to: { name: 'payments', read }, id, delivery: 'exactly-once' })],
  // It shows how to test a server whose protocol Ordeal does not know.
  acceptGaps: ['protocol-not-read:mongo'],
});
