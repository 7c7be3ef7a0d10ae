/** How a trial on Apache Kafka recognizes a bug that is already known. */

import type { Channel } from '../../../harness/check/channel.ts';
import type { About } from '../../../harness/check/property.ts';
import type { TrialContext } from '../../../harness/system.ts';
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/schema.ts';
import type { Finding } from '../../../kafka-suite/checks/contract.ts';
import type { KafkaEvents, RpcMessage } from '../../../kafka-suite/model/events.ts';
import type { PropertyName } from '../../checks/registry.ts';
import type { Setting } from '../../run/experiment.ts';
import type { RealNodeFacts } from '../../run/node-facts.ts';
import type { Plan } from '../../scenario/plan.ts';
import type { Scenario } from '../../scenario/scenario.ts';

export interface Scene extends Pick<Setting, 'cluster' | 'model' | 'view' | 'impairments'> {
  readonly trial: Pick<TrialContext<Scenario, Plan>, 'plan' | 'world'>;
  readonly events: Channel<KafkaEvents>;
  readonly realNodes: RealNodeFacts;
}

export interface KnownFinding {
  /** The id of its record in `kafka-suite/bugs/findings.ts`. */
  readonly id: string;
  /** What it can violate. */
  readonly properties: readonly PropertyName[] | 'any';
  /**
   * Begins to look for the bug's own step in requests, logs and output. The result says whether
   * that step has occurred, and has affected the partition or group of a violation.
   */
  watch(scene: Scene): (finding: Finding<About>) => boolean;
}

/** Calls `visit` for each response of that API, before any check sees it. */
export function onResponse<A extends Api>(
  { events }: Scene,
  api: string,
  visit: (request: RequestOf<A>, response: ResponseOf<A>, message: RpcMessage) => void,
): void {
  const handle = (one: RpcMessage): void => {
    if (one.answer) visit(one.request as never, one.answer as never, one);
  };
  events.subscribe({ [`response ${api}`]: handle });
}
