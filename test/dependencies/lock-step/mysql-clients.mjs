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
