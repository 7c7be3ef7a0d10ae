/** The queries that the checks and stories of services make about the messaging system (Kafka). */

import type { Micros } from '../../base/ids.ts';
import type { SourceSite } from '../../node-runtime/probe/probe.ts';
import type { FlowRecord } from '../declared/flow.ts';
import type { EventOrigin } from '../observed/effects.ts';
import type { ServiceProcess } from '../observed/processes.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';
import type { FailedWrite, Tellable } from './end.ts';

export interface Messaging {
  isServer(machine: string): boolean;
  /** Ids that link processes: two processes with an id in common depend on each other. */
  sharedIds(of: ServiceProcess): string[];
  /** A likely mistake of the scenario that keeps the service from working. */
  hint(service: string): string | undefined;
  /** How long a fault can still affect the process, given the servers' and its own settings. */
  waitsOf(of: ServiceProcess): Waits;
  /** The last error from a server that is fatal for the process. */
  rejectionOf(of: ServiceProcess): Rejection | undefined;
  /** How a fault corrupted the record or the record it was copied from, and the original. */
  spoiled(record: FlowRecord, atUs: Micros): { content: string; original: object } | undefined;
  /** Adds the oldest input that a process has not finished. Returns the time of its delivery. */
  tellUnfinished(story: Story, of: ServiceProcess): Micros | undefined;
  /** Adds a step if the process of `event` lost its partitions to another process by `toUs`. */
  tellEviction(story: Story, event: EventOrigin, toUs: Micros): StoryStep | undefined;
  /** Each message of each attempt by a service to write. Call it when the trial has ended. */
  sent(): readonly SentMessage[];
  /** The message that is, or was, at this position. */
  messageAt(position: Position): SentMessage | undefined;
  /** The deliveries of a message to all services, in order of time. */
  receipts(message: Position): Receipt[];
  topicsReadBy(service: string): string[];
  /** The first commit of the service's group that covered the message, whoever sent it. */
  commitOf(message: Position, service: string): Commit | undefined;
  /** Whether the trial has deleted any message. */
  hasDeleted(): boolean;
  /** What removed the message before the service had finished it, if anything did. */
  removalOf(message: Position, service: string): Removal | undefined;
  /** Adds the steps by which the service missed the message, and returns the cause. */
  tellMissed(story: Story, message: Position, service: string): Missed;
  /** Whether, after the message was written, the service read its partition at or before it. */
  wasReadFor(message: Position, service: string): boolean;
  /** Adds the offset, past the message, at which the service resumed reading. */
  tellResumed(story: Story, message: Position, service: string): void;
  /** Adds the settings of a service that can lose what it writes to these topics. */
  tellSettings(story: Story, service: string, topics: readonly string[]): void;
  /** Whether commits since `atUs` cover all that the process had been delivered by then. */
  hasCommittedSince(of: ServiceProcess, atUs: Micros): boolean;
  /** Adds the setting `idempotence=false`, if the process of `write` never used idempotence. */
  tellIdempotence(story: Story, write: EventOrigin): void;
}

export interface Waits {
  /** The time that the other servers need to take over from a failed server. */
  readonly recoveryUs: Micros;
  /** The time that the process needs to notice a dead connection and to give up retrying. */
  readonly noticeUs: Micros;
}

export interface Rejection {
  readonly error: string;
  /** The ended process of the same service whose unexpired session caused the error. */
  readonly holder: ServiceProcess | undefined;
}

export interface Position {
  /** The partition. */
  readonly sequence: string;
  readonly offset: number;
}

export interface SentMessage extends Position {
  readonly origin: EventOrigin;
  readonly record: FlowRecord;
  readonly server: string;
  /** False if its writer asked for no acknowledgement. */
  readonly isConfirmable: boolean;
  readonly isAcknowledged: boolean;
  readonly fate: FailedWrite['fate'] | 'committed';
  readonly untilUs: Micros;
  /** Adds the send to a story. `label` names the message there. */
  tell(story: Story, label: string): StoryStep;
}

/** What became of a record in a share group. */
export type Ending = 'accepted' | 'rejected' | 'delivery-limit';

export interface Commit extends Tellable {
  readonly ending?: Ending | undefined;
}

export interface Receipt extends Tellable {
  /** The message came through a share group, which keeps no order. */
  readonly isShared?: boolean;
  /** The groups of the receiving process that read the topic. */
  readonly groups: readonly string[];
  /** Adds the delivery to a story. `site` is the line at which the handler began. */
  tell(story: Story, site?: SourceSite | null): StoryStep | undefined;
}

export type Removal = 'deleted-by-trial' | 'deleted-by-service' | 'retention' | 'compaction';

/** Why a message was missed. `skipped`: the service read past it, for an unknown reason. */
export type Missed =
  | Removal
  | 'unread'
  | 'skipped'
  | 'reset-to-latest'
  | 'started-at-end'
  | 'shared-group'
  | 'share-reset'
  | 'delivery-limit';
