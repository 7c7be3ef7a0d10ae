/**
 * DescribeLogDirs, versions 1–5: how large the replicas on this broker are, by the log directory
 * that holds them.
 * - All of them where no topics are named; what is not here is left out.
 * - A directory that does not work has a code and no replicas.
 * - How large the volume is nobody tells: −1, as Kafka has it.
 * 5: whether a directory is cordoned (KIP-1066), which none is.
 */
import { appendTo } from '../../../base/collections.ts';
import { logDirectoryName } from '../../config.ts';
import type { Log } from '../../log/log.ts';
import { describeLogDirsApi } from '../../protocol/apis/35-describe-log-dirs.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { LogDirectory } from '../../replication/directories/replica-store.ts';
import type { Partition } from '../../replication/partition.ts';
import { serve } from '../../rpc/served-api.ts';
import type { BrokerHandler } from '../context.ts';

type Topics = Map<string, ReturnType<typeof described>[]>;

const handleDescribeLogDirs: BrokerHandler<typeof describeLogDirsApi> = (
  { config, replicas },
  request,
) => {
  const wanted = request.body.topics?.flatMap(({ topic, partitions }) =>
    partitions.map((index) => `${topic}-${index}`),
  );
  const asked = wanted === undefined ? null : new Set(wanted);
  const working = replicas.directories.all.filter(({ hasFailed }) => !hasFailed);
  const byPath = new Map(working.map(({ path }): [string, Topics] => [path, new Map()]));
  const add = (partition: Partition, { path }: LogDirectory, log: Log, isFutureKey: boolean) => {
    const topics = byPath.get(path) as Topics;
    appendTo(topics, partition.topic, described(partition, log, isFutureKey));
  };
  for (const partition of replicas.partitions) {
    const { index, log, store, topic } = partition;
    if (asked !== null && !asked.has(`${topic}-${index}`)) continue;
    add(partition, store, log, false);
    const move = replicas.moveOf(partition);
    if (move !== undefined) add(partition, move.target, move.log, true);
  }
  const { dataDirectory, moreLogDirectories = [] } = config;
  const results = [dataDirectory, ...moreLogDirectories].map((path) => {
    const topics = byPath.get(path);
    const held = [...(topics ?? [])].map(([name, partitions]) => ({ name, partitions }));
    const code = topics === undefined ? errorCode.kafkaStorageError : errorCode.none;
    return { errorCode: code, logDir: logDirectoryName(path), topics: held };
  });
  request.respond({ results });
};

/**
 * `offsetLag`: how many committed records it lacks; a copy on its way here: how many of those that
 * the other has.
 */
const described = ({ highWatermark, index, log }: Partition, here: Log, isFutureKey: boolean) => ({
  partitionIndex: index,
  partitionSize: here.size,
  offsetLag: Math.max(0, (isFutureKey ? log.logEndOffset : highWatermark) - here.logEndOffset),
  isFutureKey,
});

export const servedDescribeLogDirs = serve(describeLogDirsApi, [1, 5], handleDescribeLogDirs);
