/** How the servers that Ordeal simulates show in the files of a project. */
import type { Signs } from '../../services/discover/project.ts';

export const signs: readonly Signs[] = [
  {
    kind: 'schemaRegistry',
    machine: 'registry',
    port: 8081,
    images: /(schema-registry|karapace)$/,
    packages: ['@kafkajs/confluent-schema-registry', '@confluentinc/schemaregistry'],
    variables: /SCHEMA_?REGISTRY/,
    schemes: ['http'],
  },
  {
    kind: 'redis',
    machine: 'cache',
    port: 6379,
    images: /(^|\/)(redis|redis-stack(-server)?|valkey|keydb|dragonfly)$/,
    packages: [
      'ioredis',
      'redis',
      '@redis/client',
      'bullmq',
      '@nestjs/bullmq',
      'bull',
      '@nestjs/bull',
      'iovalkey',
      '@keyv/redis',
      '@fastify/redis',
      'cache-manager-redis-store',
      'cache-manager-redis-yet',
    ],
    adapters: ['@nestjs-modules/ioredis', '@liaoliaots/nestjs-redis'],
    variables: /REDIS|VALKEY|^CACHE_/,
    schemes: ['redis', 'rediss'],
  },
  {
    kind: 'kafka',
    machine: 'kafka',
    port: 9092,
    images:
      /(^|\/)((cp-(enterprise-)?)?kafka(-native|-kraft|-zookeeper|-docker)?|cp-server|confluent-local|redpanda|fast-data-dev)$/,
    packages: [
      'kafkajs',
      '@confluentinc/kafka-javascript',
      '@platformatic/kafka',
      '@kafkats/client',
      '@kafkats/flow',
      'node-rdkafka',
      'kafka-node',
    ],
    adapters: ['@nestjs/microservices'],
    variables: /KAFKA|REDPANDA|BROKER|BOOTSTRAP_SERVER|SASL/,
    isCluster: true,
    advertised: /ADVERTISED_LISTENERS$/,
    setting: kafkaSetting,
  },
  {
    kind: 'postgres',
    machine: 'db',
    port: 5432,
    images: /(^|\/)((example-)?postgres(ql)?|postgis|pgvector|timescaledb(-ha)?)$/,
    packages: [
      'pg',
      'postgres',
      'pg-promise',
      'pg-pool',
      'slonik',
      '@prisma/adapter-pg',
      '@mikro-orm/postgresql',
    ],
    adapters: [
      'typeorm',
      '@nestjs/typeorm',
      'drizzle-orm',
      'knex',
      'sequelize',
      'sequelize-typescript',
      '@nestjs/sequelize',
      '@fastify/postgres',
    ],
    variables: /POSTGRES|^PG|(^|_)(PG|DB|DATABASE|TYPEORM)(_|$)/,
    schemes: ['postgres', 'postgresql'],
    sqlLogin: (env) => {
      const user = env.POSTGRES_USER || env.POSTGRESQL_USERNAME || 'postgres';
      return { user, database: env.POSTGRES_DB || env.POSTGRESQL_DATABASE || user };
    },
    setting: (variable) =>
      /^(DB|DATABASE)_(DIALECT|TYPE)$/.test(variable) ? 'postgres' : undefined,
  },
];

/** Services that name a topic by the same variable share it. No two services share a group. */
function kafkaSetting(variable: string, service: string): string | undefined {
  const words = variable
    .toLowerCase()
    .split('_')
    .filter((word) => !/^(kafka|topic|name|id)$/.test(word));
  if (/GROUP_?ID$|(CONSUMER|KAFKA)_GROUP$|^(KAFKA_\w*)?CLIENT_?ID$/.test(variable))
    return [service, ...words].join('-');
  const isTopic =
    /(^|_)TOPIC(_|$)/.test(variable) && !/PARTITION|REPLICA|PREFIX|SUFFIX|AUTO|_MS$/.test(variable);
  return isTopic ? words.join('-') || 'events' : undefined;
}
