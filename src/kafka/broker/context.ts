/** What the handlers of a broker's requests share. */

import type { Host } from '../../host/host.ts';
import type { NodeConfig } from '../config.ts';
import type { GroupCoordinator } from '../group/coordinator.ts';
import type { MetadataImage } from '../metadata/image.ts';
import type { Api } from '../protocol/schema.ts';
import type { ReplicaManager } from '../replication/replica-manager.ts';
import type { Handler, ServedApi } from '../rpc/served-api.ts';
import type { TransactionCoordinator } from '../transaction/coordinator.ts';
import type { Verifier } from '../transaction/verifier.ts';
import type { AutoCreation } from './auto-creation.ts';
import type { ProducerIds } from './coordination/producer-ids.ts';
import type { Shares } from './coordination/share-coordination.ts';
import type { FetchSessions } from './fetch/fetch-sessions.ts';
import type { Forwarder } from './forwarder.ts';

export interface BrokerContext {
  readonly host: Host;
  readonly config: NodeConfig;
  /** What is committed, as far as this node has applied it; changes in place. */
  readonly image: MetadataImage;
  readonly replicas: Pick<
    ReplicaManager,
    | 'produce'
    | 'fetch'
    | 'listOffset'
    | 'endOffsetForEpoch'
    | 'deleteRecords'
    | 'producersOf'
    | 'verificationOf'
    | 'partitions'
    | 'directories'
    | 'moveToDirectory'
    | 'moveOf'
  >;
  readonly fetchSessions: FetchSessions;
  readonly forwarder: Forwarder;
  readonly producerIds: ProducerIds;
  readonly groups: GroupCoordinator;
  readonly shares: Shares;
  readonly transactions: TransactionCoordinator;
  readonly verifier: Pick<Verifier, 'verify'>;
  readonly autoCreation: Pick<AutoCreation, 'create'>;
}

/** What the handlers need that both listeners serve. */
export type ImageContext = Pick<BrokerContext, 'image' | 'config'>;

/** Answers one request, now or later, exactly once. */
export type BrokerHandler<A extends Api> = Handler<BrokerContext, A>;

export type BrokerApi = ServedApi<BrokerContext>;
