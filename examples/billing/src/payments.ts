import { setTimeout as sleep } from 'node:timers/promises';
import type { KafkaMessage, ProducerRecord } from 'kafkajs';

export interface Order {
  id: string;
  account: string;
  /** A gift has no price. */
  price?: { cents: number };
}

export const orderOf = (message: KafkaMessage): Order => JSON.parse(String(message.value));

/** Stands for the call to a bank, which takes 5 to 25 ms. */
export async function charge(order: Order): Promise<ProducerRecord> {
  await sleep(5 + Math.random() * 20);
  const payment = { id: order.id, cents: order.price?.cents ?? 0 };
  return { topic: 'payments', messages: [{ key: order.account, value: JSON.stringify(payment) }] };
}
