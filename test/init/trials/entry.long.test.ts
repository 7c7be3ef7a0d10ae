/** `init --entry` for services on other runtimes, and for those that need more than Kafka. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { readProject } from '../../../src/init/read/read-project.ts';
import { captured } from '../../cli/captured.ts';
import { keepWorkersWarm } from '../../cli/warm-workers.ts';
import { writePackage } from '../../node-runtime/stage.ts';

keepWorkersWarm();

const service = (start: string, each = '', kafkajs = 'kafkajs'): string => `
import { Kafka } from '${kafkajs}';
${start}
const kafka = new Kafka({ brokers: env.KAFKA_BROKERS.split(',') });
const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'pay' })];
await Promise.all([producer.connect(), consumer.connect()]);
await consumer.subscribe({ topics: ['carts'], fromBeginning: true });
await consumer.run({
  async eachMessage({ message: { key, value } }) {
    ${each}
    await producer.send({ topic: 'bills', messages: [{ key, value }] });
  },
});`;

async function init(files: Record<string, string>, ...flags: string[]) {
  const project = writePackage(files);
  symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), join(project, 'node_modules'));
  const entry = Object.keys(files).find((name) => name.startsWith('main.'))!;
  const { stdout, stderr } = await captured('init', project, '--entry', entry, ...flags);
  expect(stdout, stderr).toMatch(/^reads: +carts\nwrites: bills\n/);
  const file = join(project, 'scenarios/service.ts');
  const written = readFileSync(file, 'utf8');
  expect(written).toMatch(/^ +to: 'bills',/m);
  expect(stdout).toContain('Without faults: pass\n');
  return { stdout, project };
}

it('writes a scenario for a Deno service that needs Redis', async () => {
  const start = `import { Redis } from 'store';
    const env = Deno.env.toObject();
    const redis = new Redis(env.REDIS_URL);
    Deno.serve(() => new Response('up'));`;
  const { stdout } = await init({
    'deno.json': '{ "imports": { "store": "npm:ioredis" } }',
    'main.ts': service(start, 'await redis.incr(key);', 'npm:kafkajs@2'),
  });
  expect(stdout).toContain('needs:  redis() as cache');
});

it('writes a scenario and a workflow for a Bun service', async () => {
  const { project } = await init({
    'package.json': '{}',
    'bun.lock': '{}',
    'main.mjs': service("import { env } from 'bun';", 'await Bun.sleep(1);'),
  });
  const workflow = readFileSync(join(project, '.github/workflows/ordeal.yml'), 'utf8');
  expect(workflow).toContain('bun install');
  expect(workflow).not.toContain('npm');
});

it('adds a schema registry', async () => {
  const start = `import { SchemaRegistry } from '@kafkajs/confluent-schema-registry';
    const { env } = process;
    const registry = new SchemaRegistry({ host: env.SCHEMA_REGISTRY_URL });
    await registry.register({ type: 'JSON', schema: '{}' }, { subject: 'bills-value' });`;
  const { stdout } = await init({ 'package.json': '{}', 'main.mjs': service(start) });
  expect(stdout).toContain('needs:  schemaRegistry()');
});

it('adds PostgreSQL, with the tables of --sql', async () => {
  const start = `import pg from 'pg';
    const { env } = process;
    const pool = new pg.Pool({ connectionString: env.DATABASE_URL });`;
  const main = service(start, "await pool.query('insert into bills values (1)');");
  const files = {
    'package.json': '{}',
    'main.mjs': main,
    'sql/1.sql': 'create table bills (n int)',
  };
  const { stdout } = await init(files, '--sql', 'sql');
  expect(stdout).toContain('needs:  postgres() as db');
});

it.each([
  ['', /--sql: the service imports no PostgreSQL client/],
  ["import 'pg';", /--sql: .*missing.sql is not a file/],
])('rejects a useless --sql for %j', async (source, problem) => {
  const project = writePackage({ 'package.json': '{}', 'main.mjs': source });
  const { stderr } = await captured('init', project, '--entry', 'main.mjs', '--sql', 'missing.sql');
  expect(stderr).toMatch(problem);
});

it.each<[string, object, string[]]>([
  ["const { createClient } = require('redis');", {}, ['cache']],
  ["import type { Redis } from 'ioredis';\n// import 'redis';", { ioredis: '5' }, []],
  ["import 'drizzle-orm/node-postgres';", { pg: '8' }, ['db']],
  ["import 'typeorm';", { mysql2: '3' }, ['db']],
])('finds the needs of %j with the dependencies %j', (source, dependencies, machines) => {
  const files = { 'main.js': "import './a.js';", 'a.js': source };
  const project = writePackage({ ...files, 'package.json': JSON.stringify({ dependencies }) });
  const { servers } = readProject(project, 'main.js');
  expect(servers.map(({ name }) => name)).toEqual(machines);
});

it('finds a slow service with fixed addresses, which catches the error of a missing topic', async () => {
  const start = `const env = { KAFKA_BROKERS: 'a.cloud.example:19092,b.cloud.example:19092' };
    process.on('uncaughtException', () => {});
    setInterval(() => {}, 1000);
    await new Promise((resolve) => setTimeout(resolve, 40_000));`;
  const main = service(start, "await fetch('https://mail.example/send');");
  const { project } = await init({ 'package.json': '{}', 'main.mjs': main });
  const written = readFileSync(join(project, 'scenarios/service.ts'), 'utf8');
  expect(written).toMatch(/startUpMs: 4\d000/);
  expect(written).toMatch(/cluster: .*b\.cloud\.example:19092/);
  expect(written).toContain("'https://mail.example': { status: 200");
});

it('logs in, and follows an id that the server generates', async () => {
  const main = `import { createServer } from 'node:http';
    import { Kafka } from 'kafkajs';
    const producer = new Kafka({ brokers: ['localhost:9092'] }).producer();
    await producer.connect();
    createServer(async ({ url, headers }, response) => {
      if (url === '/login') return response.end('{"token":"t"}');
      if (url !== '/carts' || headers.authorization !== 'Bearer t') return response.writeHead(401).end();
      const cart = crypto.randomUUID();
      await producer.send({ topic: 'carts', messages: [{ value: JSON.stringify({ cart }) }] });
      response.end(JSON.stringify({ id: cart }));
    }).listen(3000);`;
  const manifest = {
    name: 'shop',
    scripts: { start: 'node main.mjs' },
    dependencies: { kafkajs: '2' },
  };
  const project = writePackage({ 'package.json': JSON.stringify(manifest), 'main.mjs': main });
  symlinkSync(resolve(import.meta.dirname, '../../../node_modules'), join(project, 'node_modules'));
  expect((await captured('init', project)).stdout).toContain('/carts -> carts');
  const file = join(project, 'scenarios/shop.ts');
  const written = readFileSync(file, 'utf8');
  expect(written).toContain('JSON.parse(record.response!.body).id');
  expect(written).not.toContain('sharedOutput');
  const edited = written.replace(/\}\);\n$/, 'faults: {}, phases: { chaosMs: 0, calmMs: 0 } });\n');
  writeFileSync(file, edited);
  const run = await captured(
    'run',
    file,
    '--seed=1',
    '-j1',
    '--output-dir',
    join(project, 'reports'),
  );
  expect(run.code, run.stdout + run.stderr).toBe(0);
  await captured('init', project);
  expect(readFileSync(file, 'utf8')).toBe(edited);
});
