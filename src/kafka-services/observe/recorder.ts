/** What the observers share: who sent a request, and where events are recorded. */

import type { Micros, NodeId, Uuid } from '../../base/ids.ts';
import { zeroUuid } from '../../base/ids.ts';
import { errorName } from '../../kafka/protocol/errors.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { ServiceProcesses } from '../../services/observed/processes.ts';
import type { World } from '../../sim/world.ts';
import type { TrialHistory } from '../history.ts';
import type { CommitEvent, ObservedEvent, ProduceEvent } from './observed.ts';
import { eventAsJson } from './observed.ts';
import type { KafkaProcess } from './process-state.ts';

/** A request of a client, at the broker that handles it. */
export interface ClientRequest<Body> {
  readonly origin: EventOrigin;
  /** Undefined if the client is part of the built-in workload or the load. */
  readonly service: KafkaProcess | undefined;
  readonly broker: NodeId;
  /** Names the connection. */
  readonly peer: string;
  readonly body: Body;
  /** True if the response goes nowhere. */
  readonly isClosed: boolean;
}

/** By API name. Each handler declares the types of its own API. */
export interface RequestHandlers {
  readonly onRequest?: Readonly<Record<string, (request: ClientRequest<never>) => void>>;
  readonly onResponse?: Readonly<
    Record<string, (request: ClientRequest<never>, response: never) => void>
  >;
}

/** Versions of an API name a topic by one or the other. */
export interface TopicReference {
  readonly name?: string | undefined;
  readonly topicId?: Uuid | undefined;
}

export class Recorder {
  readonly processes: ServiceProcesses<KafkaProcess>;
  /** Appends the records of a batch to the table of effects. */
  onProduce?: (write: ProduceEvent) => void;
  readonly #world: World;
  readonly #history: TrialHistory;
  readonly #topicNames = new Map<Uuid, string>();
  /** Whether a machine's events also go to the trace; the built-in workload has its own. */
  readonly #isTraced: (machine: string) => boolean;

  constructor(
    world: World,
    history: TrialHistory,
    processes: ServiceProcesses<KafkaProcess>,
    isTraced: (machine: string) => boolean,
  ) {
    this.#world = world;
    this.#history = history;
    this.processes = processes;
    this.#isTraced = isTraced;
  }

  get now(): Micros {
    return this.#world.now;
  }

  add(event: ObservedEvent): void {
    this.#history.observed.events.push(event);
    if (event.is === 'produce') this.onProduce?.(event);
    if (event.is === 'admin')
      this.#history.operations.requestedByService(event.machine, event.change, event.atUs);
    // A request that gets a response is traced with its outcome.
    const isComplete = event.is === 'produce' ? event.acks === 0 : event.is !== 'commit';
    if (isComplete) this.#trace(event);
  }

  complete(event: ProduceEvent | CommitEvent, errorCode: number, isClosed: boolean): void {
    event.respondedUs = this.now;
    event.error = errorCode === 0 ? null : errorName(errorCode);
    if (errorCode !== 0) event.outcome = 'rejected';
    else if (!isClosed) event.outcome = 'acknowledged';
    this.#trace(event);
  }

  nameTopic(topicId: Uuid, name: string): void {
    this.#topicNames.set(topicId, name);
  }

  topicOf({ name, topicId = zeroUuid }: TopicReference): string {
    return topicId === zeroUuid ? (name ?? '') : (this.#topicNames.get(topicId) ?? topicId);
  }

  /** `orders-0`, or `orders-0#2` for the second topic of that name. */
  partitionOf(topic: TopicReference, index: number): string {
    const { topicId = zeroUuid } = topic;
    const id = this.#topicNames.has(topicId) ? topicId : zeroUuid;
    return this.#history.nameOf(this.topicOf(topic), index, id);
  }

  #trace(event: ObservedEvent): void {
    if (!this.#isTraced(event.machine)) return;
    this.#world.tell(event.machine, () => {
      const { machine: _, site: __, ...observed } = eventAsJson(event);
      return { is: 'observed', observed };
    });
  }
}
