/** An end of a flow in a trial: a place where its inputs or outputs are found. */

import type { Micros } from '../../base/ids.ts';
import type { DeclaredEnd, Ends } from '../declared/ends.ts';
import type { FlowRecord } from '../declared/flow.ts';
import type { EventOrigin } from '../observed/effects.ts';
import type { Entry } from '../observed/entry.ts';
import type { StoryStep } from '../story/steps.ts';
import type { Story } from '../story/story.ts';

/** An `Entry` with its defaults filled in, and with the ids that the flow's `id` returns for it. */
export interface Item extends Entry {
  readonly ids: readonly string[];
  readonly record: FlowRecord;
  readonly sequence: string;
  readonly end: End;
  /** Set for a record that `bad-record` has spoiled, and for a copy of it. */
  readonly spoiled?: string;
}

/** An event that can add itself to a story as a step. */
export interface Tellable {
  readonly origin: EventOrigin;
  tell(story: Story): StoryStep | undefined;
}

export interface FailedWrite extends Tellable {
  /** `lost`: the write was stored, and later destroyed. */
  readonly fate: 'open' | 'aborted' | 'lost' | 'not-stored';
  /** Its writer expected an acknowledgement, and got none. */
  readonly hasFailed?: boolean;
  /** The write went to a file or a dependency, and `tell` names the fault that destroyed it. */
  readonly isInStore?: boolean;
  readonly untilUs: Micros;
}

/** Only `entries` is required. The other members add to stories. */
export interface EndSource {
  /** What is committed so far, in order. An entry must be the same object in every call. */
  entries(itemOf: (entry: Entry) => Item): readonly Entry[];
  /** When the topic of this end first got more partitions; Infinity if it never did. */
  grownUs?(): Micros;
  /** Why the end cannot be read now. */
  readonly problem?: string | null;
  /** Why the end may lack entries. A missing entry is then no violation. */
  readonly unread?: string | undefined;
  /** The time at which an output first had its present content. Undefined if that is unknown. */
  unchangedSinceUs?(output: Item): Micros | undefined;
  /** Adds the steps that wrote an item, and returns the last. */
  tell?(story: Story, item: Item, id: string): StoryStep | undefined;
  /** The table into which the load inserted an input. Undefined if the load did not write it. */
  insertedAt?(item: Item): { readonly server: string; readonly table: string } | undefined;
  /** The last delivery of an input to the service before `event`. */
  deliveryBefore?(item: Item, service: string, event: EventOrigin): Tellable | undefined;
  /** The writes of an id that are not committed. */
  failedWrites?(id: string): FailedWrite[];
  isUnacknowledged?(item: Item): boolean;
  /** Adds the fault, if any, that lost the response to an input's write. Returns whether it did. */
  tellLostResponse?(story: Story, item: Item): boolean;
  /** If an output with this id was stored and later removed, adds those steps to the story. */
  tellRemoval?(story: Story, id: string): { item: Item; cause: string } | undefined;
  /** Set if the writer of an input must also write its output. A loss then gets this cause. */
  readonly causeOfLoss?: string;
}

export interface End extends DeclaredEnd {
  readonly source: EndSource;
}

export type ById = ReadonlyMap<string, readonly Item[]>;

/** The inputs of a flow, and their outputs at one destination. */
export interface Matching {
  readonly ends: Ends<End>;
  readonly destination: readonly End[];
  readonly inputs: ById;
  readonly outputs: ById;
}

/** Memoizes `make` by the identity of its argument. */
export function oncePer<Key extends object, T>(make: (key: Key) => T): (key: Key) => T {
  const made = new WeakMap<Key, T>();
  return (key) => made.get(key) ?? made.set(key, make(key)).get(key)!;
}

export const keyOfFields = ({ key }: { readonly key?: unknown }): string | null =>
  key === undefined || key === null ? null : String(key);
