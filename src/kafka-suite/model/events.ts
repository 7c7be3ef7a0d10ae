/** The events of a Kafka trial, by kind. Only the kinds of observations have no space. */

import type { Micros, NodeId } from '../../base/ids.ts';
import type { Observation } from '../../kafka/observation.ts';
import type { Said } from '../../kafka/rpc/tap.ts';
import type { ProcessEnd } from '../../sim/machine.ts';
import type { GroupWatch } from './groups/group-logs.ts';
import type { GroupResponse } from './groups/served/exchange.ts';
import type { Removal } from './groups/served/removal.ts';
import type { ServedGroup } from './groups/served/served-group.ts';
import type { ClusterEvent, Handlers, SeenOf } from './seen.ts';

/** A request or response. `node` is undefined where a client sends it. */
export interface RpcMessage extends Said {
  readonly atUs: Micros;
  readonly node: NodeId | undefined;
  readonly api: string;
}

export interface HttpResponded {
  readonly server: string;
}

/** `request Fetch`: it is sent. `receive Fetch`: a node starts to process it. */
export type RpcKind = `${'request' | 'receive' | 'response' | 'timeout'} ${string}`;

export type KafkaEvents = { readonly [Kind in Observation['kind']]: SeenOf<Kind> } & {
  readonly [Kind in RpcKind]: RpcMessage;
} & {
  /** `former`: how the node's previous process ended. */
  readonly 'node started': {
    readonly node: NodeId;
    readonly former: ProcessEnd | null;
    readonly atUs: Micros;
  };
  /** Its process has received SIGTERM. */
  readonly 'node stopping': { readonly node: NodeId; readonly atUs: Micros };
  /** A service has written an HTTP response. */
  readonly 'http response': HttpResponded;
  readonly 'disk replaced': NodeId;
  /** The model is about to apply a record of a group, or a coordinator's load. */
  readonly 'group record': Parameters<Required<GroupWatch>['record']>;
  readonly 'groups loading': Parameters<Required<GroupWatch>['loaded']>;
  /** The model is about to apply a coordinator's response to a member. */
  readonly 'group response': readonly [ServedGroup, GroupResponse];
  /** A write or a response of a coordinator belongs to a state that it has replaced by a load. */
  readonly 'group outdated': 'write' | 'response';
  readonly 'member removed': Removal;
};

export const isObservation = (kind: string): kind is Observation['kind'] => !kind.includes(' ');

/** Subscribes to observations: those in `on` by kind, and all others with `observe`. */
export const observationsTo =
  (watcher: { readonly on?: Handlers; observe?(seen: ClusterEvent): void }) =>
  (kind: string): ((event: never) => void) | undefined =>
    isObservation(kind) ? (watcher.on?.[kind] ?? watcher.observe?.bind(watcher)) : undefined;
