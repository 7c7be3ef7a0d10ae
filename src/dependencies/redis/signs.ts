/** How `init` recognizes it in a project. */

import type { DependencySigns } from '../../services/signs.ts';
import { redis } from './redis.ts';

export const redisSigns: DependencySigns = {
  kind: 'redis',
  machine: 'cache',
  port: 6379,
  images: /(^|\/)(redis|redis-stack(-server)?|valkey|keydb|dragonfly)$/,
  clients: /data-redis|\bjedis\b|redisson|(import|from) (aio)?redis\b|go-redis|redigo/,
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
  speaks: (bytes) => /^\*\d+\r\n\$/.test(bytes.toString('latin1', 0, 200)),
  declare: () => redis(),
  serverOf({ image, env, option }) {
    // The official image reads no variables.
    const value = (name: string): string | undefined =>
      image.includes('bitnami') ? env[`REDIS_${name}`] || env[`VALKEY_${name}`] : undefined;
    const isDurable = option('appendonly') === 'yes';
    return {
      port: option('port') || value('PORT_NUMBER'),
      login: { password: option('requirepass') || value('PASSWORD') },
      isDurable,
      survivesPowerLoss: isDurable && option('appendfsync') === 'always',
    };
  },
};
