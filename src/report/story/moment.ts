/**
 * What a story is made of: things that happened in a trial and matter to one violation, as data.
 * `words.ts` tells them.
 */
import type { Evidence } from '../../kafka-suite/checks/evidence.ts';

export interface At {
  /** Of its record in the trace; −1 where a client's operation is told by its time alone. */
  readonly place: number;
  readonly atUs: number;
}

export type Fact =
  | {
      readonly is: 'fault';
      readonly step: 'begins' | 'ends';
      readonly kind: string;
      /** The `story` of a custom kind. */
      readonly story?: string;
      readonly machines: readonly string[];
      /** What the machine was then to the story, such as `leader of orders-0`; empty: nothing. */
      readonly role: string;
      readonly durationMs: number;
    }
  /**
   * A leader takes a record into its log. `again`: it stands elsewhere already; `overtakes`: what
   * the same producer sent before it, and is not there yet.
   */
  | {
      readonly is: 'stored';
      readonly machine: string;
      readonly value: number | null;
      /** `offset 3 of orders-0`, where it is what a group made of that. */
      readonly resultOf: string | null;
      readonly partition: string;
      readonly offset: number;
      readonly again: boolean;
      readonly overtakes: number | null;
    }
  /** A producer is told that its record is safe. `holders` have it then, `lack` do not. */
  | {
      readonly is: 'acknowledged';
      readonly by: string;
      readonly to: string;
      readonly value: number;
      readonly partition: string;
      readonly offset: number;
      readonly holders: readonly string[];
      readonly lack: readonly string[];
      /** Whether those that lack it have fallen out of the ISR. */
      readonly areOut: boolean;
      /** Who leads the partition by then, where that is another; null otherwise. */
      readonly elsewhere: string | null;
    }
  /** A replica becomes the leader. `lacks`: the value that its log does not have. */
  | {
      readonly is: 'led';
      readonly machine: string;
      readonly partition: string;
      readonly epoch: number;
      readonly end: number;
      readonly lacks: number | null;
      /** Who led it before. */
      readonly over: string;
      readonly election: string;
    }
  /** A replica loses its copy of a record; `left` still have one. */
  | {
      readonly is: 'copy-lost';
      readonly machine: string;
      readonly how: 'cut' | 'restart' | 'deleted' | 'overwritten';
      /** Whether it cuts what others keep, just where it knows records to be committed. */
      readonly isOwnMark: boolean;
      readonly value: number | null;
      readonly partition: string;
      readonly end: number;
      readonly left: readonly string[];
    }
  /** A producer gives a record up; `isCertain`: it knows that the record does not count. */
  | {
      readonly is: 'given-up';
      readonly by: string;
      readonly value: number;
      readonly isCertain: boolean;
      readonly why: string | null;
    }
  /** A client's request gets no answer. */
  | {
      readonly is: 'unanswered';
      readonly machine: string;
      readonly api: string;
      readonly peer: string;
      readonly why: string;
    }
  /** A client's request is refused. `out`: replicas that are out of sync then. */
  | {
      readonly is: 'refused';
      readonly machine: string;
      readonly api: string;
      readonly peer: string;
      readonly why: string;
      readonly out: readonly string[];
    }
  | {
      readonly is: 'committed-past';
      readonly group: string;
      readonly member: string;
      readonly partition: string;
      readonly offset: number;
      readonly committed: number;
    }
  /** The process of a member ends while it has the record. `isPast`: that counts as done. */
  | {
      readonly is: 'died';
      readonly member: string;
      readonly partition: string;
      readonly offset: number;
      readonly isPast: boolean;
    }
  | {
      readonly is: 'shared-out';
      readonly group: string;
      readonly generation: number;
      readonly partition: string;
      readonly member: string | null;
      readonly before: string | null;
      /** Where it goes on; null where nothing is committed. */
      readonly from: number | null;
      /** Whether it decides what becomes of the record: its reader has died, or begins again. */
      readonly decides: boolean;
    }
  | {
      readonly is: 'quorum-led';
      readonly machine: string;
      readonly epoch: number;
      readonly over: string | null;
    }
  /** Somebody reads a value; `acknowledged`: another one, which was acknowledged there. */
  | {
      readonly is: 'read';
      readonly by: string;
      readonly what: string;
      readonly acknowledged: number | null;
      readonly partition: string;
      readonly offset: number;
    }
  /** What is wrong in the end, where nothing that happened shows it. */
  | { readonly is: 'case'; readonly said: string }
  /** A node shows of itself what proves the case; told by the name of its machine. */
  | { readonly is: 'seen'; readonly said: string }
  | { readonly is: 'evidence'; readonly evidence: Evidence };

export type Moment = At &
  Fact & {
    /** Machines that it concerns: a fault that hit one of them may be why it happened. */
    readonly machines: readonly string[];
    /** How much the story would miss it. */
    readonly weight: number;
  };

export interface Story {
  /** In order of time, seven at most. */
  readonly moments: readonly Moment[];
  /** The place among them from which on the promise could not be kept; null where none is known. */
  readonly turn: number | null;
  /** The machines concerned: nodes first. */
  readonly lanes: readonly Lane[];
}

export const noStory: Story = { moments: [], turn: null, lanes: [] };

export type BarSort = 'affected' | 'down' | 'paused' | 'leads' | 'has' | 'owns';

export interface Bar {
  readonly is: BarSort;
  /** The kind of the fault; empty for others. */
  readonly what: string;
  readonly fromUs: number;
  readonly toUs: number;
}

export interface Lane {
  readonly machine: string;
  readonly bars: readonly Bar[];
}
