/** What is known about one process of a service as a client of Kafka. */

import type { Micros, Offset } from '../../base/ids.ts';
import type { Cause } from '../../node-runtime/probe/current-site.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { Work } from '../../node-runtime/probe/work.ts';
import { ServiceProcess } from '../../services/observed/processes.ts';
import { RequestFramer } from './request-framer.ts';

export interface Membership {
  readonly joinedUs: Micros;
  /** The current subscription. */
  readonly topics: Set<string>;
  /** Also those of earlier subscriptions. */
  readonly everTopics: Set<string>;
  assigned: readonly string[];
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  /** Null for a dynamic member. */
  instanceId: string | null;
  /** The coordinator has accepted one of its requests to join. */
  wasAdmitted: boolean;
  /** Of its dynamic members under the classic protocol. */
  readonly memberIds: Set<string>;
  /** A JoinGroup request waits for its response. */
  isJoining: boolean;
  joinResponseUs: Micros;
  /** It has joined, and has no SyncGroup response yet. */
  isSyncing: boolean;
  /** When the coordinator last accepted its heartbeat or commit, or gave it an assignment. */
  heardUs?: Micros;
  /** Null while it has not left the group, or has joined again. */
  leftUs: Micros | null;
  /** It is a member of a share group. */
  isShared?: boolean;
}

export interface Position {
  /** -1 in a share group, whose members ask for no offset. */
  readonly offset: Offset;
  readonly atUs: Micros;
}

export class KafkaProcess extends ServiceProcess {
  /** Whether any of its batches had a producer id. Unset before the first. */
  isIdempotent?: boolean;
  readonly groups = new Map<string, Membership>();
  /** The last fetch offset, by partition and then by connection. */
  readonly positions = new Map<string, Map<string, Position>>();
  /** The numbers of the partitions that any group has ever assigned to it. */
  readonly assignedNumbers = new Set<number>();
  /** Topics of which it fetched a partition whose number it had never been assigned. */
  readonly fetchedUnassigned = new Set<string>();
  /** The fatal error of its last request to join a group; null if that had none. */
  rejection: { readonly error: string; readonly group: string; readonly atUs: Micros } | null =
    null;
  readonly #framers = new Map<number, RequestFramer<Cause>>();
  readonly #requestCauses = new Map<string, Cause>();
  /** It has asked for the coordinator of a group. */
  seeksGroup?: boolean;
  /** The partitions of share groups that it has fetched. */
  readonly shares = new Set<{ readonly isNearLimit: boolean }>();

  get isNearDeliveryLimit(): boolean {
    return [...this.shares].some(({ isNearLimit }) => isNearLimit);
  }

  get isConsumer(): boolean {
    return this.groups.size > 0 || this.positions.size > 0;
  }

  /** A member that was assigned no partition has nothing to fetch. Share groups have none such. */
  override get isReady(): boolean {
    const isSpare = (one: Membership): boolean =>
      one.wasAdmitted && !one.isJoining && !one.isSyncing && !one.isShared && !one.assigned[0];
    return super.isReady || this.positions.size > 0 || [...this.groups.values()].some(isSpare);
  }

  get subscriptions(): string[] {
    return [...this.groups.values()].flatMap(({ topics }) => [...topics]);
  }

  get hasLeft(): boolean {
    return [...this.groups.values()].every(({ leftUs }) => leftUs !== null);
  }

  get sessionMs(): number | null {
    const known = [...this.groups.values()].map(({ sessionTimeoutMs }) => sessionTimeoutMs);
    return known.length === 0 ? null : Math.max(0, ...known);
  }

  get isJoining(): boolean {
    return [...this.groups.values()].some(({ isJoining }) => isJoining);
  }

  /** The latest of its fetch offsets for a partition. */
  positionOf(partition: string): Position | null {
    const all = [...(this.positions.get(partition)?.values() ?? [])];
    return all.toSorted((a, b) => a.atUs - b.atUs).at(-1) ?? null;
  }

  wrote(
    localPort: number,
    bytes: Uint8Array,
    site: SourceSite | null,
    work: Work | null = null,
  ): void {
    const framer = this.#framers.get(localPort) ?? new RequestFramer<Cause>();
    this.#framers.set(localPort, framer);
    framer.write(bytes, { site, work }, ({ correlationId }, found) =>
      this.#requestCauses.set(`${localPort}/${correlationId}`, found),
    );
  }

  causeOfRequest(localPort: number, correlationId: number): Cause | undefined {
    return this.#requestCauses.get(`${localPort}/${correlationId}`);
  }
}
