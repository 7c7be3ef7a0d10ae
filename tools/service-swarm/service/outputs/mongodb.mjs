import { MongoClient } from 'mongodb';

const client = new MongoClient(process.env.MONGO_URL, { socketTimeoutMS: 10_000 });
const payments = client.db('shop').collection('payments');

export const write = ({ id }) =>
  payments.updateOne({ _id: id }, { $setOnInsert: { id } }, { upsert: true });
