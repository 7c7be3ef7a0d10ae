/** What only real nodes show, beside the events of the cluster. */

import type { NodeId } from '../../base/ids.ts';
import type { About } from '../../harness/check/property.ts';
import type { Finding } from '../../kafka-suite/checks/contract.ts';

export class RealNodeFacts {
  /** The level of each feature, by the committed metadata log. */
  readonly features = new Map<string, number>();
  /** Each gets every line that a node prints. */
  readonly readers: ((node: NodeId, line: string) => void)[] = [];
  /** By `producerId epoch`, the last node that loaded an uncommitted decision. */
  readonly loadedDecisions = new Map<string, number>();
  /** The id of the known bug that has caused a violation. */
  knownFindingOf: (property: string, finding: Finding<About>) => string | undefined = () =>
    undefined;
}
