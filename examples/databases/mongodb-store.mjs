import mongoose from 'mongoose';

await mongoose.connect(process.env.MONGO_URL, { socketTimeoutMS: 10_000 });
const Payment = mongoose.model('Payment', new mongoose.Schema({ order: String, cents: Number }));

export async function pay({ id, cents }) {
  // The bug: an order that is delivered again is paid again.
  if (process.env.BUG) await Payment.create({ order: id, cents });
  else await Payment.updateOne({ _id: idOf(id) }, { order: id, cents }, { upsert: true });
}

const idOf = (order) => Buffer.from(order.padStart(12)).toString('hex');
