import { Digest } from '../base/digest.ts';
import { TimeHeap } from '../base/heap.ts';
import type { Micros } from '../base/ids.ts';
import { countRisksIn, type RiskCounter } from '../base/mark.ts';
import type { RandomStream } from '../host/random.ts';
import type { Timer } from '../host/timers.ts';
import { wallEpochMs } from './clock.ts';
import { type Pumped, pump } from './pump.ts';
import { type DigestRecording, eventKindNames, type TraceFact, type TraceSink } from './trace.ts';

/**
 * The event loop of the simulation. It orders events by virtual time, a random tie-break and their
 * sequence number, and runs one at a time: the event, then its microtasks, then `onEvent`. Virtual
 * time does not advance during an event. An uncaught exception of an event stops the run.
 *
 * The kernel knows no machines. An event has a kind, the number of its owner and two values. The
 * kernel adds its time, kind, owner and sequence number to the digest, and its kind adds its data.
 */
export interface EventKind {
  /** Part of the digest; unique, in 0..15. */
  readonly id: number;
  readonly run: (event: KernelEvent) => void;
  /** For the trace only. */
  readonly describe: (event: KernelEvent) => EventDescription;
}

export interface EventDescription {
  readonly machine: string;
  readonly what: string;
}

/** A simulated process. */
export interface EventOwner {
  readonly ended: boolean;
  readonly machine: string;
  /** Receives unhandled rejections and exceptions. If null, they fail the run. */
  readonly onRejection: ((reason: unknown, wasThrown?: boolean, promise?: unknown) => void) | null;
  readonly onRejectionHandled?: (promise: unknown) => void;
}

/**
 * A scheduled event, and the handle to cancel it. `kind` is null once it is cancelled or was run.
 */
export class KernelEvent implements Timer {
  kind: EventKind | null;
  subject: unknown;
  payload: unknown;
  readonly owner: number;
  /** Free for its kind to use. A timer stores its deadline on the machine's clock. */
  due = 0;
  /** The number of events that were scheduled before it, as an int32. */
  sequence = 0;
  /** Whether it is in the kernel's heap. */
  queued = true;
  readonly #kernel: Kernel;

  constructor(kernel: Kernel, kind: EventKind, owner: number, subject: unknown, payload: unknown) {
    this.#kernel = kernel;
    this.kind = kind;
    this.owner = owner;
    this.subject = subject;
    this.payload = payload;
  }

  cancel(): void {
    if (this.kind === null) return;
    this.kind = null;
    this.subject = null;
    this.payload = null;
    if (this.queued) this.#kernel.onCancelled();
  }
}

const nearUs = 2_000;
const compactAbove = 512;
/** Tie-break and sequence share one number of 53 bits: 20 above, 33 below. */
const tieBound = 0x10_0000;
const tieUnit = 0x2_0000_0000;
const noCondition = (): boolean => true;

export class Kernel implements Pumped {
  now: Micros = 0;
  /** The wall time of virtual time 0 on the virtual clock. */
  startMs: number = wallEpochMs;
  /** The wall time of virtual time 0 in a run with the real date. */
  epochMs: number | null = null;
  /** Events run so far. */
  events = 0;
  failure: Error | null = null;
  /** The machine whose process threw, if any. */
  failedOn: string | null = null;
  /** Runs after each event and its microtasks. */
  onEvent: (() => void) | null = null;
  trace: TraceSink | null = null;
  recording: DigestRecording | null = null;
  /**
   * The process whose code is running, if any. Exceptions of an ended process are ignored.
   */
  current: EventOwner | null = null;
  readonly digest = new Digest();
  /** Most events are due soon. A separate heap keeps them apart from the many pending timeouts. */
  readonly #near = new TimeHeap<KernelEvent>();
  readonly #far = new TimeHeap<KernelEvent>();
  readonly #ties: RandomStream | null;
  #sequence = 0;
  #tentatives = 0;
  #cancelled = 0;
  #limit: Micros = 0;
  /** A limit before this time is only a pause, which must not change the run. */
  goesOnUntilUs: Micros = 0;
  #condition: () => boolean = noCondition;
  #unfinished = false;
  /** The callbacks that run after this event's microtasks, such as those of `nextTick`. */
  #soon: { readonly owner: EventOwner; readonly callback: () => void }[] = [];
  #hasSoon = false;
  #running = false;
  /** Counts the properties that events exercise. */
  risks: RiskCounter | null = null;

  /**
   * `ties` orders simultaneous events at random. If null, they run in the order of scheduling.
   */
  constructor(ties: RandomStream | null) {
    this.#ties = ties;
  }

  get pending(): number {
    return this.#near.size + this.#far.size - this.#cancelled;
  }

  /** The wall time of virtual time 0, in either kind of run. */
  get wallStartMs(): number {
    return this.epochMs ?? this.startMs;
  }

  get isRealTime(): boolean {
    return this.epochMs !== null;
  }

  /** No event is due before this. */
  get nextUs(): Micros {
    return Math.min(this.#near.minTime, this.#far.minTime);
  }

  /** Schedules an event at `time`, which must be an integer and not be in the past. */
  at(
    time: Micros,
    kind: EventKind,
    owner: number,
    subject: unknown,
    payload: unknown,
  ): KernelEvent {
    const event = new KernelEvent(this, kind, owner, subject, payload);
    this.#push(time, event);
    return event;
  }

  /** Like `at`, but uses no sequence number or tie-break. If cancelled, it changes no digest. */
  tentative(time: Micros, kind: EventKind, owner: number, subject: unknown): KernelEvent {
    const event = new KernelEvent(this, kind, owner, subject, null);
    this.#far.push(time, -++this.#tentatives, event);
    return event;
  }

  /** Visits the scheduled events in no particular order, including cancelled ones. */
  forEachQueued(visit: (event: KernelEvent) => void): void {
    this.#near.forEach(visit);
    this.#far.forEach(visit);
  }

  /** Reuses an event that has left the heap. */
  again(time: Micros, event: KernelEvent, kind: EventKind): void {
    event.kind = kind;
    event.queued = true;
    this.#push(time, event);
  }

  /** Before this time, no other event runs, and the current `run` does not reach its limit. */
  get quietUntilUs(): Micros {
    return Math.min(Math.max(this.#limit, this.goesOnUntilUs), this.nextUs);
  }

  /** Runs all events up to and including `limit`, while `condition` holds after each. */
  async run(limit: Micros, condition: () => boolean = noCondition): Promise<void> {
    if (this.#running) throw new Error('this world is running already');
    this.#running = true;
    this.#limit = limit;
    this.#condition = condition;
    if (this.failure === null) await pump(this);
    countRisksIn(this.risks);
    this.#running = false;
  }

  /** Finishes the previous event and runs the next. `pump` calls it once for each macrotask. */
  step(): boolean {
    countRisksIn(this.risks);
    if (this.#hasSoon) {
      this.#runSoon();
      return true;
    }
    if (this.#unfinished && !this.#finish()) return false;
    for (;;) {
      const heap = this.#near.precedes(this.#far) ? this.#near : this.#far;
      const time = heap.minTime;
      if (time > this.#limit || heap.size === 0) {
        if (this.now < this.#limit && this.#limit !== Infinity) this.now = this.#limit;
        return false;
      }
      const event = heap.pop();
      event.queued = false;
      const kind = event.kind;
      if (kind === null) {
        this.#cancelled--;
        continue;
      }
      this.now = time;
      this.#runEvent(event, kind);
      return true;
    }
  }

  /** Runs within this event, after its microtasks, unless the owner has ended. */
  soon(owner: EventOwner, callback: () => void): void {
    this.#hasSoon = true;
    this.#soon.push({ owner, callback });
  }

  /** Whether the running process must receive its rejections before the next event. */
  get awaitsRejections(): boolean {
    const current = this.current;
    return current !== null && current.onRejection !== null && !current.ended;
  }

  onRejectionHandled(promise: unknown): void {
    this.current?.onRejectionHandled?.(promise);
  }

  onRejection(reason: unknown, wasThrown = false, promise?: unknown): void {
    const { current } = this;
    if (current?.ended === true) return;
    if (current === null || current.onRejection === null) this.fail(reason);
    else this.#guarded(() => current.onRejection?.(reason, wasThrown, promise));
  }

  /** Stops the run. Only the first failure is kept, with the process that was running. */
  fail(reason: unknown, failed: EventOwner | null = this.current): void {
    if (this.failure !== null) return;
    this.failure = reason instanceof Error ? reason : new Error(`thrown: ${String(reason)}`);
    this.failedOn = failed?.machine ?? null;
  }

  /** Adds an entry to the trace. Callers check first that there is one, to save the allocation. */
  tell(machine: string, fact: TraceFact): void {
    this.trace?.write({ event: this.events, time: this.now, machine, fact });
  }

  /** Called when a queued event is cancelled. Compacts the heaps if most events are. */
  onCancelled(): void {
    this.#cancelled++;
    if (this.#cancelled < compactAbove || this.#cancelled < this.pending) return;
    for (const heap of [this.#near, this.#far]) heap.filter((event) => event.kind !== null);
    this.#cancelled = 0;
  }

  #push(time: Micros, event: KernelEvent): void {
    event.sequence = this.#sequence | 0;
    const order = this.#sequence++ + (this.#ties === null ? 0 : this.#ties.int(tieBound) * tieUnit);
    const heap = time - this.now <= nearUs ? this.#near : this.#far;
    heap.push(time < this.now ? this.now : time, order, event);
  }

  #runEvent(event: KernelEvent, kind: EventKind): void {
    this.events++;
    this.#unfinished = true;
    this.current = null;
    const digest = this.digest;
    digest.foldNumber(this.now);
    digest.fold((event.owner << 4) | kind.id);
    digest.fold(event.sequence);
    try {
      if (this.trace !== null) this.#describe(event, kind, this.trace);
      kind.run(event);
    } catch (error) {
      this.onRejection(error);
    }
  }

  #runSoon(): void {
    const due = this.#soon;
    this.#soon = [];
    this.#hasSoon = false;
    for (const { owner, callback } of due) {
      this.current = owner;
      if (!owner.ended) this.#guarded(callback);
    }
  }

  #guarded(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      this.fail(error);
    }
  }

  #describe(event: KernelEvent, kind: EventKind, trace: TraceSink): void {
    const { machine, what } = kind.describe(event);
    const name = eventKindNames[kind.id]!;
    const fact = { is: 'event', kind: name, what } as const;
    trace.write({ event: this.events, time: this.now, machine, fact });
  }

  /** After an event and its microtasks. Returns false if the run stops here. */
  #finish(): boolean {
    this.#unfinished = false;
    if (this.failure === null) {
      this.recording?.add(this.digest);
      try {
        this.onEvent?.();
        if (this.failure === null) return this.#condition === noCondition || this.#condition();
      } catch (error) {
        this.fail(error, null);
      }
    }
    return false;
  }
}
