/** What `prisma generate` writes, which needs a download. It works with any version. */
const { readFileSync } = require('node:fs');
const { getPrismaClient } = require('@prisma/client/runtime/library.js');

const inlineSchema = readFileSync(`${__dirname}/schema.prisma`, 'utf8');
const blocks = [...inlineSchema.matchAll(/^model (\w+) \{([^}]*)\}/gm)];
const fieldOf = ([, name, type]) => ({
  name,
  type,
  kind: blocks.some((block) => block[1] === type) ? 'object' : 'scalar',
});
const models = blocks.map(([, name, body]) => [
  name,
  { fields: [...body.matchAll(/^ +(\w+) +(\w+)/gm)].map(fieldOf) },
]);

exports.PrismaClient = getPrismaClient({
  generator: { config: { engineType: 'library' }, previewFeatures: [] },
  relativeEnvPaths: {},
  relativePath: '',
  dirname: __dirname,
  clientVersion: require('@prisma/client/package.json').version,
  datasourceNames: ['db'],
  activeProvider: process.env.PROVIDER ?? 'postgresql',
  inlineDatasources: { db: { url: { fromEnvVar: 'DATABASE_URL', value: null } } },
  inlineSchema,
  runtimeDataModel: { models: Object.fromEntries(models), enums: {}, types: {} },
});
