/** `ordeal/redis`: a Redis server as a machine of a scenario. */

import { redis as declared } from './dependencies/redis/redis.ts';
import type { DependencyMachine } from './kafka-services/context.ts';
import type { RealOptions, RealServerMachine } from './services/commands/real-option.ts';

export type { DependencyMachine } from './kafka-services/context.ts';

/**
 * A Redis server for the `machines` of a scenario. Services get its address in `REDIS_URL`.
 * A crash loses all data, so the service mix does not crash it. With `real`, the installed
 * `redis-server` runs instead, and syncs each write.
 */
export const redis: {
  (options: { readonly real: true | RealOptions }): RealServerMachine;
  (...options: readonly never[]): DependencyMachine;
} = declared;
