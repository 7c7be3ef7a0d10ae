/**
 * How a trial is checked. An invariant sees each observation as it happens and must be cheap; a
 * checker sees the whole history at the end and must be linear in it. Neither ever looks into a
 * broker.
 */

import type { Micros, NodeId, Offset } from '../../base/ids.ts';
import type { BaseFinding } from '../../harness/check/check.ts';
import type { Excuse } from '../../harness/check/excuse.ts';
import type { About } from '../../harness/check/property.ts';
import type { Guarantees } from '../config/guarantees.ts';
import type { History } from '../history/history.ts';
import type { DeposedLeaders } from '../model/deposed.ts';
import type { DeposedResponses } from '../model/groups/deposed-responses.ts';
import type { GroupLogs } from '../model/groups/group-logs.ts';
import type { ServedGroups } from '../model/groups/served/served-groups.ts';
import type { Markers } from '../model/markers.ts';
import type { ClusterEvent, Handlers } from '../model/seen.ts';
import type { VersionOrder } from '../model/version-order.ts';
import type { Evidence } from './evidence.ts';
import type { OwnProperty, Property } from './property.ts';
import type { DemandHandlers, ReceiptHandlers, StatementHandlers } from './requests.ts';

/** At least one piece of evidence. */
export type Proof = readonly [Evidence, ...Evidence[]];

/** One violation, as a checker reports it. */
export interface Finding<Case extends About>
  extends Pick<BaseFinding, 'services' | 'isFinal' | 'isLate' | 'knownFinding'> {
  readonly about: Case;
  readonly atUs: Micros;
  readonly partition: string | null;
  /** The producer of the record, whose settings determine its guarantees. */
  readonly producer?: number;
  /** The consumer group, whose settings determine its guarantees. */
  readonly group?: string;
  readonly evidence: Proof;
  /** The rule that explains it. It is then counted, and is not a violation. */
  readonly excusedBy?: Excuse | null;
  /** A setting that allows it, beside those that the property's guarantee names. */
  readonly allowedBy?: string | null;
}

export type Report = <Case extends About>(property: Property<Case>, finding: Finding<Case>) => void;

/** Checks cluster events, requests and responses as they happen. Define at least one handler. */
export interface Invariant {
  /** Handlers by API name, called when a node sends a response. */
  readonly onResponse?: StatementHandlers;
  /** Handlers by API name, called when a machine sends a request. */
  readonly onRequest?: DemandHandlers;
  /** Handlers by API name, called when a node starts to process a request. */
  readonly onReceive?: ReceiptHandlers;
  /** Handlers by kind of cluster event. */
  readonly on?: Handlers;
  /** Called for every kind of event that `on` does not handle. */
  observe?(seen: ClusterEvent): void;
  /** Called when a node restarts with an empty disk. */
  diskReplaced?(node: NodeId): void;
}

/** What a checker gets when a trial ends. */
export interface Case {
  readonly history: History;
  readonly order: VersionOrder;
  readonly guarantees: Guarantees;
  /** The offset below which a partition's records had been deleted by `atUs` (default: the end). */
  readonly deletedBelow: (partition: string, atUs?: Micros) => Offset;
  /** Topics in which records were deleted. */
  readonly shortened: ReadonlySet<string>;
  /** Whether compaction had removed a record by `atUs` (default: the end). */
  readonly isCompacted: (partition: string, offset: Offset, atUs?: Micros) => boolean;
  /** The number of leader epochs that committed records to a partition. */
  readonly epochsOf: (partition: string) => number;
  /** Whether a partition belongs to a topic that had been deleted by `atUs` (default: the end). */
  readonly isDeleted: (partition: string, atUs?: Micros) => boolean;
  readonly groups: GroupLogs;
  readonly served: ServedGroups;
  readonly deposedResponses: DeposedResponses;
  readonly markers?: Pick<Markers, 'of'>;
  readonly deposed: DeposedLeaders;
  /** Whether a fault, of one of `kinds` if given, affected a machine during that time. */
  readonly wasAffected: (
    machine: string,
    fromUs: Micros,
    toUs: Micros,
    kinds?: readonly string[],
  ) => boolean;
  readonly endUs: Micros;
}

export type Checker<Given = Case> = (given: Given, report: Report) => void;

/** A scenario's custom `checks`. */
export interface OwnChecks<Given = Case> {
  /** The properties that its checkers and invariants report. */
  readonly properties: readonly OwnProperty[];
  readonly checkers: readonly Checker<Given>[];
  /** Each function is called once per trial. */
  readonly invariants: readonly ((report: Report) => Invariant)[];
}
