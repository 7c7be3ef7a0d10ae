import { setTimeout as sleep } from 'node:timers/promises';
import { createConnection } from 'mysql2/promise';
import { report } from 'ordeal/process';

const url = process.env.DATABASE_URL;
const open = [];
async function connect(more = {}) {
  open.push(await createConnection({ uri: url, timezone: 'Z', ...more }));
  open.at(-1).on('error', () => {});
  return open.at(-1);
}
const outcome = (promise) =>
  promise.then(
    () => 'ok',
    (error) => error.errno,
  );
const add = (one, id) => one.execute('update items set n = n + 1 where id = ?', [id]);

const cases = {
  async values() {
    const one = await connect({
      database: 'shop',
      ssl: {},
      multipleStatements: true,
      uri: url.replace('app', 'shop'),
    });
    await one.execute('insert into items values (?, ?)', [3, null]);
    const [[{ now }]] = await one.execute('select now(3) as now, rand()');
    const [[, rows]] = await one.query('do 1; select * from items');
    return { count: rows.length, isOnTime: Math.abs(now - Date.now()) < 100 };
  },
  async locks() {
    const [a, b] = [await connect(), await connect()];
    for (const [at, one] of [a, b].entries())
      await one.beginTransaction().then(() => add(one, at + 1));
    const waiter = outcome(add(a, 2));
    await sleep(500);
    const deadlock = [await outcome(add(b, 1)), await waiter].sort();
    for (const one of [a, b]) await one.commit();
    await a.beginTransaction().then(() => add(a, 1));
    await b.query('set innodb_lock_wait_timeout = 3');
    const began = Date.now();
    return {
      deadlock,
      timeout: await outcome(add(b, 1)),
      waitedS: Math.floor((Date.now() - began) / 1_000),
    };
  },
  async timeouts() {
    const [a, b] = [await connect(), await connect()];
    await a.beginTransaction().then(() => add(a, 1));
    await a.query("select get_lock('a', 0)");
    async function timed(promise) {
      const began = Date.now();
      const result = await promise.then(
        ([rows]) => JSON.stringify(rows[0]),
        (error) => error.errno,
      );
      return `${result} after ${Math.round((Date.now() - began) / 1_000)} s`;
    }
    const later = (ms, sql) => sleep(ms).then(() => a.query(sql));
    const results = [
      await timed(b.query("select GET_LOCK('a', 70)")),
      await timed(b.execute('select get_lock(?, ?) as ok', ['a', 2])),
      await timed(b.query("select get_lock('a', 2 - 1) as ok")),
      await timed(b.query('select sleep(20)')),
    ];
    await b.query("set time_zone = '+00:00', innodb_lock_wait_timeout = 4, lock_wait_timeout = 6");
    results.push(await timed(add(b, 1)), await timed(b.query('lock tables items write')));
    later(1_000, `kill query ${b.threadId}`);
    results.push(await timed(add(b, 1)));
    later(2_000, "do release_lock('a')");
    results.push(await timed(b.query("select get_lock('a', 9) as ok")));
    const wait = await timed(b.query('select * from items for update wait 2'));
    await a.query(`kill ${b.threadId}`);
    results.push(await timed(a.query("select is_free_lock('a') as ok")));
    return { results, wait };
  },
  async dump() {
    const one = await connect({ uri: url.replace('app', 'shop') });
    await one.query("insert into t values ('', '')");
    const [rows] = await one.query('select concat(s, hex(b), charset(s)) as text from v');
    return { rows: rows.map(({ text }) => text) };
  },
  async system() {
    const one = await connect();
    const created = await outcome(one.query('create table mysql.kept (id int)'));
    await one.query("xa start 'a'").then(() => add(one, 1));
    for (const step of ['end', 'prepare']) await one.query(`xa ${step} 'a'`);
    return { created };
  },
  async crash() {
    const one = await connect();
    await add(one, 1);
    await one.beginTransaction().then(() => add(one, 2));
    await sleep(4_000);
    const [rows] = await (await connect()).query('select n from items order by id');
    return { counts: rows.map(({ n }) => n) };
  },
  async files() {
    const one = await connect();
    await add(one, 1);
    const [[{ text }]] = await one.query("select load_file('/etc/hostname') as text");
    return {
      text,
      isRefused: (await outcome(one.query('set global max_connections = 10'))) !== 'ok',
    };
  },
  async sequelize() {
    const { Sequelize, DataTypes } = await import('sequelize');
    const db = new Sequelize(url, { logging: false });
    const Order = db.define('order', { name: DataTypes.STRING });
    await db.sync();
    await db.transaction((transaction) => Order.create({ name: 'a' }, { transaction }));
    return { count: await Order.count().finally(() => db.close()) };
  },
  async typeorm() {
    const { DataSource, EntitySchema } = await import('typeorm');
    const columns = {
      id: { type: Number, primary: true, generated: true },
      name: { type: String },
    };
    const entities = [new EntitySchema({ name: 'order', columns })];
    const db = await new DataSource({
      type: 'mysql',
      url,
      entities,
      synchronize: true,
    }).initialize();
    await db.transaction((manager) => manager.save('order', { name: 'a' }));
    return { count: await db.manager.count('order').finally(() => db.destroy()) };
  },
};

report('result', await cases[process.argv[2]]());
for (const one of open) one.destroy();
