/**
 * The commands of a single Redis 7.0 that js-redis-server lacks. "Unknown command" would blame the
 * service. Those of a cluster are not listed, because a single server rejects them too.
 */
export const missingCommands: ReadonlySet<string> = new Set(
  [
    'bgrewriteaof bgsave brpoplpush debug dump echo failover latency lcs lolwut memory migrate',
    'module object pfdebug pfselftest psync replconf replicaof restore restore-asking role save',
    'slaveof swapdb sync wait',
  ].flatMap((line) => line.split(' ')),
);
