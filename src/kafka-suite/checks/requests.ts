/**
 * Statements: what a node says in an answer, or a client in a request, checked as it is said,
 * against what is so by then: who leads in which epoch, what is committed, what is on disk. A wrong
 * statement is seen here long before anybody comes to harm by it.
 */

import type { Micros, NodeId } from '../../base/ids.ts';
import type { Facts } from '../../harness/run/process-history.ts';
import type { produceApi } from '../../kafka/protocol/apis/00-produce.ts';
import type { fetchApi } from '../../kafka/protocol/apis/01-fetch.ts';
import type { listOffsetsApi } from '../../kafka/protocol/apis/02-list-offsets.ts';
import type { offsetFetchApi } from '../../kafka/protocol/apis/09-offset-fetch.ts';
import type { joinGroupApi } from '../../kafka/protocol/apis/11-join-group.ts';
import type { syncGroupApi } from '../../kafka/protocol/apis/14-sync-group.ts';
import type { initProducerIdApi } from '../../kafka/protocol/apis/22-init-producer-id.ts';
import type { writeTxnMarkersApi } from '../../kafka/protocol/apis/27-write-txn-markers.ts';
import type { voteApi } from '../../kafka/protocol/apis/52-vote.ts';
import type { beginQuorumEpochApi } from '../../kafka/protocol/apis/53-begin-quorum-epoch.ts';
import type { alterPartitionApi } from '../../kafka/protocol/apis/56-alter-partition.ts';
import type { fetchSnapshotApi } from '../../kafka/protocol/apis/59-fetch-snapshot.ts';
import type { brokerRegistrationApi } from '../../kafka/protocol/apis/62-broker-registration.ts';
import type { brokerHeartbeatApi } from '../../kafka/protocol/apis/63-broker-heartbeat.ts';
import type { unregisterBrokerApi } from '../../kafka/protocol/apis/64-unregister-broker.ts';
import type { consumerGroupHeartbeatApi } from '../../kafka/protocol/apis/68-consumer-group-heartbeat.ts';
import type { addRaftVoterApi } from '../../kafka/protocol/apis/80-add-raft-voter.ts';
import type { removeRaftVoterApi } from '../../kafka/protocol/apis/81-remove-raft-voter.ts';
import type { Api, RequestOf, ResponseInput } from '../../kafka/protocol/schema.ts';
import type { Evidence } from './evidence.ts';

/** An answer of a node, with the request that it is for. */
export interface Statement<A extends Api = Api> {
  readonly atUs: Micros;
  readonly node: NodeId;
  readonly request: RequestOf<A>;
  readonly answer: ResponseInput<A>;
  /** Who asked has given up: nobody hears this. */
  readonly isClosed?: boolean;
}

/** A request, by the machine that sends it. */
export interface Demand<A extends Api = Api> {
  readonly atUs: Micros;
  readonly machine: string;
  readonly request: RequestOf<A>;
}

/** A request as a node takes it up. Its statement has this very request. */
export type Receipt<A extends Api = Api> = Pick<Statement<A>, 'atUs' | 'node' | 'request'>;

/** Handlers for `onReceive`. Each gets `{ atUs, node, request }`. */
export interface ReceiptHandlers {
  readonly Fetch?: (receipt: Receipt<typeof fetchApi>) => void;
  readonly BrokerRegistration?: (receipt: Receipt<typeof brokerRegistrationApi>) => void;
  readonly UnregisterBroker?: (receipt: Receipt<typeof unregisterBrokerApi>) => void;
  readonly BrokerHeartbeat?: (receipt: Receipt<typeof brokerHeartbeatApi>) => void;
}

/** Handlers for `onRequest`. Each gets `{ atUs, machine, request }`. */
export interface DemandHandlers {
  readonly Fetch?: (demand: Demand<typeof fetchApi>) => void;
  readonly JoinGroup?: (demand: Demand<typeof joinGroupApi>) => void;
  readonly BrokerHeartbeat?: (demand: Demand<typeof brokerHeartbeatApi>) => void;
  readonly BeginQuorumEpoch?: (demand: Demand<typeof beginQuorumEpochApi>) => void;
  readonly Produce?: (demand: Demand<typeof produceApi>) => void;
}

/** Handlers for `onResponse`. Each gets `{ atUs, node, request, answer }`. */
export interface StatementHandlers {
  readonly Produce?: (statement: Statement<typeof produceApi>) => void;
  readonly Fetch?: (statement: Statement<typeof fetchApi>) => void;
  readonly ListOffsets?: (statement: Statement<typeof listOffsetsApi>) => void;
  readonly InitProducerId?: (statement: Statement<typeof initProducerIdApi>) => void;
  readonly OffsetFetch?: (statement: Statement<typeof offsetFetchApi>) => void;
  readonly JoinGroup?: (statement: Statement<typeof joinGroupApi>) => void;
  readonly SyncGroup?: (statement: Statement<typeof syncGroupApi>) => void;
  readonly WriteTxnMarkers?: (statement: Statement<typeof writeTxnMarkersApi>) => void;
  readonly ConsumerGroupHeartbeat?: (
    statement: Statement<typeof consumerGroupHeartbeatApi>,
  ) => void;
  readonly Vote?: (statement: Statement<typeof voteApi>) => void;
  readonly FetchSnapshot?: (statement: Statement<typeof fetchSnapshotApi>) => void;
  readonly AddRaftVoter?: (statement: Statement<typeof addRaftVoterApi>) => void;
  readonly RemoveRaftVoter?: (statement: Statement<typeof removeRaftVoterApi>) => void;
  readonly AlterPartition?: (statement: Statement<typeof alterPartitionApi>) => void;
  readonly BrokerHeartbeat?: (statement: Statement<typeof brokerHeartbeatApi>) => void;
}

export type StatedApi = keyof StatementHandlers;

export function statementEvidence(
  api: StatedApi,
  { atUs, node }: Pick<Statement, 'atUs' | 'node'>,
  says: Facts,
): Evidence {
  return { is: 'answer', atUs, node, api, says };
}

export function demandEvidence(
  api: keyof DemandHandlers,
  { atUs, machine }: Pick<Demand, 'atUs' | 'machine'>,
  says: Facts,
): Evidence {
  return { is: 'request', atUs, machine, api, says };
}
