/**
 * A replicated register, tested without Kafka. One client writes 1, 2, 3, … and another reads. Both
 * wait for a majority of the nodes, so a read must see every write that was acknowledged before it.
 */
import { property, type SystemEvent, type SystemInstance, type SystemTrial, system } from 'ordeal';
import type { Host, Program } from 'ordeal/sim';
import * as z from 'zod';

const config = z.strictObject({
  /** The bug: a node acknowledges a write first, and syncs it to disk later. */
  lazySync: z.boolean().default(false),
});

type Facts = Record<'stored' | 'written' | 'read', { value: number }> & {
  reading: Record<string, never>;
};
type Trial = SystemTrial<z.output<typeof config>, Facts>;

const nodes = ['n1', 'n2', 'n3'];
const majority = 2;
const port = 7000;
const encode = (value: number): Uint8Array => new TextEncoder().encode(`${value}\n`);

/** Returns an `onData` handler that calls back once a whole line has arrived. */
function onLine(callback: (value: number) => void): (bytes: Uint8Array) => void {
  let text = '';
  return (bytes) => {
    text += new TextDecoder().decode(bytes);
    if (text.endsWith('\n')) callback(Number(text));
  };
}

/** A request of 0 is a read, and any other is a write. The response is the node's value. */
const node =
  (trial: Trial): Program =>
  (host) => {
    const file = host.disk.open('register', true);
    // A power loss can leave a torn line, which does not count.
    const lines = new TextDecoder().decode(file.read(0, file.size())).match(/^\d+\n/gm) ?? [];
    let value = Math.max(0, ...lines.map(Number));
    const isCreated = host.disk.syncDirectory('');

    async function store(written: number): Promise<void> {
      file.write(file.size(), new TextEncoder().encode(`\n${written}\n`));
      value = Math.max(value, written);
      await isCreated;
      if (trial.config.lazySync) host.timers.after(500_000, () => void file.sync());
      else await file.sync();
      trial.emit(host, 'stored', { value: written });
    }

    host.network.listen(
      port,
      (connection) => ({
        onData: onLine(async (request) => {
          if (request > 0) await store(request);
          connection.write(encode(value));
          connection.close();
        }),
        onClose() {},
      }),
      () => {},
    );
    return { stop: () => host.exit(0, 'stopped') };
  };

/** Sends a request to all nodes. Returns the highest value of a majority, or null on a timeout. */
function askMajority(host: Host, request: number): Promise<number | null> {
  return new Promise((resolve) => {
    const values: number[] = [];
    const connections = nodes.map((name) => {
      const connection = host.network.connect(
        { host: name, port },
        {
          onOpen: () => void connection.write(encode(request)),
          onData: onLine((value) => {
            if (values.push(value) === majority) resolve(Math.max(...values));
          }),
          onClose() {},
        },
      );
      return connection;
    });
    host.timers.after(200_000, () => {
      for (const connection of connections) connection.reset();
      resolve(null);
    });
  });
}

/** A client that does one step after another. */
const client =
  (pauseUs: number, step: (host: Host) => Promise<void>): Program =>
  (host) => {
    const next = (): void => void step(host).then(() => host.timers.after(pauseUs, next));
    next();
    return { stop: () => host.exit(0, 'stopped') };
  };

export const staleRead = property({
  name: 'stale-read',
  sentence: 'a read missed a write that was acknowledged before it began',
  say: (c: { read: number; written: number }) => `read ${c.read} after ${c.written} was written`,
});

/** Verifies that no read is stale. It does not verify that two reads agree with each other. */
function checkReads(trial: Trial): SystemInstance<Facts>['checks'][number] {
  let latest: SystemEvent<{ value: number }> | undefined;
  let beforeRead = latest;
  return {
    name: 'reads',
    properties: [staleRead],
    on: {
      written: (event) => {
        latest = event;
      },
      reading: () => {
        beforeRead = latest;
      },
      read: (event) => {
        if (beforeRead === undefined || event.facts.value >= beforeRead.facts.value) return;
        const about = { read: event.facts.value, written: beforeRead.facts.value };
        trial.report(staleRead, about, [beforeRead, event]);
      },
    },
  };
}

function create(trial: Trial): SystemInstance<Facts> {
  const counts = { produced: 0, acknowledged: 0, consumed: 0 };
  const lastStoredUs = new Map<string, number>();
  const clients: Record<string, Program> = {
    writer: client(300_000, async (host) => {
      const value = ++counts.produced;
      if ((await askMajority(host, value)) === null) return;
      counts.acknowledged++;
      trial.emit(host, 'written', { value });
    }),
    reader: client(50_000, async (host) => {
      trial.emit(host, 'reading', {});
      const value = await askMajority(host, 0);
      if (value === null) return;
      counts.consumed++;
      trial.emit(host, 'read', { value });
    }),
  };
  const progress = {
    name: 'progress',
    properties: [],
    on: { stored: ({ by, atUs }: SystemEvent) => void lastStoredUs.set(by, atUs) },
  };
  return {
    programOf: (machine) => clients[machine] ?? node(trial),
    checks: [checkReads(trial), progress],
    whyUnhealthy() {
      const behind = nodes.find((name) => (lastStoredUs.get(name) ?? 0) < trial.healingUs());
      return behind === undefined ? null : `${behind} has stored no write`;
    },
    operations: () => counts,
  };
}

export const register = system({
  name: 'register',
  config,
  events: ['stored', 'written', 'reading', 'read'],
  properties: [staleRead],
  machines: () => ({ nodes, clients: ['writer', 'reader'] }),
  create,
});
