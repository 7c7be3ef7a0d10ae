/** What the checks of services as clients of Kafka are given. */

import type { Offset } from '../base/ids.ts';
import type { ServiceContext } from '../services/context/context.ts';
import type { Dependency } from '../services/context/dependency.ts';
import type { OwnMachine } from '../services/context/machines.ts';
import type { TrialHistory } from './history.ts';
import type { SpoiledRecord } from './load/spoil.ts';
import type { Observer } from './observe/observer.ts';
import type { PartitionLog } from './observe/topic-logs.ts';

export interface KafkaContext extends ServiceContext {
  readonly machines: Record<
    string,
    Omit<OwnMachine, 'dependency'> & { dependency?: Dependency<KafkaContext> | undefined }
  >;
  /** The logs as they are now. A partition is read when it is first asked for. */
  logs(): (partition: string) => PartitionLog;
  readonly history: TrialHistory;
  readonly observer: Observer;
  /** The setting under which the partition may have lost committed records by now, or null. */
  readonly whyMayBeLost: (partition: string) => string | null;
  readonly isCreatedByService: (topic: string) => boolean;
  /** Undefined for a topic that the scenario does not declare. */
  readonly isCompacted: (topic: string) => boolean | undefined;
  /** What `bad-record` has done to the load so far. */
  readonly spoiled: SpoiledRecord[];
  /** The offset that a group has committed, as its coordinator stores it; -1 if there is none. */
  committedOffset(group: string, partition: string): Offset;
}

/** An entry of a scenario's `machines`. */
export interface DependencyMachine {
  readonly dependency: Dependency;
}
