import { describe, expect, it } from 'vitest';
import { type Files, kafka, read } from './fixture.ts';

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

  it('fills in what has neither a value nor a default', () => {
    const [service] = read({
      '.env.example': 'DB_HOST=<your-host>\nDB_NAME=shop\nDB_USER=\nKAFKA_PASSWORD=',
      'index.js': `${kafka}require('pg');
        const { KAFKA_BROKER, COLOUR, DB_PORT = 1 } = process.env;
        config.get('JWT_SECRET');
        Number(process.env.PORT) || 3000;`,
    }).services;
    expect(service!.envFiles).toEqual(['.env.example']);
    expect(service!.env).toEqual({
      DB_HOST: 'db',
      DB_USER: 'postgres',
      KAFKA_BROKER: 'kafka:9092',
      JWT_SECRET: expect.stringMatching(/^.{32}$/),
    });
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

  it('leaves out SQL that the service applies itself', () => {
    const files = { 'index.js': "require('pg'); readFileSync('schema.sql')", 'schema.sql': table };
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
