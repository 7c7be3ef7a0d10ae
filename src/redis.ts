/** `ordeal/redis`: a Redis server as a machine of a scenario. */
export type { DependencyMachine } from './kafka-suite/dependencies/dependency.ts';
export { redis } from './kafka-suite/dependencies/redis.ts';
