/** Workers that keep state on their own disk. */
import { existsSync } from 'node:fs';
import { mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import type { Order } from '../payments.ts';
import { poll, recordOf, untilDone, type Workers } from './worker.ts';

/** Syncs a file after replacing its text. Without `text`, it syncs a directory. */
async function persist(path: string, text?: string): Promise<void> {
  const file = await open(path, text === undefined ? 'r' : 'w');
  try {
    if (text !== undefined) await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}

const read = async <T>(path: string): Promise<T> => JSON.parse(await readFile(path, 'utf8'));

let lastPaid: Record<string, string> = {};

export const workers: Workers = {
  'state-file': {
    async start() {
      if (existsSync('/state.json')) lastPaid = await read('/state.json');
    },
    async handle(order, { producer }) {
      if (lastPaid[order.account] === order.id) return;
      await producer.send(recordOf(order));
      lastPaid[order.account] = order.id;
      await persist('/state.json', JSON.stringify(lastPaid)); // bug: state-file
    },
  },

  'spool-recovery': {
    async start(producer) {
      await mkdir('/spool', { recursive: true });
      await persist('/');
      for (const name of await readdir('/spool')) {
        const order = await read<Order>(`/spool/${name}`);
        await rm(`/spool/${name}`); // bug: spool-recovery
        await persist('/spool');
        await untilDone(() => producer.send(recordOf(order)));
      }
      poll(async () => {
        for (const name of await readdir('/spool')) {
          await producer.send(recordOf(await read<Order>(`/spool/${name}`)));
          await rm(`/spool/${name}`);
        }
      });
    },
    async handle(order) {
      await persist(`/${order.id}.tmp`, JSON.stringify(order));
      await rename(`/${order.id}.tmp`, `/spool/${order.id}`);
      await persist('/spool');
    },
  },
};
