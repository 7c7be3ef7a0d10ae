import { setTimeout as sleep } from 'node:timers/promises';
import type {
  Consumer,
  EachMessagePayload,
  Producer,
  ProducerConfig,
  ProducerRecord,
} from 'kafkajs';
import type { Order } from '../payments.ts';

export type Context = EachMessagePayload & { producer: Producer; consumer: Consumer };

export interface Worker {
  producer?: ProducerConfig;
  autoCommit?: boolean;
  start?(producer: Producer): Promise<void> | void;
  /** If it throws, the order is delivered again. */
  handle(order: Order, context: Context): Promise<void>;
  beforeExit?(): Promise<void>;
}

export type Workers = Record<string, Worker>;

/** One record per send, because kafkajs can drop part of a batch when a leader changes. */
export const recordOf = (order: Order, topic = 'payments'): ProducerRecord => ({
  topic,
  messages: [{ key: order.account, value: JSON.stringify(order) }],
});

export function exit(error: Error): never {
  console.error(error.message);
  process.exit(1);
}

export async function untilDone(attempt: () => Promise<unknown>): Promise<void> {
  for (;;) {
    try {
      await attempt();
      return;
    } catch (error) {
      console.error(String(error));
      await sleep(500);
    }
  }
}

/** Repeats a job in the background, with half a second between runs. */
export function poll(job: () => Promise<void>): void {
  setTimeout(() => untilDone(job).then(() => poll(job)), 500);
}
