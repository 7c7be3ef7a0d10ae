import { expect, it } from 'vitest';
import { app, draft, kafka } from './drafted.ts';

it('gives a service the settings of its container', async () => {
  const { machines, folder } = await draft(
    {
      kafka,
      api: {
        build: './api',
        entrypoint: '',
        command: `sh -c "echo 'a b' $$HOME" --port=80`,
        working_dir: '/srv',
        user: '1000:1000',
        stop_signal: 'SIGINT',
        stop_grace_period: '1m30s',
        restart: 'on-failure:3',
        deploy: { replicas: 2 },
        healthcheck: { test: 'test -f /ready' },
        environment: ['A=1=2', 'TEMPLATE={{topic}} {{port}} {{.Name}}'],
        depends_on: ['kafka'],
      },
    },
    { 'api/Dockerfile': 'FROM alpine' },
  );
  expect(machines.api).toMatchObject({
    image: 'shop-api',
    cwd: new URL(`file://${folder}/api`),
    entrypoint: [],
    command: ['sh', '-c', "echo 'a b' $HOME", '--port=80'],
    workdir: '/srv',
    user: '1000:1000',
    stopSignal: 'SIGINT',
    stopWithinMs: 90_000,
    restart: 'on-failure',
    count: 2,
    healthCheck: ['/bin/sh', '-c', 'test -f /ready'],
    defaultEnv: false,
    env: { A: '1=2', TEMPLATE: '{{braces}}topic}} {{braces}}port}} {{.Name}}' },
  });
});

it('uses the built image, and prints the commands for the missing ones', async () => {
  const services = { api: { build: '.' }, worker: { build: '.' }, cache: { image: 'memcached' } };
  const { machines, output } = await draft(services, {}, {}, { shop_api: [] });
  expect(machines.api.image).toBe('shop_api');
  expect(output).toMatch(/docker compose -p shop -f \S+ build worker docker pull memcached #/);
});

it.each([
  [
    'postgres:17',
    { POSTGRES_USER: 'u', POSTGRES_PASSWORD: 'p' },
    undefined,
    'postgres',
    5432,
    { user: 'u', password: 'p', database: 'u' },
  ],
  [
    'bitnami/postgresql',
    { POSTGRESQL_USERNAME: 'u', POSTGRESQL_PASSWORD: 'p' },
    undefined,
    'postgres',
    5432,
    { user: 'u', password: 'p' },
  ],
  ['postgres', {}, '-c port=5433', 'postgres', 5433, undefined],
  [
    'mysql',
    { MYSQL_ROOT_PASSWORD: 'r', MYSQL_USER: 'u', MYSQL_DATABASE: 'd' },
    undefined,
    'mysql',
    3306,
    { password: 'r', database: 'd' },
  ],
  [
    'mariadb',
    { MARIADB_USER: 'u', MARIADB_PASSWORD: 'p' },
    undefined,
    'mysql',
    3306,
    { user: 'u', password: 'p' },
  ],
  [
    'mongo',
    { MONGO_INITDB_ROOT_USERNAME: 'u', MONGO_INITDB_ROOT_PASSWORD: 'p' },
    undefined,
    'mongodb',
    27017,
    { user: 'u', password: 'p' },
  ],
  [
    'bitnami/mongodb',
    { MONGODB_USERNAME: 'u', MONGODB_PASSWORD: 'p', MONGODB_DATABASE: 'd' },
    undefined,
    'mongodb',
    27017,
    { user: 'u', password: 'p', database: 'd', authSource: 'd' },
  ],
  ['redis', {}, 'redis-server --requirepass p', 'redis', 6379, { password: 'p' }],
  [
    'redis',
    { P: 'p' },
    `sh -c 'redis-server --requirepass "$$P"'`,
    'redis',
    6379,
    { password: 'p' },
  ],
  ['redis', { REDIS_PASSWORD: 'ignored' }, undefined, 'redis', 6379, undefined],
  ['bitnami/redis', { REDIS_PASSWORD: 'p' }, undefined, 'redis', 6379, { password: 'p' }],
])(
  'finds the protocol and login of %s with %j and %s',
  async (image, environment, command, kind, port, login) => {
    const { server } = (await draft({ db: { image, environment, command } })).machines.db;
    expect([server.protocol.dependency.kind, server.port, server.login]).toEqual([
      kind,
      port,
      login,
    ]);
  },
);

it('knows a database by its base image, or by its port and variables', async () => {
  const environment = { POSTGRES_PASSWORD: 'p' };
  const { machines } = await draft(
    {
      built: { build: '.' },
      renamed: { image: 'acme/store', environment },
      client: { ...app, environment },
    },
    { Dockerfile: 'FROM postgres:17' },
    {},
    { 'acme/store': [5432] },
  );
  expect(Object.keys(machines).filter((name) => machines[name].server?.protocol)).toEqual([
    'built',
    'renamed',
  ]);
});

it('does not cut the power of a database that does not sync', async () => {
  const { machines } = await draft({
    safe: { image: 'postgres' },
    fast: { image: 'postgres', command: 'postgres -c fsync=off' },
    cache: { image: 'redis' },
  });
  expect(machines.safe.server.survivesPowerLoss).toBe(true);
  expect(machines.fast.server).toMatchObject({ isDurable: true });
  expect(machines.fast.server.survivesPowerLoss).toBeUndefined();
  expect(machines.cache.server.isDurable).toBeUndefined();
});

it('tells servers, set-up jobs and services apart, and keeps their order', async () => {
  const done = { condition: 'service_completed_successfully' };
  const { machines, acceptGaps } = await draft({
    kafka,
    api: { ...app, ports: ['80'], depends_on: { kafka: {}, schema: done, objects: {} } },
    schema: { image: 'postgres', command: 'psql', depends_on: ['db'], healthcheck: { test: 'x' } },
    db: { image: 'postgres' },
    objects: { image: 'minio/minio', ports: ['9001', '9000'] },
    worker: { ...app, environment: { S3: 'http://objects:9000' }, depends_on: ['login'] },
    login: { image: 'keycloak', ports: ['8080'], depends_on: { schema: done } },
  });
  expect(machines.objects.server).toEqual({ port: 9000 });
  expect(machines.schema).toMatchObject({ setUp: true, dependsOn: ['db'] });
  expect(machines.api.dependsOn).toEqual(['objects', 'schema']);
  expect(machines.login.dependsOn).toEqual(['schema']);
  expect([machines.api.server, machines.login.server]).toEqual([undefined, undefined]);
  expect(acceptGaps).toEqual(['protocol-not-read:objects']);
});

it('reports an order that it cannot keep', async () => {
  const { output } = await draft({
    db: { image: 'postgres', depends_on: ['one'] },
    one: { ...app, depends_on: ['two'] },
    two: { ...app, depends_on: ['one'] },
    seed: { ...app, depends_on: ['one'] },
    last: { ...app, depends_on: { seed: { condition: 'service_completed_successfully' } } },
  });
  expect(output).toContain('db does not wait for one: a database starts first.');
  expect(output).toContain('two does not wait for one: they depend on each other.');
  expect(output).toContain('last waits for the start of seed, not for its end');
});

it('mounts files of the project, but no socket, data folder or file from outside', async () => {
  const data = './data:/var/lib/postgresql/data';
  const { machines, output } = await draft(
    {
      db: { image: 'postgres', volumes: [data, './sql:/docker-entrypoint-initdb.d:ro'] },
      api: {
        build: './api',
        volumes: [
          { type: 'bind', source: './sql/1.sql', target: '/1.sql' },
          '/var/run/docker.sock:/var/run/docker.sock',
          '/etc:/host',
          './none:/none',
          './api:/app',
          '/app/node_modules',
          'files:/files',
        ],
      },
      other: { ...app, volumes: ['files:/in'] },
    },
    { 'data/PG_VERSION': '17', 'sql/1.sql': '', 'api/Dockerfile': '' },
  );
  expect(machines.db.mounts).toEqual({ '/docker-entrypoint-initdb.d': 'sql' });
  expect(machines.api.mounts).toEqual({ '/1.sql': '../sql/1.sql' });
  for (const path of [
    '/var/lib/postgresql/data',
    '/var/run/docker.sock',
    '/host',
    '/none',
    '/app ',
  ])
    expect(output).toContain(`volumes.${path}`);
  expect(output).toContain('Each of these has its own "files": api, other.');
});

it('leaves out consoles and containers that are switched off, and says so', async () => {
  const services = {
    api: { build: '.', image: 'acme/shop-ui', environment: { TRACES: 'http://zipkin:9411' } },
    ui: { image: 'provectuslabs/kafka-ui' },
    zipkin: { image: 'openzipkin/zipkin' },
    tools: { ...app, profiles: ['debug'] },
  };
  const { machines, text, output } = await draft(services);
  expect(Object.keys(machines)).toEqual(['api']);
  expect(machines.api.mayNotReach).toEqual(['zipkin:9411']);
  expect(text).toContain('// Left out: tools, ui, zipkin.');
  expect(output).toContain('a dashboard or a monitor. ui, zipkin');
  expect((await draft(services, {}, { profile: ['debug'] })).machines).toHaveProperty('tools');
});

it('lists each key that it does not use, also an unknown one', async () => {
  const api = {
    ...app,
    user: 'no such user',
    novel: 1,
    healthcheck: { disable: true, retries: 3, novel: 1 },
    deploy: { resources: {} },
    environment: ['FROM_SHELL'],
    ports: [{ target: 80, novel: 1 }, '53/udp'],
  };
  const services = { api, kafka: { ...kafka, environment: { KAFKA_HEAP_OPTS: '-Xmx1g' } } };
  const { text, output } = await draft({}, { 'compose.yaml': { services, novel: 1, 'x-a': 1 } });
  const keys = ['user', 'healthcheck.retries', 'deploy.resources', 'environment.FROM_SHELL'];
  for (const key of [...keys, 'ports.53/udp', 'healthcheck.novel', 'ports.novel', 'x-a'])
    expect([text, output]).toEqual([expect.stringContaining(key), expect.stringContaining(key)]);
  expect(output).toContain('does not know this key. top level, api: novel');
  expect(output).toContain('kafka: environment.KAFKA_HEAP_OPTS');
});

it('counts the containers that a scenario has no room for', async () => {
  const services = Array.from({ length: 40 }, (_, at) => [`app-${at}`, app]);
  const { machines, leftOut } = await draft(Object.fromEntries(services));
  expect(Object.keys({ ...machines, ...leftOut })).toHaveLength(40);
});
