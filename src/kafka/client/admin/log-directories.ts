/** Where a broker keeps its replicas (KIP-113), as an admin asks for it and has it changed. */
import { alterReplicaLogDirsApi } from '../../protocol/apis/34-alter-replica-log-dirs.ts';
import { describeLogDirsApi } from '../../protocol/apis/35-describe-log-dirs.ts';
import { errorCode } from '../../protocol/errors.ts';
import type { Endpoint } from '../connect/connection-pool.ts';
import { ClientError } from '../errors.ts';
import type { AdminCall } from './admin-call.ts';
import { eachNamed } from './each-named.ts';

export interface LogDirectoryDescription {
  /** As the broker has it; to be named so. */
  readonly path: string;
  /** False while it has failed: what lies there is not served. */
  readonly isOnline: boolean;
  readonly replicas: readonly {
    readonly topic: string;
    readonly partition: number;
    readonly sizeBytes: number;
    /** On its way here from another directory. */
    readonly isMoving: boolean;
  }[];
}

export async function describeLogDirectories(
  call: AdminCall,
  broker?: Endpoint,
): Promise<LogDirectoryDescription[]> {
  for (;;) {
    const { response } = await call.ask(describeLogDirsApi, { topics: null }, broker);
    if (response !== null) {
      if (response.errorCode !== errorCode.none)
        throw new ClientError('broker', 'the log directories', 'failed', response.errorCode);
      return response.results.map(({ errorCode: code, logDir, topics }) => ({
        path: logDir,
        isOnline: code === errorCode.none,
        replicas: topics.flatMap(({ name: topic, partitions }) =>
          partitions.map(({ partitionIndex, partitionSize, isFutureKey }) => {
            const place = { topic, partition: partitionIndex };
            return { ...place, sizeBytes: partitionSize, isMoving: isFutureKey };
          }),
        ),
      }));
    }
    await call.pause();
  }
}

export function moveReplica(
  call: AdminCall,
  broker: Endpoint | undefined,
  { topic, partition, directory }: { topic: string; partition: number; directory: string },
): Promise<void> {
  const name = `${topic}-${partition}`;
  return eachNamed(call, [{ name }], 'replica', errorCode.none, async () => {
    const dirs = [{ path: directory, topics: [{ name: topic, partitions: [partition] }] }];
    const { response } = await call.ask(alterReplicaLogDirsApi, { dirs }, broker);
    const code = response?.results[0]?.partitions[0]?.errorCode;
    return code === undefined ? null : [{ name, errorCode: code, errorMessage: null }];
  });
}
