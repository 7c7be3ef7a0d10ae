// Stores each note in the server that STORE names, and responds when that has acknowledged it.
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';

const { STORE, BUG } = process.env;
let requests = 0;

const stores = {
  async postgres(id) {
    const client = new (await import('pg')).default.Client().on('error', () => {});
    try {
      await client.connect();
      await client.query('insert into notes values ($1)', [id]);
    } finally {
      void client.end();
    }
  },
  async mysql(id) {
    const client = await (await import('mysql2/promise')).createConnection('mysql://root@db/app');
    client.on('error', () => {});
    await client.execute('insert into notes values (?)', [id]).finally(() => client.destroy());
  },
  async mongodb(id) {
    const client = new (await import('mongodb')).MongoClient(
      `${process.env.MONGO_URL}?journal=true`,
    );
    await client
      .db()
      .collection('notes')
      .insertOne({ id })
      .finally(() => client.close());
  },
  async redis(id) {
    const { Redis } = await import('ioredis');
    const client = new Redis(process.env.REDIS_URL, { retryStrategy: null }).on('error', () => {});
    const script =
      "redis.call('set', KEYS[1], ARGV[1]); redis.call('set', KEYS[1], 'note-refused', 'NX')";
    const ways = [
      () => client.set(id, id),
      () => client.multi().rpush('notes', id).exec(),
      () => client.eval(script, 1, id, id),
      () => client.hset('all', id, 1),
    ];
    await ways[requests++ % ways.length]().finally(() => client.disconnect());
  },
  async etcd(id) {
    const body = JSON.stringify({ key: btoa(id) });
    const url = `http://etcd${1 + (requests++ % 3)}:2379/v3/kv/put`;
    const response = await fetch(url, { method: 'POST', body });
    if (!response.ok) throw new Error(await response.text());
  },
};

createServer(async (request, response) => {
  try {
    await stores[STORE](await text(request));
    response.writeHead(204).end();
  } catch (error) {
    response.writeHead(BUG ? 204 : 503).end(error.message);
  }
}).listen(3000);
