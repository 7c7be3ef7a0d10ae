/** What a trial learns from real Apache Kafka nodes, in addition to the usual cluster events. */

import type { NodeId } from '../../base/ids.ts';
import type { About } from '../../harness/check/property.ts';
import type { Finding } from '../../kafka-suite/checks/contract.ts';

export class RealNodeFacts {
  /** The level of each Kafka feature flag, according to the committed metadata log. */
  readonly features = new Map<string, number>();
  /** Listeners that are called with every line that a node prints. */
  readonly readers: ((node: NodeId, line: string) => void)[] = [];
  /**
   * The node id of the last transaction coordinator that loaded a PrepareCommit or PrepareAbort
   * record which was not yet committed. The key is `<producerId> <producerEpoch>`.
   */
  readonly loadedDecisions = new Map<string, number>();
  /** Returns the id of the known Apache Kafka bug that caused a violation, if there is one. */
  knownFindingOf: (property: string, finding: Finding<About>) => string | undefined = () =>
    undefined;
}
