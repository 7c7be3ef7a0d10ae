/** Facts that only real Apache Kafka nodes provide, in addition to the cluster's events. */

import type { NodeId } from '../../base/ids.ts';
import type { About } from '../../harness/check/property.ts';
import type { Finding } from '../../kafka-suite/checks/contract.ts';

export class RealNodeFacts {
  /** The level of each feature, according to the committed metadata log. */
  readonly features = new Map<string, number>();
  /** Listeners that are called with every line that a node prints. */
  readonly readers: ((node: NodeId, line: string) => void)[] = [];
  /** By `producerId epoch`, the last coordinator to load an uncommitted PrepareCommit or -Abort. */
  readonly loadedDecisions = new Map<string, number>();
  /** The id of the known bug that has caused a violation. */
  knownFindingOf: (property: string, finding: Finding<About>) => string | undefined = () =>
    undefined;
}
