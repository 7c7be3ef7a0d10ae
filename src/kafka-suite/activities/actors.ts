/** Who carries out activities, as their kinds see them: each on its own machine. */

import type { Micros, NodeId, Uuid, WallMs } from '../../base/ids.ts';
import type { Facts } from '../../harness/run/process-history.ts';
import type { Address } from '../../host/network.ts';
import type { Timers } from '../../host/timers.ts';
import type { Admin, AdminOptions } from '../../kafka/client/admin/admin.ts';
import type { GroupAdmin } from '../../kafka/client/admin/group-admin.ts';
import type { PlannedBroker, ReplicaPlacement } from '../../kafka/client/admin/replica-plans.ts';
import type { KafkaClient } from '../../kafka/client/client.ts';
import type { SeekTarget } from '../../kafka/client/consume/consumer-types.ts';
import type { GroupProtocol, RebalancePhase } from '../config/group.ts';
import type { History } from '../history/history.ts';
import type { Change } from '../history/operations.ts';
import type { BrokerChange } from '../model/membership.ts';
import type { TopicDirectory } from './topic-directory.ts';

export type Role = 'administrator' | 'producer' | 'consumer' | 'member';

/** An operation to be recorded from its invocation to its end. */
export interface Recorded {
  readonly kind: string;
  readonly about: Facts;
  readonly change?: Change | null;
  /** Errors that an earlier attempt of the same call may have caused: they leave it unknown. */
  readonly doneBefore?: readonly number[];
}

/** The replicas of a partition, as a broker tells them. */
export interface Placement {
  /** Those that it has or, where they are changing, is to have. */
  readonly wanted: readonly NodeId[];
  readonly isr: readonly NodeId[];
  readonly leader: NodeId;
}

/** The replicas of a partition in the committed metadata, including those that come and go. */
export interface CommittedReplicas extends ReplicaPlacement {
  readonly adding: readonly NodeId[];
  readonly removing: readonly NodeId[];
}

/** What an operator has besides the admin API: the machines, and monitoring that is never stale. */
export interface BrokerControls {
  changeOf(kind: string, broker: NodeId): BrokerChange;
  members(): readonly PlannedBroker[];
  partitions(): readonly CommittedReplicas[];
  /** Starts a spare broker. A second call does nothing. */
  start(broker: NodeId): void;
  /** Shuts a broker down permanently. A second call does nothing. */
  stop(broker: NodeId): void;
  isUnfenced(broker: NodeId): boolean;
  isUp(broker: NodeId): boolean;
  /** Notes for the final audit that its unregistration is about to be requested. */
  unregisters(broker: NodeId): void;
}

interface Actor {
  /** Its machine's name. */
  readonly name: string;
  readonly history: History;
  readonly now: () => Micros;
  readonly timers: Timers;
  /** Its own wall clock, as it stamps records. */
  readonly wallMs: () => WallMs;
  readonly admin: Admin;
  wait(ms: number): Promise<void>;
  /**
   * Records an operation; true when it is certain that it was done. Never rejects: what went wrong
   * stands in the history.
   */
  perform(
    what: Recorded,
    work: (options: AdminOptions) => Promise<Facts> | Promise<void>,
  ): Promise<boolean>;
}

export interface AdministratorActor extends Actor {
  readonly directory: TopicDirectory;
  readonly groupAdmin: GroupAdmin;
  /** Those that belong to the cluster now. */
  readonly brokers: readonly { readonly id: number; readonly address: Address }[];
  /** All nodes with that role, by id, with their controller listeners. */
  readonly controllers: AdministratorActor['brokers'];
  readonly controls: BrokerControls;
  /** The id of a topic as the cluster tells it now; null where it tells none. */
  topicId(name: string): Promise<Uuid | null>;
  /** Where the cluster says that a partition is; null where it does not say. */
  placement(topic: string, partition: number): Promise<Placement | null>;
}

export interface ConsumerActor extends Actor {
  readonly client: KafkaClient;
  /** What it reads, as far as it has heard. */
  readonly partitions: readonly { readonly topic: string; readonly partition: number }[];
  /** Where it stands; null where it does not read the partition or does not know yet. */
  position(topic: string, partition: number): number | null;
  seek(topic: string, partition: number, target: SeekTarget): void;
  pause(topic: string, partition: number): void;
  resume(topic: string, partition: number): void;
  /** Closes its consumer; `begin` opens another, which reads from its beginning. */
  end(): void;
  begin(): void;
}

export interface ProducerActor extends Actor {
  /** Nothing is sent at the steady rate, until as many `loud` as `silent`. */
  silent(): void;
  loud(): void;
  /** Sends now, beside the steady rate; of that size, or of the workload's. */
  send(recordBytes: number | null): void;
  /** Delivers what it holds, and goes on with another producer id. */
  renew(): void;
}

export interface MemberActor extends Actor {
  /** The name of its group. */
  readonly group: string;
  /** Done when its consumer has closed. */
  leave(): Promise<void>;
  /** Calls `act` when the member next enters that phase, unless healing has begun by then. */
  onPhase(phase: RebalancePhase, act: () => void): void;
  /** With another consumer, unless it has one; of this protocol from now on. */
  join(protocol?: GroupProtocol): void;
  subscribe(selection: {
    readonly topics: readonly string[];
    readonly pattern: string | null;
  }): void;
  /** Its application is not done with its next records before so much time has passed. */
  stall(ms: number): void;
  /** Its rebalance listeners do not return for `ms`, or until healing begins. */
  stallListener(ms: number): void;
  /** Stops without leaving the group, for good. */
  disappear(): void;
}

export interface Actors {
  readonly administrator: AdministratorActor;
  readonly producer: ProducerActor;
  readonly consumer: ConsumerActor;
  readonly member: MemberActor;
}
