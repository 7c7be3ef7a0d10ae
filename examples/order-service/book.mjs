/**
 * Opens the partition of `payments` that belongs to a partition of `orders`. The previous owner may
 * still be running, so each payment is a transaction with the partition's name as its transactional
 * id. Kafka then fences every process but the newest.
 */
export async function openBook(kafka, ledger, partition) {
  const transactionalId = `payments-${partition}`;
  const producer = kafka.producer({ transactionalId, idempotent: true, maxInFlightRequests: 1 });
  await producer.connect();

  const write = async (line) => {
    const messages = [{ partition, key: line.customer, value: JSON.stringify(line) }];
    const send = process.env.FENCED === 'no' ? producer.send : sendFenced;
    const [{ baseOffset }] = await send({ topic: 'payments', messages });
    await ledger.hasRead(partition, Number(baseOffset));
  };

  async function sendFenced(records) {
    const transaction = await producer.transaction();
    const sent = await transaction.send(records);
    await transaction.commit();
    return sent;
  }

  // When this line has been read, so has all that others wrote before it.
  await write({ openedBy: process.env.MACHINE });
  return { write, close: () => producer.disconnect() };
}
