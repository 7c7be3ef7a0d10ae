import { expect, it } from 'vitest';
import { read } from './fixture.ts';

const schema = (provider: string) =>
  `datasource db {\n  provider = "${provider}"\n}\nmodel A {\n  id Int @id\n}\n`;
const service = {
  'index.js': "require('kafkajs'); new (require('@prisma/client').PrismaClient)();",
  '.env': 'DATABASE_URL=postgresql://u:p@h/shop?schema=public',
  'prisma/schema.prisma': schema('postgresql'),
};
const problemsOf = ({ obstacles }) => obstacles.map(({ problem }) => problem).join();

it.each([
  [{}, 'prisma/schema.prisma'],
  [{ 'prisma/b.prisma': 'model B {\n}' }, 'prisma'],
  [{ 'prisma/migrations/1_a/migration.sql': 'CREATE TABLE "A" ();' }, 'prisma/migrations'],
])('takes the tables of a Prisma service with %j from %s', (files, path) => {
  const project = read({ ...service, ...files });
  expect(project.servers.find(({ kind }) => kind === 'postgres')).toMatchObject({
    addresses: ['h:5432'],
    migrations: [{ path, database: 'shop' }],
  });
  expect(problemsOf(project)).not.toContain('Prisma');
});

it('names a provider that has only the native engine', () => {
  const project = read({ ...service, 'prisma/schema.prisma': schema('sqlite') });
  expect(problemsOf(project)).toContain('native query engine for "sqlite"');
});
