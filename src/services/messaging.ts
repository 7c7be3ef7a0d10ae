/** What the checks and stories of services ask the system that carries their messages. */

import type { Micros } from '../base/ids.ts';
import type { EventOrigin } from './effects/effects.ts';
import type { FailedWrite, Item, Matching } from './flow/end.ts';
import type { FlowRecord } from './flow/flow.ts';
import type { ServiceProcess } from './machines/processes.ts';
import type { StoryStep } from './story/steps.ts';
import type { Story } from './story/story.ts';

export interface Messaging {
  isServer(machine: string): boolean;
  /** Processes that have one of these ids in common depend on each other. */
  sharedIds(of: ServiceProcess): string[];
  /** A likely mistake of the scenario that keeps the service from working. */
  hint(service: string): string | undefined;
  /** How a fault has spoiled the record or its source, and what it contained before. */
  spoiled(record: FlowRecord, atUs: Micros): { content: string; original: object } | undefined;
  /** Adds the oldest input that a process has not finished. Returns the time of its delivery. */
  tellUnfinished(story: Story, of: ServiceProcess): Micros | undefined;
  /** Adds that the process of `event` lost its input to another one, if it did until `toUs`. */
  tellEviction(story: Story, event: EventOrigin, toUs: Micros): StoryStep | undefined;
  /** The messages that passed an id on between the ends of a flow, in order of time. */
  relays(given: Matching, input: Item, id: string): Item[];
  /** Adds the last message of a lost input. Undefined if it never was one. */
  lastHop(given: Matching, story: Story, input: Item, id: string): Hop | undefined;
}

export interface Hop {
  /** The service that should have handled the message. */
  readonly service: string;
  /** Adds what it did, and returns the cause. `send` is the step of `failed`. */
  explain(missing: StoryStep, failed?: FailedWrite, send?: StoryStep): string;
}
