import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { readProject } from '../../src/init/read/read-project.ts';
import { readEnvFiles } from '../../src/node-runtime/process/env-files.ts';
import { type Files, kafka, projectOf, read } from './fixture.ts';

const compose = `
include: [infra/servers.yml]
x-env: &env { MODE: base, REGION: $REGION, SHELL_HOME: "\${HOME:-none}" }
services:
  api:
    extends: { file: infra/base.yml, service: node }
    environment: { <<: *env, ID: 12345678901234567890, TEXT: Your order }
    container_name: front
    ports: ["127.0.0.1:80:3000"]
    deploy: { replicas: 2 }
`;
const servers = `
services:
  k1: { image: confluentinc/cp-kafka:7, environment: ["KAFKA_ADVERTISED_LISTENERS=A://k1:29092"] }
  k2: { image: bitnami/kafka, ports: [9094:9092] }
  kafka-init: { image: bitnami/kafka }
  ui: { image: provectuslabs/kafka-ui }
`;

describe('variables', () => {
  it.each([
    ['plain', (text: string) => text],
    ['Windows', (text: string) => `\ufeff${text.replaceAll('\n', '\r\n')}`],
  ])('merges %s compose files', (_, saved) => {
    expect(
      read({
        'docker-compose.yml': saved(compose),
        'docker-compose.override.yml': { services: { api: { environment: ['MODE=over'] } } },
        'docker-compose.prod.yml': { services: { api: { environment: ['MODE=prod'] } } },
        'infra/servers.yml': saved(servers),
        'infra/base.yml': { services: { node: { build: '../api' } } },
        '.env.example': saved('export REGION = eu # near\n'),
        'api/Dockerfile': saved('FROM node\nENV A=1 \\\n  B="2 3"\nCMD ["node", "a.js"]\n'),
        'api/a.js': kafka,
      }),
    ).toMatchObject({
      services: [
        {
          env: {
            A: '1',
            B: '2 3',
            MODE: 'over',
            REGION: 'eu',
            SHELL_HOME: 'none',
            ID: '12345678901234567890',
            TEXT: 'Your order',
          },
          addresses: ['api:3000', 'front:3000', 'localhost:80'],
          replicas: 2,
        },
      ],
      servers: [{ kind: 'kafka', addresses: ['k1:29092', 'k2:9092', 'localhost:9094'] }],
      obstacles: [],
    });
  });

  it('fills in what an example file leaves open', () => {
    const [service] = read({
      '.env.example': 'DB_HOST=<your-host>\nDB_NAME=shop\nDB_USER=\nKAFKA_PASSWORD=\nA_TOPIC=',
      'index.js': `${kafka}require('pg');`,
    }).services;
    expect(service!.envFiles).toEqual(['.env.example']);
    expect(service!.env).toEqual({ DB_HOST: 'db', DB_USER: 'postgres' });
  });

  /** As the service gets them. */
  const variablesOf = (files: Files) =>
    projectOf({ 'index.js': kafka, ...files }).services.map(({ env, envFiles }) => ({
      ...readEnvFiles(envFiles),
      ...env,
    }));
  const app = { build: '.', command: 'node index.js' };

  it('reads an env file by the rules of Compose', () => {
    const [env] = variablesOf({
      'compose.yml': {
        services: { app: { ...app, env_file: '.env', environment: ['G=$C', 'H=$F'] } },
      },
      '.env': `A=x\nB=\${A}.y # why\nC=$A#z\nD=\${NONE:-eu}\nE="{\\"a\\":5}"\nF='\${A}'`,
    });
    expect(env).toEqual({
      A: 'x',
      B: 'x.y',
      C: 'x#z',
      D: 'eu',
      E: '{"a":5}',
      F: `\${A}`,
      G: 'x#z',
      H: `\${A}`,
    });
  });

  it('follows !reset, !override, optional env files and the .env of an included project', () => {
    const all = variablesOf({
      'compose.yml': {
        include: ['b/compose.yml'],
        services: { app: { ...app, env_file: 'old.env', environment: { KEPT: 1, RESET: 1 } } },
      },
      'compose.override.yml': `services:
  app:
    env_file: !override [new.env, { path: .env.local, required: false }]
    environment: { RESET: !reset null }`,
      'compose.override.example.yml': { services: { app: { environment: { COPY: 1 } } } },
      'old.env': 'OLD=1',
      'new.env': 'NEW=container',
      '.env': 'NEW=laptop',
      'b/compose.yml': { services: { b: { ...app, environment: ['TOPIC=$PREFIX.a'] } } },
      'b/.env': 'PREFIX=shop',
      'b/index.js': kafka,
    });
    expect(all).toEqual([
      { PREFIX: 'shop', TOPIC: 'shop.a' },
      { KEPT: '1', NEW: 'container' },
    ]);
  });

  it('merges the files of COMPOSE_FILE, in their order', () => {
    const all = variablesOf({
      '.env': 'COMPOSE_FILE=deploy/a.yml:deploy/b.yml',
      'deploy/a.yml': { services: { app: { ...app, build: '..', environment: ['A=a', 'B=a'] } } },
      'deploy/b.yml': { services: { app: { environment: ['B=b'] } } },
    });
    expect(all).toMatchObject([{ A: 'a', B: 'b' }]);
  });

  it('leaves out only the invalid parts of a Compose file, and names them', () => {
    const ports = ['$UNSET:$UNSET', '81:80'];
    expect(
      read({
        'compose.yml': { include: ['gone.yml'], services: { app: { ...app, ports, scale: 'x' } } },
        'docker/alerts.yml': '- a',
        'index.js': kafka,
      }),
    ).toMatchObject({
      services: [{ addresses: ['app:80', 'localhost:81'], replicas: null }],
      obstacles: [{ problem: expect.stringContaining('gone.yml, which does not exist') }],
      skipped: [
        expect.stringContaining('compose.yml:1: services.app.ports.0.target: expected a port'),
        'compose.yml:1: services.app.scale: expected a number',
      ],
    });
  });

  it('lets the first file of dotenv-cli win, and expands references', () => {
    const [env] = variablesOf({
      'package.json': { scripts: { start: 'dotenv -e .env.a -e .env.b -v D=4 -- node index.js' } },
      '.env.a': `A=1\nC=\${A}\${B}`,
      '.env.b': 'A=no\nB=2',
    });
    expect(env).toEqual({ A: '1', B: '2', C: '12', D: '4' });
  });

  it('takes variables from a Kubernetes Deployment and its ConfigMap', () => {
    const [env] = variablesOf({
      'k8s/all.yaml': `kind: ConfigMap
metadata: { name: bus }
data: { NODE: events }
---
kind: Deployment
spec:
  template:
    spec:
      containers:
        - envFrom: [{ configMapRef: { name: bus } }]
          env:
            - { name: AT, value: "$(NODE):09" }
            - { name: SAME, valueFrom: { configMapKeyRef: { name: bus, key: NODE } } }
            - { name: PIN, valueFrom: { secretKeyRef: { name: s, key: k } } }`,
    });
    expect(env).toEqual({ NODE: 'events', AT: 'events:09', SAME: 'events' });
  });

  it('takes those of the main container of a pod, and names the manifests that it skips', () => {
    const { services, skipped } = projectOf({
      'package.json': '{ "name": "billing", "scripts": { "start": "node index.js" } }',
      'index.js': kafka,
      'k8s/billing.yaml': `kind: Deployment
metadata: { name: billing }
spec: { template: { spec: { containers: [
  { name: proxy, env: [{ name: A, value: a }] }, { name: app, env: [{ name: B, value: b }] } ] } } }`,
      'k8s/broken.yaml': 'kind: ConfigMap\ndata: [',
      'k8s/chart.yaml': 'kind: ConfigMap\ndata: {{ .Values }}',
    });
    expect(services[0].env).toEqual({ B: 'b' });
    expect(skipped).toEqual(['k8s/broken.yaml is not valid YAML', 'k8s/chart.yaml is a template']);
  });

  it('refers to no env file that git ignores', () => {
    const files = {
      '.gitignore': '.env',
      '.env': 'A=mine\nB=2\nAPI_KEY=hush',
      '.env.example': 'A=1',
    };
    const { root } = projectOf({ 'index.js': kafka, ...files });
    execFileSync('git', ['init', '-q', root]);
    expect(readProject(root)).toMatchObject({
      ignored: [`${root}/.env`],
      services: [
        {
          envFiles: [`${root}/.env.example`],
          env: { B: '2', API_KEY: expect.stringMatching(/^placeholder/) },
        },
      ],
    });
  });

  it.each([
    ...[
      'PARTITION_KEY=customerId',
      'ROUTING_KEY=a.b',
      'MAX_TOKENS=4096',
      'TOKEN_LIMIT=500',
      'AUTH=disabled',
    ].map((one) => [one, true]),
    ...['API_KEY_PROD=ab1', 'DB_PASS_RO=ab1', 'STRIPE_KEY=ab1', 'AUTH=u:p', 'TOKEN=4096'].map(
      (one) => [one, false],
    ),
  ])('%s is a plain setting: %s', (pair, isPlain) => {
    const [env] = variablesOf({
      'compose.yml': { services: { app: { ...app, environment: [pair] } } },
    });
    expect(Object.entries(env)[0].join('=') === pair).toBe(isPlain);
  });

  it('copies no secret, and keeps equal secrets equal', () => {
    const environment = {
      JWT_SECRET: 'hush1',
      DATABASE_URL: 'postgres://u:hush@hush2@db/a?password=hush3',
      MOVED: '$API_TOKEN',
      MAIL: 'SG.hushhushhushhush',
      HOOK: 'https://example.com/hush1a2b3c4d5e6f7g8h9i0jk',
      TOKEN_TTL: '15m',
    };
    const project = read({
      'compose.yml': {
        services: {
          a: { build: 'a', command: 'node a.js --password hush4 --api-key=hush5', environment },
          db: { image: 'postgres', environment: { POSTGRES_PASSWORD: 'hush6' } },
        },
      },
      '.env': 'API_TOKEN=hush7',
      'a/a.js': "require('pg')",
      'b/package.json': {},
      'b/index.js': kafka,
      'b/.env': 'JWT_SECRET=hush1\nOTHER=hush8',
      'c/package.json': {},
      'c/index.js': `${kafka}process.env.JWT_SECRET || 'hush1'`,
    });
    expect(JSON.stringify(project)).not.toContain('hush');
    const [a, b, c] = project.services;
    expect(a!.env.TOKEN_TTL).toBe('15m');
    for (const other of [b, c]) expect(other!.env.JWT_SECRET).toBe(a!.env.JWT_SECRET);
  });
});

describe('migrations', () => {
  const service = { 'index.js': "require('pg');", '.env': 'DATABASE_URL=postgres://u:p@h/shop' };
  const table = 'CREATE TABLE a ();';

  it.each([
    ['prisma/migrations/1_init/migration.sql', 'prisma/migrations'],
    ['drizzle/0000_a.sql', 'drizzle'],
    ['sql/V1__a.sql', 'sql'],
    ['db/migrations/2024_a.sql', 'db/migrations'],
    ['db/schema.sql', 'db/schema.sql'],
  ])('finds %s', (file, path) => {
    expect(read({ ...service, 'db/schema.sql': table, [file]: table }).servers).toMatchObject([
      { addresses: ['h:5432'], migrations: [{ path, database: 'shop' }] },
    ]);
  });

  it('loads an initdb script once, into the database of its container', () => {
    const db = {
      image: 'postgres',
      environment: ['POSTGRES_USER=u'],
      volumes: ['./sql:/docker-entrypoint-initdb.d/:ro'],
    };
    const { servers } = read({
      ...service,
      'sql/init.sql': table,
      'compose.yml': { services: { db } },
    });
    expect(servers[0]!.migrations).toEqual([{ path: 'sql/init.sql', database: 'u' }]);
  });

  it.each([
    "readFileSync('schema.sql')",
    "require('postgrator')",
    "require('node-pg-migrate')",
    'umzug.up()',
    'migrator.migrateToLatest()',
  ])('leaves out SQL that the service applies itself with %s', (code) => {
    const files = { 'index.js': `require('pg'); ${code}`, 'schema.sql': table };
    expect(read(files).servers[0]!.migrations).toEqual([]);
  });

  it.each<[string, Files]>([
    [
      'knex/bin/cli.js migrate:latest --knexfile db/knexfile.js',
      { 'db/knexfile.js': '1', 'db/migrations/1.js': 'knex.schema' },
    ],
    ['sequelize-cli/lib/sequelize db:migrate', { 'migrations/1.js': 'queryInterface' }],
    ['node-pg-migrate/bin/node-pg-migrate.js up', { 'migrations/1.js': 'pgm.sql()' }],
    [
      'typeorm/cli.js migration:run -d src/db.ts',
      {
        'src/db.ts': '',
        'package.json': {
          scripts: { prestart: 'npx typeorm migration:run -d dist/db.js', start: 'node .' },
        },
      },
    ],
  ])('runs %s first', (command, files) => {
    const [file, ...args] = command.split(' ');
    expect(read({ ...service, ...files }).services).toMatchObject([
      { entry: `node_modules/${file}`, args, isSetup: true, envFiles: ['.env'] },
      { isSetup: false },
    ]);
  });
});
