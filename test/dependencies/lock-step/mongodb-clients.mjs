import { setTimeout as sleep } from 'node:timers/promises';
import { MongoClient } from 'mongodb';
import { report } from 'ordeal/process';

const client = new MongoClient(process.env.MONGO_URL);
const items = client.db().collection('items');
async function inTransaction(act) {
  const session = client.startSession();
  session.startTransaction();
  await act({ session });
  return session;
}

const cases = {
  async values() {
    await items.insertMany(Array.from({ length: 150 }, (_, n) => ({ n })));
    await items.insertOne({ n: 'unacknowledged' }, { writeConcern: { w: 0 } });
    await items.updateOne({ n: -1 }, { $currentDate: { at: true } }, { upsert: true });
    const { upsertedId } = await items.replaceOne({ n: -2 }, { n: -2 }, { upsert: true });
    const { at } = await items.findOne({ n: -1 });
    const isOnTime = [at, upsertedId.getTimestamp()].every(
      (one) => Math.abs(one - Date.now()) < 2_000,
    );
    await client.db().listCollections().toArray();
    return { count: (await items.find().toArray()).length, isOnTime };
  },
  async locks() {
    await items.insertOne({ _id: 1, n: 1 });
    const first = await inTransaction((options) =>
      items.updateOne({ _id: 1 }, { $mul: { n: 10 } }, options),
    );
    const code = await inTransaction((options) =>
      items.updateOne({ _id: 1 }, { $set: { n: 0 } }, options),
    ).catch((error) => error.code);
    const began = Date.now();
    const waiter = items.updateOne({ _id: 1 }, { $inc: { n: 1 } }).then(() => Date.now() - began);
    await sleep(1_000);
    await first.commitTransaction();
    return { code, waitedS: Math.round((await waiter) / 1_000), n: (await items.findOne()).n };
  },
  async crash() {
    await items.insertOne({ _id: 'committed' });
    const session = await inTransaction((options) => items.insertOne({ _id: 'open' }, options));
    await sleep(4_000);
    const code = await session.commitTransaction().catch((error) => error.code);
    return { code, ids: await items.distinct('_id') };
  },
  async seeded() {
    const code = await items.insertOne({ n: 1 }).catch((error) => error.code);
    await items.insertOne({ n: 2 });
    return { code, count: await items.countDocuments() };
  },
  watch: () => items.watch().next(),
  sample: async () => ({ found: await items.aggregate([{ $sample: { size: 1 } }]).toArray() }),
};

report('result', await cases[process.argv[2]]());
await client.close();
