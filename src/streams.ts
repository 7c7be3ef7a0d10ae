/** `ordeal/streams`: stream processing with Kafka Streams' names and semantics. */
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Topology } from './kafka/streams/contract.ts';
import { type Place, StreamsApplication } from './kafka/streams/driver/application.ts';
import { type StreamsConfig, StreamsError } from './kafka/streams/driver/config.ts';
import { realHost } from './real/host.ts';
import { type DirectoryLock, LockedError, lockDirectory } from './real/lock.ts';

export type { DropReason, Topology } from './kafka/streams/contract.ts';
export type { DecodeErrorAction } from './kafka/streams/driver/config.ts';
export * from './kafka/streams/dsl/index.ts';
export { type StreamsConfig, StreamsError };

/** One instance of a stream application. In a trial it runs on the service's simulated machine. */
export class KafkaStreams extends StreamsApplication {
  /** Throws a StreamsError for an invalid setting. */
  constructor(topology: Topology, config: StreamsConfig) {
    super(topology, config, onThisComputer);
  }
}

async function onThisComputer({
  applicationId,
  stateDir = join(tmpdir(), 'ordeal-streams'),
}: StreamsConfig): Promise<Place> {
  let lock: DirectoryLock;
  try {
    lock = lockDirectory(join(stateDir, applicationId));
  } catch (error) {
    if (!(error instanceof LockedError)) throw error;
    throw new StreamsError(
      `stateDir: another process runs ${applicationId} in ${stateDir}: give each instance its own`,
    );
  }
  const host = realHost({ machine: applicationId, directory: stateDir });
  return {
    host,
    folder: applicationId,
    warn: (message) => console.warn(message),
    release() {
      host.exit(0, 'closed');
      lock.release();
    },
  };
}
