/** What a fault kind's `inject` can act on: the cluster, the load and the services. */

import type * as z from 'zod';
import type { HttpFault } from '../../dependencies/registry.ts';
import type { ClusterFaultContext } from '../../kafka-suite/faults/context.ts';
import { InjectedErrors } from '../../kafka-suite/faults/kafka-errors.ts';
import { type FaultKindInput, type KafkaKind, kafkaKind } from '../../kafka-suite/faults/kind.ts';
import type { FaultPoints } from '../../services/faults/engine/fault-points.ts';
import type { LoadState } from '../../services/load/pace.ts';
import type { CommitDelay } from '../../services/observed/disturbance.ts';
import type { BadRecords } from '../load/spoil.ts';

export interface LoadControls extends Pick<LoadState, 'bursts'> {
  /** Returns a function that counts the partitions that were added since. */
  grow(topic: string, by: number): () => number;
}

export class ContentFaults extends InjectedErrors {
  /** Set when the load starts. */
  load?: LoadControls;
  readonly records = new Set<BadRecords>();
  readonly http = new Set<HttpFault>();
}

export interface FaultContext extends ClusterFaultContext {
  /** Active faults on the load's records, and on the requests of services. */
  readonly content: ContentFaults;
  /** Active faults that drop the responses to SQL commits on or from a machine. */
  readonly commitLosses: Set<{ readonly machine: string; left: number }>;
  readonly commitDelays: Set<CommitDelay>;
  /** The `warmRestart` of each running dependency that has one. */
  readonly warmRestarts?: Map<string, () => () => void>;
  readonly faultPoints: FaultPoints;
}

/** Like `kafkaKind`, for a kind that can also act on the load and the services. */
export const trialKind = <const Name extends string, F extends z.ZodRawShape>(
  kind: FaultKindInput<Name, F, FaultContext>,
): KafkaKind<Name, F, FaultContext> => kafkaKind(kind);
