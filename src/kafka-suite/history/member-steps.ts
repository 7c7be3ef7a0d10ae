/** What one built-in group member sent, received and lost, in order. */
import type { Micros, Uuid } from '../../base/ids.ts';
import type { Signature, Stay, Subscription } from './groups.ts';

/** The member and its application just before a step. Partitions are named `topic:index`. */
export interface MemberState {
  readonly atUs: Micros;
  readonly signature: Signature;
  readonly subscription: Subscription;
  /** The partitions that the application believes it owns. Each change makes a new array. */
  readonly owned: readonly string[];
  /** When the application last polled or waited for records. */
  readonly polledUs: Micros;
  /** When it last had not done so for `max.poll.interval.ms`; -1 if never. */
  readonly overdueUs: Micros;
  /** Whether a listener, a commit or an unknown topic id can hold up a rebalance. */
  readonly isBlocked: boolean;
  /** The known partitions of the subscribed topics; -1 for a pattern or an unknown topic. */
  readonly partitionCount: number;
}

export interface RequestStep extends MemberState {
  readonly is: 'request';
  readonly api: string;
  readonly body: unknown;
}

export interface ResponseStep extends MemberState {
  readonly is: 'response';
  readonly request: RequestStep;
  /** Null if the request failed without a response. */
  readonly body: unknown;
}

export type MemberStep = RequestStep | ResponseStep | (MemberState & { readonly is: 'loss' });

export interface MemberSteps {
  readonly stay: Stay;
  readonly heartbeatIntervalUs: Micros;
  /** The names of the assigned topics, as far as the member has known them. */
  readonly topicNames: Map<Uuid, string>;
  readonly steps: MemberStep[];
}
