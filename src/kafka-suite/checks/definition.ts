/** How the checks of a subject are declared, and what they get from a trial. */

import type { Micros, NodeId, Offset, WallMs } from '../../base/ids.ts';
import type { EventHandlers, Subscriber } from '../../harness/check/channel.ts';
import type { Check } from '../../harness/check/check.ts';
import type { NodeSettings } from '../../kafka/config.ts';
import type { KafkaPoint } from '../../kafka/points.ts';
import { refuseOldMembers } from '../../stored/names.ts';
import type { Guarantees } from '../config/guarantees.ts';
import type { ClusterModel } from '../model/cluster-model.ts';
import type { KafkaEvents } from '../model/events.ts';
import { observationsTo } from '../model/events.ts';
import type { GroupWatch } from '../model/groups/group-logs.ts';
import type { MomentOf } from '../model/node-time.ts';
import type { Case, Invariant, Report } from './contract.ts';
import type { AtRest } from './controller/at-rest.ts';

/** The timeouts by which nodes check each other. */
export interface Timeouts {
  /** `controller.quorum.fetch.timeout.ms`. */
  readonly quorumFetchMs: number;
  /** `replica.lag.time.max.ms` of a running broker. */
  readonly replicaLagMs: (node: NodeId) => number;
  /** `broker.session.timeout.ms` of a running controller, which may have its own. */
  readonly brokerSessionMs: (node: NodeId) => number;
  /** The longest hold of a delay point, once it has held something; 0 before. */
  readonly heldAtPointMs?: (point: KafkaPoint) => number;
}

/** The state at the end of a trial. */
export interface Ending {
  readonly given: Case;
  readonly atRest: AtRest;
  /** Whether a node's logs count at the end. */
  readonly isLive: (node: NodeId) => boolean;
  /** When the last fault that affected each node ended. */
  readonly affectedUntil: ReadonlyMap<NodeId, Micros>;
}

/** What a check may know about a running node's machine. */
export interface NodeProbe {
  /** Bounds of its wall clock within the current event. They differ while a disk call blocks. */
  wallMs(node: NodeId): { readonly min: WallMs; readonly max: WallMs };
  settings(node: NodeId): NodeSettings;
  /** Whether a fault, of one of `kinds` if given, affected it during that time. */
  wasAffected(node: NodeId, fromUs: Micros, toUs: Micros, kinds?: readonly string[]): boolean;
}

export interface CheckContext
  extends Pick<
    ClusterModel,
    'logs' | 'lives' | 'settings' | 'elections' | 'groups' | 'served' | 'throttles'
  > {
  readonly report: Report;
  /** The configured voters. `logs.voters` knows the changes. */
  readonly voters: readonly NodeId[];
  readonly guarantees: Guarantees;
  readonly timeouts: Timeouts;
  readonly momentOf: MomentOf;
  /** Whether the workload uses the built-in client. */
  readonly hasOwnClients: boolean;
  /** False if the trial imitates Kafka's single controller, which commits before it syncs. */
  readonly soleVoterSyncs?: () => boolean;
  readonly nodes: NodeProbe;
  /** The offset below which clients have asked to delete a partition's records. */
  readonly deletableBelow: (partition: string) => Offset;
  readonly ending: () => Ending;
}

export type CheckDefinition = (context: CheckContext) => Check<KafkaEvents>[];

type Properties = Check<KafkaEvents>['properties'];

/** A check of events, requests and responses as they happen. */
export const invariant =
  (
    name: string,
    properties: Properties,
    create: (context: CheckContext) => Invariant | readonly Invariant[],
  ): CheckDefinition =>
  (context) =>
    [create(context)].flat().map((one) => ({ name, properties, on: subscriberOf(one) }));

/** A check of each record of a group, before the model applies it. */
export const groupInvariant =
  (
    name: string,
    properties: Properties,
    create: (context: CheckContext) => GroupWatch,
  ): CheckDefinition =>
  (context) => {
    const watch = create(context);
    const on: EventHandlers<KafkaEvents> = {
      'group record': (event) => watch.record?.(...event),
      'groups loading': (event) => watch.loaded?.(...event),
    };
    return [{ name, properties, on }];
  };

/** A check of any events of the channel, including those of the model. */
export const watcher =
  (
    name: string,
    properties: Properties,
    create: (context: CheckContext) => EventHandlers<KafkaEvents>,
  ): CheckDefinition =>
  (context) => [{ name, properties, on: create(context) }];

/** A check of the history and the state at the end of a trial. */
export const checker =
  (
    name: string,
    properties: Properties,
    check: (given: Case, report: Report, ending: Ending) => void,
  ): CheckDefinition =>
  ({ report, ending }) => [
    { name, properties, finish: () => check(ending().given, report, ending()) },
  ];

type Handler = (event: never) => void;

function subscriberOf(one: Invariant): Subscriber<KafkaEvents> {
  refuseOldMembers(one, 'an invariant');
  const byStep: Readonly<Record<string, object | undefined>> = {
    response: one.onResponse,
    request: one.onRequest,
    receive: one.onReceive,
  };
  return (kind) => {
    if (kind === 'disk replaced') return one.diskReplaced?.bind(one);
    const [step, api] = kind.split(' ') as [string, string?];
    if (api === undefined) return observationsTo(one)(kind);
    return (byStep[step] as Record<string, Handler> | undefined)?.[api];
  };
}
