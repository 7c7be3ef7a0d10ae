import { describe, expect, it } from 'vitest';
import { type Files, kafka, read } from './fixture.ts';

const entries = (files: Files): string[] =>
  read(files).services.map(({ name, entry }) => `${name} ${entry}`);

describe('start commands', () => {
  it.each([
    'node dist/boot.js',
    'node lib/boot',
    'npm run build && npm run inner',
    'yarn inner',
    'nodemon',
    'nodemon --watch src -e ts --exec "ts-node -T" src/boot.ts',
    'nodemon --exec ts-node src/boot.ts',
    'ts-node-dev --respawn --transpile-only src/boot.ts',
    'tsx watch src/boot.ts 2>&1 | pino-pretty',
    'node --watch --loader ts-node/esm src/boot.ts',
    'nest start --watch',
    'concurrently -k "tsc -w" "npm:inn*"',
    './wait-for-it.sh kafka:9092 -t 30 -- node dist/boot.js',
    'sh entry.sh node dist/boot.js',
    'bun run --hot src/boot.ts',
    'deno run -A src/boot.ts',
    'pm2-runtime start dist/boot.js',
  ])('follows %s', (start) => {
    const files = {
      'package.json': {
        scripts: { start, inner: 'npm run test-inner', 'test-inner': 'node dist/boot' },
      },
      'tsconfig.json': { compilerOptions: { outDir: 'lib' } },
      'nodemon.json': { exec: 'ts-node src/boot.ts' },
      'nest-cli.json': { entryFile: 'boot' },
      'entry.sh':
        '#!/bin/sh\n# it\'s a comment\nuntil nc -z db 5432; do sleep 1; done\nexec "$@"\n',
      'compose.yml': { services: { web: { build: '.', command: 'env SEEN=1 npm start' } } },
      'dist/boot.js': '',
      'src/boot.ts': kafka,
    };
    expect(read(files).services).toMatchObject([{ entry: 'src/boot.ts', env: { SEEN: '1' } }]);
  });

  it('keeps variables, preloads, env files and arguments', () => {
    const start = 'cross-env A=1 node -r ts-node/register -r ./trace --env-file=.env.x a.js --fast';
    const { services } = read({
      'package.json': { scripts: { start } },
      'a.js': kafka,
      'trace.js': '',
      '.env.x': '',
    });
    expect(services).toMatchObject([
      {
        args: ['--fast'],
        env: { A: '1', NODE_OPTIONS: '--require ./trace.js' },
        envFiles: ['.env.x'],
      },
    ]);
  });
});

describe('layouts', () => {
  it('finds programs that no script names, but not their modules', () => {
    expect(
      entries({
        'producer.js': "require('./client')",
        'consumer.js': kafka,
        'client.js': kafka,
        'admin.js': kafka,
        'test/consumer.js': kafka,
      }),
    ).toEqual(['consumer consumer.js', 'producer producer.js']);
  });

  it('leaves out libraries and front ends, and reads unbuilt workspace packages', () => {
    const { services, obstacles } = read({
      'pnpm-workspace.yaml': '',
      'apps/mail/package.json': { scripts: { dev: 'tsx a.ts' }, dependencies: { bus: '*' } },
      'apps/mail/a.ts': "import 'bus';",
      'apps/web/package.json': { scripts: { start: 'next start' }, dependencies: { next: '*' } },
      'packages/bus/package.json': { name: 'bus', main: 'dist/index.js' },
      'packages/bus/src/index.ts': kafka,
    });
    expect(services).toMatchObject([{ name: 'mail', uses: ['kafka'] }]);
    expect(obstacles).toMatchObject([{ remedy: "Run `pnpm install` in the project's root." }]);
  });

  const monorepo = {
    'package.json': { scripts: { 'start:dev': 'nest start --watch' } },
    'nest-cli.json': {
      projects: { a: { sourceRoot: 'apps/a/src' }, b: { sourceRoot: 'apps/b/src' } },
    },
    'apps/c/project.json': { targets: { build: { options: { main: 'apps/c/src/index.ts' } } } },
    'apps/a/src/main.ts': kafka,
    'apps/b/src/main.ts': kafka,
    'apps/c/src/index.ts': kafka,
  };

  it('reads NestJS and Nx monorepos', () => {
    expect(entries(monorepo)).toEqual([
      'a apps/a/src/main.ts',
      'b apps/b/src/main.ts',
      'c apps/c/src/index.ts',
    ]);
  });

  it('matches containers to applications, in the order of depends_on', () => {
    const services = {
      one: { build: { target: 'run', args: ['APP=a'] }, depends_on: { two: {} } },
      two: { build: '.', command: 'npm run start:dev b' },
      c_service: { image: 'shop/c' },
    };
    const Dockerfile =
      'FROM node AS base\nARG APP\nENV APP=$APP\nWORKDIR /app\nFROM base AS run\nCMD node /app/dist/apps/$APP/main\nFROM nginx';
    expect(entries({ ...monorepo, Dockerfile, 'compose.yml': { services } })).toEqual([
      'two apps/b/src/main.ts',
      'one apps/a/src/main.ts',
      'c-service apps/c/src/index.ts',
    ]);
  });

  it('lists only what concerns a given entry', () => {
    const files = {
      'a.ts': "import 'npm:pg@8';",
      'consumer.js': kafka,
      'schema.sql': 'create table a ()',
      'compose.yml': { services: { r: { image: 'redis' } } },
    };
    expect(read(files, 'a.ts')).toMatchObject({
      services: [{ entry: 'a.ts' }],
      servers: [{ name: 'db', migrations: [{ path: 'schema.sql', database: null }] }],
    });
  });
});

describe('obstacles', () => {
  it('names all at once, and only what is used', () => {
    const { obstacles } = read({
      'a/package.json': { dependencies: { kafkajs: '*', tedious: '*', amqplib: '*' } },
      'a/index.js': `${kafka}require('sqlite3'); new PrismaClient(); orm({ dialect: 'mssql' });`,
      'b/package.json': { scripts: { start: 'node gone.js' }, dependencies: { express: '*' } },
      'c/go.mod': '',
      'd/package.json': '{\n"name": }',
      'compose.yml': {
        services: { cdc: { image: 'debezium/connect:2' }, zk: { image: 'zookeeper' } },
      },
    });
    const expected = [
      'd/package.json:2',
      'not installed in a',
      'SQLite',
      'SQL Server',
      'Prisma',
      'b/package.json',
      'debezium',
      'c is written in Go',
    ];
    expect(obstacles.map(({ problem }) => problem)).toEqual(
      expected.map((one) => expect.stringContaining(one)),
    );
  });

  it.each<Files>([
    { 'compose.yml': 'services: [' },
    { 'compose.yml': 'services: &a { b: *a }' },
    {
      'compose.yml':
        'include: [compose.yml, gone.yml]\nservices: { a: { extends: a, depends_on: [a] } }',
    },
    {
      'compose.yml':
        'services: { a: 1, b: { build: [], ports: {}, volumes: 3, environment: x }, c: }',
    },
    { 'package.json': { scripts: { start: 'npm start && npm start' }, dependencies: 4, main: {} } },
    { 'package.json': 'null', 'tsconfig.json': '{', 'deno.json': '{' },
  ])('survives %j', (files) => {
    expect(read({ ...files, 'consumer.js': kafka }).services).toHaveLength(1);
  });
});

it('runs the command of an installed package that loads the code of the project', () => {
  const manifest = { scripts: { start: 'host a.json' }, dependencies: { kafkajs: '2' } };
  const files = { 'node_modules/host/cli.js': '', 'node_modules/.bin/host': '-> ../host/cli.js' };
  expect(read({ 'package.json': manifest, ...files }).services).toMatchObject([
    { entry: 'node_modules/host/cli.js', args: ['a.json'], isSetup: false, uses: ['kafka'] },
  ]);
});
