/** The steps of a service's story, as data. `service-words.ts` turns them into sentences. */
import type { Micros, Offset } from '../../base/ids.ts';
import type { SourceSite } from './observed.ts';

/** What became of a produced batch. `not-stored`: no leader appended it. */
export type WriteFate = 'committed' | 'open' | 'aborted' | 'lost' | 'not-stored';

export type StepFacts =
  | {
      readonly did: 'produce';
      /** The record's id in a flow, or the start of its value. */
      readonly record: string;
      readonly partition: string;
      readonly offset: Offset;
      readonly acks: 'all' | 0 | 1;
      readonly fate: WriteFate;
      readonly isAcknowledged: boolean;
      readonly error: string | null;
    }
  | { readonly did: 'emit'; readonly record: string; readonly to: string }
  /** `status` is null if the client got no response. */
  | {
      readonly did: 'respond';
      readonly record: string;
      readonly request: string;
      readonly status: number | null;
    }
  | { readonly did: 'sql'; readonly text: string; readonly parameters: readonly (string | null)[] }
  | {
      readonly did: 'sql-commit';
      readonly database: string;
      readonly record: string | null;
      readonly isAcknowledged: boolean;
    }
  | { readonly did: 'row-lost'; readonly record: string }
  /** `times`: how often the record had been delivered to the service by then. */
  | {
      readonly did: 'receive';
      readonly partition: string;
      readonly offset: Offset;
      readonly times: number;
    }
  | {
      readonly did: 'commit';
      readonly group: string;
      readonly partition: string;
      readonly offset: Offset;
    }
  /** The process reads on at `offset`, which is after the record. */
  | { readonly did: 'resume'; readonly partition: string; readonly offset: Offset }
  | { readonly did: 'leave'; readonly group: string }
  | { readonly did: 'evicted'; readonly group: string; readonly sessionTimeoutMs: number }
  | { readonly did: 'begin' | 'timeout'; readonly transactionalId: string }
  | { readonly did: 'start' | 'sigterm' | 'last-call' }
  | { readonly did: 'exit'; readonly code: number; readonly error: string | null }
  /** `fault` is null if the grace period after SIGTERM ended. */
  | { readonly did: 'killed'; readonly fault: string | null }
  | { readonly did: 'fault'; readonly kind: string; readonly durationMs: number }
  | { readonly did: 'throw'; readonly error: string; readonly times: number }
  /** `ms` is null if the `await` never ended. */
  | { readonly did: 'await'; readonly ms: number | null }
  | { readonly did: 'assert'; readonly call: string }
  | { readonly did: 'keep-alive'; readonly handle: string }
  | { readonly did: 'print'; readonly lines: readonly string[] }
  | { readonly did: 'no-output'; readonly record: string; readonly to: string };

/** Source lines around a site; `lines[0]` has the number `firstLine`. */
export interface SourceExcerpt {
  readonly firstLine: number;
  readonly lines: readonly string[];
}

export type ServiceStep = StepFacts & {
  readonly is: 'service';
  readonly atUs: Micros;
  readonly machine: string;
  readonly site?: SourceSite;
  /** The step at which the failure was decided. A story has at most one. */
  readonly isCause?: true;
  /** Only on that step. */
  readonly excerpt?: SourceExcerpt;
};

/** The step of a violation's evidence that is marked as its cause. */
export const causeOf = (evidence: readonly { readonly is: string }[]): ServiceStep | undefined =>
  (evidence as readonly ServiceStep[]).find(({ is, isCause }) => is === 'service' && isCause);
