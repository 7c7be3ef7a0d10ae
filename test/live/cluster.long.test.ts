import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Kafka, logLevel, type Producer } from 'kafkajs';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { type Cluster, cluster } from '../../src/cluster.ts';

let running: Cluster;

beforeAll(async () => {
  running = await cluster({ topics: ['orders', { name: 'payments', partitions: 3 }] });
});
afterEach(async () => {
  await running.endFaults();
  await running.waitFor({ isHealthy: true });
});
afterAll(() => running.close());

const client = (clientId: string): Kafka =>
  new Kafka({
    clientId,
    brokers: [...running.brokers],
    logLevel: logLevel.NOTHING,
    requestTimeout: 2_000,
    retry: { retries: 20, initialRetryTime: 50 },
  });

async function producing<T>(clientId: string, act: (producer: Producer) => Promise<T>): Promise<T> {
  const producer = client(clientId).producer({ allowAutoTopicCreation: false });
  await producer.connect();
  try {
    return await act(producer);
  } finally {
    await producer.disconnect();
  }
}

const send = (producer: Producer, value: string) =>
  producer.send({ topic: 'orders', messages: [{ value }] });

async function values(topic = 'orders'): Promise<string[]> {
  const admin = client('reader').admin();
  await admin.connect();
  const high = Number((await admin.fetchTopicOffsets(topic))[0]!.high);
  await admin.disconnect();
  const consumer = client('reader').consumer({
    groupId: `reader-${Math.random()}`,
    maxWaitTimeInMs: 50,
  });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const found: string[] = [];
  await new Promise<void>((done) => {
    if (high === 0) done();
    consumer.run({
      async eachMessage({ message }) {
        found.push(String(message.value));
        if (Number(message.offset) === high - 1) done();
      },
    });
  });
  await consumer.disconnect();
  return found;
}

describe('a cluster for a test', () => {
  it('is whole, has the topics it was asked for, and serves kafkajs', async () => {
    const { isHealthy, partitions } = await running.state();
    expect(isHealthy).toBe(true);
    expect(partitions.map(({ name }) => name).sort()).toEqual([
      'orders-0',
      'payments-0',
      'payments-1',
      'payments-2',
    ]);
    await producing('shop', (producer) => send(producer, 'first'));
    expect(await values()).toEqual(['first']);
  });

  it('lets another broker lead when the leader is killed, and the dead one return', async () => {
    const before = (await running.state()).partitions.find(({ name }) => name === 'orders-0')!;
    const crash = await running.inject({ kind: 'crash', target: 'leader of orders-0' });
    expect(crash).toMatchObject({ affected: [before.leader], effect: { killed: 1 } });
    await running.waitFor({ leader: { of: 'orders-0', not: before.leader! } });
    await producing('shop', (producer) => send(producer, 'while one is dead'));
    await crash.end();
    await running.waitFor({ isHealthy: true });
    expect(await values()).toContain('while one is dead');
  });

  it('loses an answer after the work was done: a client that tries again writes twice', async () => {
    await using loss = await running.inject({
      kind: 'lost-response',
      target: 'client shop',
      api: 'Produce',
    });
    await producing('shop', (producer) => send(producer, 'in doubt'));
    expect(await loss.end()).toMatchObject({ phase: 'over', effect: { answersLost: 1 } });
    expect((await values()).filter((value) => value === 'in doubt')).toHaveLength(2);
  });

  it('answers an API with an error code without doing the work', async () => {
    const { end } = await running.inject({
      kind: 'error-response',
      target: 'client shop',
      api: 'Produce',
      error: 'NOT_LEADER_OR_FOLLOWER',
      responses: 2,
    });
    await producing('shop', (producer) => send(producer, 'refused at first'));
    expect((await end()).effect).toEqual({ requestsRefused: 2 });
    expect((await values()).filter((value) => value === 'refused at first')).toHaveLength(1);
  });

  it('has current names for the same calls, kinds and conditions', async () => {
    const on = { target: 'client shop', api: 'Produce' };
    const error = 'NOT_LEADER_OR_FOLLOWER';
    const faults = [
      await running.inject({
        kind: 'error-response',
        ...on,
        error,
        responses: 2,
        needs: 'healthy',
      }),
      await running.inject({ kind: 'lost-response', ...on, responses: 2 }),
    ];
    await producing('shop', (producer) => send(producer, 'retried'));
    expect(await Promise.all(faults.map(({ end }) => end()))).toMatchObject([
      { kind: 'error-response', effect: { requestsRefused: 2 } },
      { kind: 'lost-response', effect: { answersLost: 2 } },
    ]);
    const { effect } = await producing('shop', async (producer) => {
      const fault = await running.inject({
        kind: 'disconnect',
        target: 'client shop',
        durationMs: 200,
      });
      await send(producer, 'disconnect');
      return fault.end();
    });
    expect(Object.keys(effect)).not.toEqual([]);
    expect(await running.waitFor({ isHealthy: true })).toMatchObject({
      isHealthy: true,
    });
  });

  it('holds one client off while others are served', async () => {
    await producing('cut-off', async (producer) => {
      await send(producer, 'before');
      const isolation = await running.inject({ kind: 'isolate', target: 'client cut-off' });
      let isSent = false;
      const sent = send(producer, 'held').then(() => {
        isSent = true;
      });
      await producing('shop', (other) => send(other, 'served meanwhile'));
      expect(isSent).toBe(false);
      expect((await isolation.end()).effect.requestsHeld).toBeGreaterThan(0);
      await sent;
    });
  });

  it('fences a broker that is frozen, and one that the others do not hear', async () => {
    for (const fault of [{ kind: 'pause' }, { kind: 'isolate', from: 'nodes' }] as const) {
      const { end, affected } = await running.inject({
        ...fault,
        target: 'a follower of orders-0',
      });
      await running.waitFor({ isr: { of: 'orders-0', size: 2 } });
      await end();
      await running.waitFor({ isHealthy: true, broker: { name: affected[0]!, isServing: true } });
    }
  });

  it('plays a fault when its trigger is seen', async () => {
    const faults = [
      { kind: 'pause', target: 'b2', when: { event: 'log-opened', of: 'b1' }, durationMs: 100 },
    ] as const;
    await running.play({ faults });
    expect((await running.faults()).at(-1)).toMatchObject({ phase: 'waiting' });
    await running.inject({ kind: 'crash', target: 'b1', durationMs: 0 });
    await running.waitFor({ isHealthy: true });
    const paused = (await running.faults()).find(({ kind, target }) => kind + target === 'pauseb2');
    expect(paused).toMatchObject({ effect: { frozen: 1 } });
  });

  it('is not whole while a broker is restarted', async () => {
    const restart = { kind: 'restart', target: 'b1', durationMs: 0 } as const;
    await running.inject(restart);
    expect((await running.state()).isHealthy).toBe(false);
    await running.waitFor({ isHealthy: true });
    expect((await running.faults()).at(-1)).toMatchObject({ effect: { stopped: 1 } });
  });

  it('moves a leader while all live', async () => {
    const before = (await running.state()).partitions.find(({ name }) => name === 'orders-0')!;
    await running.inject({ kind: 'move-leader', target: 'leader of orders-0' });
    const { partitions } = await running.state();
    const after = partitions.find(({ name }) => name === 'orders-0')!;
    expect(after.leader).not.toBe(before.leader);
    expect(after.isr).toHaveLength(3);
  });

  it('moves the coordinator of a transactional id', async () => {
    const producer = client('bank').producer({ transactionalId: 'transfer', idempotent: true });
    await producer.connect();
    await (await producer.transaction()).commit();
    await producer.disconnect();
    const target = 'transaction coordinator of transfer';
    const coordinator = async (): Promise<readonly string[]> =>
      (await running.inject({ kind: 'lag', target, lagMs: 0, durationMs: 0 })).affected;
    const before = await coordinator();
    await running.inject({ kind: 'move-leader', target });
    expect(await coordinator()).not.toEqual(before);
  });

  it('gives a client so many bytes a second', async () => {
    const slow = { kind: 'lag', target: 'client far', lagMs: 0, bytesPerSecond: 20_000 } as const;
    await producing('far', async (producer) => {
      await running.inject(slow);
      const begun = performance.now();
      await send(producer, 'x'.repeat(10_000));
      expect(performance.now() - begun).toBeGreaterThan(490);
    });
  });

  it('ends a broker whose disk is full, and starts it again when there is room', async () => {
    const full = await running.inject({ kind: 'full-disk', target: 'leader of orders-0' });
    const [name] = full.affected as [string];
    await producing('shop', (producer) => send(producer, 'where there is room'));
    await running.waitFor({ broker: { name, isServing: false } });
    expect((await full.end()).effect.writesRefused).toBeGreaterThan(0);
    await running.waitFor({ broker: { name, isServing: true } });
  });

  it('says what it cannot do', async () => {
    const refused = (fault: object) => running.inject(fault as never);
    await expect(refused({ kind: 'power-loss', target: 'b1' })).rejects.toThrow(
      'power-loss is available only in a simulated cluster',
    );
    await expect(refused({ kind: 'crash', target: 'leader of nothing-0' })).rejects.toThrow(
      'matches nothing in this cluster',
    );
    await expect(refused({ kind: 'cut', target: 'client shop' })).rejects.toThrow(
      'write "disconnect" in place of "cut"',
    );
    await expect(refused({ kind: 'crash', target: 'client shop' })).rejects.toThrow(
      'applies only to brokers',
    );
    await expect(cluster({ brokers: 0 })).rejects.toThrow('brokers: ');
  });

  it('ends without a word while something is still asked', async () => {
    const script = `
      import { cluster } from ${JSON.stringify(resolve('src/cluster.ts'))};
      const kafka = await cluster({ brokers: 1 });
      const asked = kafka.faults().catch(() => {});
      await kafka.close();
      await asked;`;
    const flags = ['--import', 'tsx', '--input-type=module', '-e', script];
    const { stderr } = await promisify(execFile)(process.execPath, flags);
    expect(stderr).toBe('');
  });

  it('leaves nothing behind when the process of the test is killed', async () => {
    const script = `
      import { cluster } from ${JSON.stringify(resolve('src/cluster.ts'))};
      const { brokers, data } = await cluster({ brokers: 1 });
      console.log(JSON.stringify({ port: brokers[0].split(':')[1], data }));
      setInterval(() => {}, 1000);`;
    const child = spawn(
      process.execPath,
      ['--import', 'tsx', '--input-type=module', '-e', script],
      {
        stdio: ['ignore', 'pipe', 'inherit'],
      },
    );
    const [line] = (await once(child.stdout, 'data')) as [Buffer];
    const { port, data } = JSON.parse(String(line)) as { port: string; data: string };
    expect(existsSync(data)).toBe(true);
    child.kill('SIGKILL');
    while (existsSync(data) || (await isOpen(Number(port)))) await pause(20);
  });
});

function isOpen(port: number): Promise<boolean> {
  return new Promise((done) => {
    const socket = connect({ host: '127.0.0.1', port });
    socket.once('connect', () => {
      socket.destroy();
      done(true);
    });
    socket.once('error', () => done(false));
  });
}
