/** Connects one process to a `CodeProbe`. It exists only when the program was given a probe. */
import { stripVTControlCharacters } from 'node:util';
import type { UserCall } from './attribution.ts';
import { type Cause, currentCause, currentSite, setCause, withCause } from './current-site.ts';
import { factsOf, textOf } from './error-facts.ts';
import { Frame, type FrameEvents } from './frame.ts';
import { Handlings } from './handlings.ts';
import type { CodeProbe, LiveHandle, ProbedConnection, SourceSite } from './probe.ts';
import { Tags } from './tags.ts';
import type { Work, WorkStep } from './work.ts';

type Method = (this: unknown, ...values: unknown[]) => unknown;

/** Not the type of `node:events`: published declarations must work without `@types/node`. */
interface Emitter extends Record<'on' | 'addListener' | 'prependListener', unknown> {
  rawListeners(event: string): object[];
}

interface Passage {
  readonly site: SourceSite;
  isReported: boolean;
  /** Those that have it as a step. */
  readonly works: Set<Work>;
}

const nothing = (): void => {};
const mostPrinted = 2_000;

export class ProcessProbe implements FrameEvents {
  /** What instrumented code knows as `__probe`. */
  readonly global = {
    frame: (): Frame => new Frame(this, this.#lastCall === currentSite() ? this.#lastCall : null),
    topFrame: (): Frame => {
      const frame = new Frame(this);
      this.#topFrames.push(frame);
      return frame;
    },
    current: (): [Cause | null, UserCall | null] => [currentCause(), this.active],
    restore: <T>([cause, active]: [Cause | null, UserCall | null], value: T): T => {
      setCause(cause);
      this.active = active;
      return value;
    },
  };
  readonly handlings: Handlings;
  readonly tags: Tags;
  active: UserCall | null = null;
  readonly #timers = new WeakMap<object, WorkStep>();
  /** Empty once the process has exited: code that catches the exit has no effect. */
  #probe: CodeProbe;
  readonly #handles = new Map<object, LiveHandle>();
  readonly #errors = new WeakMap<object, Passage>();
  /** Thrown values that are not objects have no identity beyond the current event. */
  readonly #thrownValues = new Map<unknown, Passage>();
  readonly #topFrames: Frame[] = [];
  #handlersOf: (signal: string) => SourceSite[] = () => [];
  #connections = 0;
  #lastCall: SourceSite | null = null;

  constructor(probe: CodeProbe) {
    this.#probe = probe;
    const handlings = new Handlings(probe.clock?.() ?? { now: () => 0, hasEnded: () => false });
    this.handlings = handlings;
    this.tags = new Tags(handlings);
    probe.started?.({ keptAliveBy: () => [...this.#handles.values()], handlings });
  }

  ended(): void {
    this.#probe = {};
    this.#handles.clear();
  }

  /** An event starts with no site, whatever ran before it. */
  event(task: () => void): void {
    this.#thrownValues.clear();
    this.#lastCall = this.active = null;
    withCause(null, task);
  }

  called(call: UserCall): void {
    this.active = call;
    this.#lastCall = call.site;
    this.#probe.called?.(call.site, call.work);
  }

  /** A request has arrived. Its handlers run under the returned cause. */
  requested(method: string, peer: string, objects: readonly object[]): Cause {
    const work = this.handlings.begin({ kind: 'request', method, peer });
    for (const one of objects) this.tags.set(one, work, 'queued');
    return { site: null, work };
  }

  printed(text: string): void {
    const { work, site = null, scope } = (currentCause() ?? {}) as Partial<UserCall>;
    if (work && !scope?.isBorrowed)
      this.handlings.add(work, 'log', site).text = stripVTControlCharacters(
        text.slice(0, mostPrinted),
      );
  }

  /** Only the timers of user code count: libraries set their own for each request. */
  timerSet(timer: object): void {
    const { active } = this;
    if (active?.kind === 'timer' && active.work !== null && active === currentCause())
      this.#timers.set(timer, this.handlings.add(active.work, 'timer', active.site));
  }

  timerEnded(timer: object): void {
    const step = this.#timers.get(timer);
    if (step !== undefined) this.handlings.close(step);
  }

  awaits(site: SourceSite): () => void {
    return this.#probe.awaits?.(site) ?? nothing;
  }

  note(error: unknown, site: SourceSite, works: readonly Work[]): void {
    const passages = this.#passagesFor(error);
    if (!passages.has(error as object))
      passages.set(error as object, { site, isReported: false, works: new Set() });
    const passage = passages.get(error as object)!;
    for (const work of works.filter((one) => !passage.works.has(one))) {
      passage.works.add(work);
      this.handlings.add(work, 'throw', passage.site).text = textOf(error);
    }
  }

  threw(error: unknown): void {
    const passage = this.#passagesFor(error).get(error as object);
    if (passage === undefined || passage.isReported) return;
    passage.isReported = true;
    this.#probe.threw?.(factsOf(error), passage.site);
  }

  /** The entry module failed. No `catch` clause sees a top-level await that rejects. */
  entryFailed(error: unknown): void {
    this.#topFrames.findLast(({ isWaiting }) => isWaiting)?.note(error);
  }

  #passagesFor(error: unknown): Pick<WeakMap<object, Passage>, 'has' | 'get'> & {
    set(error: object, passage: Passage): unknown;
  } {
    return Object(error) === error ? this.#errors : this.#thrownValues;
  }

  retained(owner: object, kind: LiveHandle['kind']): void {
    this.#handles.set(owner, { kind, site: currentSite() });
  }

  released(owner: object): void {
    this.#handles.delete(owner);
  }

  newConnection(remoteHost: string, remotePort: number, localPort: number): ProbedConnection {
    return { id: ++this.#connections, remoteHost, remotePort, localPort };
  }

  wrote(connection: ProbedConnection, bytes: Uint8Array): void {
    this.#probe.wrote?.(connection, bytes, currentSite(), currentCause()?.work ?? null);
  }

  signaled(signal: string): void {
    this.#probe.onSignal?.(signal, { handlers: this.#handlersOf(signal) });
  }

  /** Records where the listeners of `process` are registered. `once` goes through `on`. */
  watchListeners(process: Emitter): void {
    const sites = new Map<unknown, WeakMap<object, SourceSite>>();
    for (const name of ['on', 'addListener', 'prependListener'] as const) {
      const add = process[name] as Method;
      const value: Method = function (event, listener) {
        const result = add.call(this, event, listener);
        const site = currentSite();
        if (site !== null) {
          sites.set(event, (sites.get(event) ?? new WeakMap()).set(listener as object, site));
        }
        return result;
      };
      Object.defineProperty(process, name, { value, writable: true, configurable: true });
    }
    this.#handlersOf = (signal) =>
      process.rawListeners(signal).flatMap((listener) => sites.get(signal)?.get(listener) ?? []);
  }
}
