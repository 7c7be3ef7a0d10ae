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
  async compound() {
    for (let c = 0; c < 20; c++)
      await items.updateOne({ c, a: 1, b: 2 }, { $inc: { n: 1 } }, { upsert: true });
    await items.updateOne({ '_id.shop': 1 }, { $inc: { n: 1 } }, { upsert: true });
    return {
      orders: [...new Set((await items.find().toArray()).map((one) => Object.keys(one).join()))],
    };
  },
  async watch() {
    const { operationTime } = await client.db().command({ hello: 1 });
    const [stream, events] = [items.watch(), []];
    stream.on('change', (event) => events.push({ ...event, lateMs: Date.now() - event.wallTime }));
    await sleep(500);
    for (const n of [1, 2]) await items.replaceOne({ key: 1 }, { key: 1, n }, { upsert: true });
    await sleep(4_000);
    await (await inTransaction((options) => items.deleteOne({}, options))).commitTransaction();
    await items.drop();
    await items.insertOne({});
    await sleep(500);
    const first = (options) =>
      items
        .watch([], options)
        .next()
        .then(
          (event) => event.operationType,
          (error) => error.code,
        );
    return {
      types: events.map((event) => event.operationType).join(),
      isPrompt: events.every(({ lateMs }) => lateMs >= -50 && lateMs < 200),
      resumed: [
        await first({ resumeAfter: events[0]._id }),
        await first({ startAtOperationTime: operationTime }),
        await first({ startAtOperationTime: events[2].clusterTime }),
        await first({ resumeAfter: events.at(-1)._id }),
        await first({ startAfter: events.at(-1)._id }),
        await first({ resumeAfter: { _data: 'damaged' } }),
      ],
    };
  },
  async snapshot() {
    const session = client.startSession({ snapshot: true });
    const counts = [];
    for (const _ of [1, 2]) {
      await items.insertOne({});
      await sleep(1_000);
      counts.push(await items.countDocuments({}, { session }));
    }
    return { counts };
  },
  async expiry() {
    await items.createIndex(
      { at: 1 },
      { expireAfterSeconds: 5, partialFilterExpression: { kept: false } },
    );
    const [at, later] = [new Date(), new Date(Date.now() + 1e6)];
    await items.insertMany([
      { at, kept: false },
      { at, kept: true },
      { at: later, kept: false },
      { at: 1, kept: false },
    ]);
    while ((await items.countDocuments()) === 4) await sleep(1_000);
    return { minutes: Math.round((Date.now() - at) / 60_000), left: await items.countDocuments() };
  },
  async once() {
    await sleep(1_000);
    const error = await items.insertOne({}).then(
      () => 'none',
      ({ name }) => name,
    );
    return { error, count: await items.countDocuments() };
  },
  async transaction() {
    await sleep(1_000);
    await client.withSession((session) =>
      session.withTransaction(() => items.insertOne({}, { session })),
    );
    return { count: await items.countDocuments() };
  },
  async readings() {
    for (const id of ['a', 'b']) {
      await items.insertOne({ id, at: new Date() });
      report('stored', { id });
    }
  },
  out: () => items.aggregate([{ $out: { db: 'admin', coll: 'kept' } }]).next(),
  sample: async () => ({ found: await items.aggregate([{ $sample: { size: 1 } }]).toArray() }),
};

report('result', await cases[process.argv[2]]());
await client.close();
