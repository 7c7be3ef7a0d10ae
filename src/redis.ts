/** `ordeal/redis`: a Redis server as a machine of a scenario. */

export { redis } from './dependencies/redis/redis.ts';
export type { DependencyMachine } from './services/dependency.ts';
