import { inspect } from 'node:util';
import { realConstructors, useConstructors } from '../../base/function-constructors.ts';
import type { Host } from '../../host/host.ts';
import { RefusedError } from '../loader/refused.ts';
import { bindCause } from '../probe/current-site.ts';
import { factsOf } from '../probe/error-facts.ts';
import type { CodeObservers, LiveHandle } from '../probe/probe.ts';
import { ProcessProbe } from '../probe/process-probe.ts';
import { isUserFile } from '../source/sites.ts';
import { callerFile, siteOfCaller, siteOfError } from '../source/stacks.ts';
import { PromiseAdditions } from './promise-additions.ts';
import { spinning } from './spinning.ts';

/**
 * One process of foreign code: the way into it, and its end. Whatever the world has to tell the
 * process passes `enter`, which runs the code, then what it gave to nextTick, as Node does;
 * promises run behind that, and what they give to nextTick when they are done. Exceptions and
 * rejections that nobody takes end the process, not the trial. A process with nothing to wait for
 * ends by itself.
 */
export type Output = 'stdout' | 'stderr';

/** What the process object does for its realm. */
export interface RealmEvents {
  /** Whether the foreign code listens. */
  has(event: string): boolean;
  emit(event: string, ...values: unknown[]): void;
  exitCode(): number | undefined;
}

export interface RealmOptions {
  readonly host: Host;
  readonly onOutput: (stream: Output, text: string) => void;
  readonly observers: CodeObservers;
}

/** Unwinds foreign code that has called process.exit; nothing that catches it has an effect. */
class Exited extends Error {
  override readonly name = 'ProcessExited';
}

type Task = () => void;

/** In one event: more than any work that comes to an end. */
const mostTurns = 1_000_000;
const mostLoopTurns = 500_000_000;
/** Printing takes far longer than an empty turn of a loop. */
const turnsPerOutput = 1_000;
const longestBusyMs = 600_000;
const noEvents: RealmEvents = { has: () => false, emit: () => {}, exitCode: () => undefined };

export class Realm {
  readonly host: Host;
  readonly probe: ProcessProbe | null;
  readonly counts: CodeObservers['counts'];
  readonly onTimers?: CodeObservers['onTimers'];
  readonly onListen: CodeObservers['onListen'];
  readonly onKeyDerived: CodeObservers['onKeyDerived'];
  events: RealmEvents = noEvents;
  /** Keeps what belongs together, such as AsyncLocalStorage, over the way of a callback. */
  bind: <T extends Task>(task: T) => T = (task) => task;
  readonly #onOutput: (stream: Output, text: string) => void;
  readonly #observers: CodeObservers;
  readonly #additions = new PromiseAdditions();
  #constructors: readonly FunctionConstructor[] = realConstructors;
  #ticks: Task[] = [];
  #isInside = false;
  #ticksAreDue = false;
  #endIsDue = false;
  #isLeaving = false;
  #hasEnded = false;
  /** Turns of loops since the event began. */
  #turns = 0;
  #loopTurns = 0;
  #clockReads = 0;
  #busyMs = 0;
  /** Events without a delay since the process was last idle, and when the latest is due. */
  #streak = 0;
  #streakEndUs = 0;
  #polledUs = 0;
  /** Rejections that wait for the ticks of their event, which may still handle them. */
  readonly #rejections = new Map<unknown, unknown>();
  #tickRounds = 0;
  /** Clears the async context before an event. */
  resetContext: () => void = () => {};
  /** Gives a function that restores the current async context. */
  captureContext: () => () => void = () => () => {};
  /** What may still bring the process to life: timers, sockets, servers, calls under way. */
  #handles = 0;
  /** A process that runs out of work during a top-level `await` exits with 13. */
  awaitsEntry = false;
  readonly #ignored = new Set<string>();
  readonly #standIns = new Set<string>();
  readonly #onRefused = ({ call, message }: RefusedError): void => {
    if (this.#hasEnded || this.#observers.onRefusal === undefined) return;
    const site = siteOfCaller();
    const isOwn = site !== null && isUserFile(callerFile() ?? '');
    this.#observers.onRefusal(site === null ? { call, message } : { call, message, site, isOwn });
  };

  constructor({ host, onOutput, observers }: RealmOptions) {
    this.host = host;
    this.#onOutput = onOutput;
    this.#observers = observers;
    this.counts = observers.counts;
    this.onTimers = observers.onTimers;
    this.onListen = observers.onListen;
    this.onKeyDerived = observers.onKeyDerived;
    this.probe = observers.probe === undefined ? null : new ProcessProbe(observers.probe);
    if (this.probe !== null) this.bind = bindCause;
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  /** Sets what `fn.constructor` is while the process runs. */
  setConstructors(constructors: readonly FunctionConstructor[]): void {
    this.#constructors = constructors;
    useConstructors(constructors);
  }

  /** Runs foreign code, in an event of its own. */
  enter(task: Task): void {
    this.#turns = 0;
    this.#loopTurns = 0;
    this.#clockReads = 0;
    this.#busyMs = 0;
    this.#resume(task);
  }

  /** `enter` for the events of a socket, which run in the async context that opened it. */
  entrance(): (task: Task) => void {
    const restore = this.captureContext();
    return (task) =>
      this.enter(() => {
        restore();
        task();
      });
  }

  #resume(task: Task): void {
    if (this.#hasEnded) return;
    this.#additions.install();
    useConstructors(this.#constructors);
    RefusedError.observer = this.#onRefused;
    this.resetContext();
    this.#isInside = true;
    if (this.probe === null) this.#run(task);
    else this.probe.event(this.#run.bind(this, task));
    this.#runTicks();
    this.#isInside = false;
    this.#endIfIdle();
  }

  /**
   * Asked in each turn of a loop that waits. One whose turns take no time keeps a real process busy
   * for ever, and nothing else of it runs: here that ends it, as whoever watches over it would.
   */
  spins(): boolean {
    return ++this.#turns >= mostTurns && this.#endSpinning();
  }

  /** Called in each turn of a loop of user code that has no counter and never awaits. */
  loops(): void {
    if (++this.#loopTurns >= mostLoopTurns && this.#endSpinning()) throw new Exited('busy loop');
  }

  /** The clock. Many reads in one event take time, so that a busy wait comes to an end. */
  readClock(): Host['clock'] {
    if (++this.#clockReads >= (this.#busyMs < 100 ? 1000 : 100)) {
      this.#clockReads = 0;
      this.#turns = 0;
      this.host.timers.block?.(1000);
      if (++this.#busyMs > longestBusyMs && this.#endSpinning()) throw new Exited('busy wait');
    }
    return this.host.clock;
  }

  /** Blocks the process in virtual time. */
  sleep(durationMs: number): void {
    this.host.timers.block?.(Math.round(durationMs * 1000));
    if (this.spins()) throw new Exited('busy wait');
  }

  /** The delay of an event that is due at once. It grows to 1 ms while the process polls. */
  pollingDelayUs(): number {
    const nowUs = this.host.clock.monotonicUs();
    // Drift rounds the time at which an event runs.
    this.#streak = nowUs > this.#streakEndUs + 2 ? 0 : this.#streak + 1;
    const delayUs = Math.min(1000, Math.floor(this.#streak / 1000));
    this.#streakEndUs = nowUs + delayUs;
    const passedUs = nowUs - this.#polledUs;
    this.#polledUs = nowUs;
    if (this.#streak > 0) this.#observers.onPolling?.(passedUs, 0);
    else this.#observers.onPolling?.(0, passedUs);
    return delayUs;
  }

  /** The runtime found no handler. It counts once the event's ticks and promises have all run. */
  rejected(reason: unknown, promise: unknown): void {
    this.#rejections.set(promise, reason);
    if (this.#ticksAreDue && promise instanceof Promise) {
      // Deno reports a late handler too late. `then` and `await` both read `constructor`.
      const kind = promise.constructor;
      const get = (): unknown => {
        this.rejectionHandled(promise);
        return kind;
      };
      Reflect.defineProperty(promise, 'constructor', { get, configurable: true });
    }
    let rounds = this.#tickRounds;
    const check = (): void => {
      if (this.#ticksAreDue || rounds !== this.#tickRounds) {
        rounds = this.#tickRounds;
        this.host.timers.soon(check);
      } else if (this.#rejections.delete(promise)) this.uncaught(reason, 'unhandledRejection');
    };
    check();
  }

  rejectionHandled(promise: unknown): void {
    this.#rejections.delete(promise);
  }

  #endSpinning(): true {
    if (!this.#hasEnded) {
      this.#observers.onBusyLoop?.(siteOfCaller());
      this.output('stderr', 'a loop turns and turns, and nothing that it waits for takes time\n');
      this.end(137, spinning);
    }
    return true;
  }

  nextTick(task: Task): void {
    if (this.#hasEnded) return;
    this.#ticks.push(this.bind(task));
    if (this.#isInside || this.#ticksAreDue) return;
    this.#ticksAreDue = true;
    this.host.timers.soon(() => {
      this.#ticksAreDue = false;
      this.#tickRounds++;
      if (!this.spins()) this.#resume(() => {});
    });
  }

  /**
   * Calls back in a later event, as the end of a system call does; until then the process lives.
   */
  later(task: Task, delayUs = 0): void {
    const release = this.beginOperation();
    const bound = this.bind(task);
    this.host.timers.after(delayUs || this.pollingDelayUs(), () => {
      release();
      this.enter(bound);
    });
  }

  /** The same as a promise. */
  async passed(delayUs = 0): Promise<void> {
    await new Promise<void>((resolve) => this.later(resolve, delayUs));
  }

  /** Keeps the process alive until the returned function is called. */
  beginOperation(): () => void {
    const release = (): void => this.release(release);
    this.retain(release, 'operation');
    return release;
  }

  retain(owner: object, kind: LiveHandle['kind']): void {
    this.#handles++;
    if (!this.#hasEnded) this.probe?.retained(owner, kind);
  }

  release(owner: object): void {
    this.probe?.released(owner);
    this.#handles--;
    if (this.#handles === 0 && !this.#isInside) this.#endIfIdle();
  }

  output(stream: Output, text: string): void {
    if (this.#hasEnded) return;
    this.#loopTurns += turnsPerOutput;
    this.probe?.printed(text);
    this.#onOutput(stream, text);
    this.host.log(stream === 'stdout' ? 'info' : 'warn', text.replace(/\n$/, ''));
  }

  /** Names, once, a feature that has no effect here and that a program can run without. */
  warnIgnored(feature: string, advice: string): void {
    if (this.#ignored.has(feature)) return;
    this.#ignored.add(feature);
    this.output('stderr', `[ORDEAL_IGNORED] ${feature} has no effect in a trial: ${advice}\n`);
  }

  /** Reports, once, that something else runs in place of a part of the program. */
  standIn(name: string, message: string): void {
    if (!this.#standIns.has(name)) this.#observers.onStandIn?.(name, message);
    this.#standIns.add(name);
  }

  /** process.exit: nothing of the process runs any more. */
  exit(code: number, reason = `exit ${code}`): never {
    if (!this.#isLeaving) this.#observers.onExitCall?.(code, siteOfCaller());
    this.end(code, reason);
    throw new Exited('process.exit');
  }

  end(code: number, reason: string): void {
    if (this.#hasEnded) return;
    if (!this.#isLeaving) {
      this.#isLeaving = true;
      this.#run(() => this.events.emit('exit', this.events.exitCode() ?? code));
    }
    const final = this.events.exitCode() ?? code;
    this.#hasEnded = true;
    this.probe?.ended();
    this.#ticks = [];
    this.host.exit(final, reason);
  }

  /** An exception or rejection that no foreign code took. */
  uncaught(error: unknown, origin: 'uncaughtException' | 'unhandledRejection'): void {
    if (this.#hasEnded || error instanceof Exited) return;
    // An escape is a fault of ours or a limit of what can be simulated: the trial must say so.
    if (error instanceof Error && error.name === 'EscapeError') throw error;
    if (origin === 'unhandledRejection' && this.events.has(origin)) {
      const rejected = Promise.reject(error);
      rejected.catch(() => {});
      this.enter(() => this.events.emit(origin, error, rejected));
    } else if (this.events.has('uncaughtException')) {
      this.#handOver(() => this.events.emit('uncaughtException', error, origin));
    } else {
      this.#crash(error, 1, origin);
    }
  }

  #crash(error: unknown, code: number, origin: string): void {
    this.output('stderr', `${textOf(error)}\n`);
    // An error at the top level of a module has left no function.
    this.probe?.threw(error);
    this.#observers.onCrash?.({ ...factsOf(error), site: siteOfError(error) });
    this.end(code, `${origin}: ${nameOf(error)}`);
  }

  /** A listener of uncaughtException that throws ends the process. */
  #handOver(task: Task): void {
    try {
      task();
    } catch (error) {
      if (error instanceof Exited) return;
      this.#crash(error, 7, 'uncaughtException');
    }
    if (!this.#isInside) this.enter(() => {});
  }

  #run(task: Task): void {
    try {
      task();
    } catch (error) {
      this.uncaught(error, 'uncaughtException');
    }
  }

  #runTicks(): void {
    if (this.#ticks.length === 0) return;
    for (let next = 0; next < this.#ticks.length; next++) {
      if (!this.spins()) this.#run(this.#ticks[next] as Task);
    }
    this.#ticks = [];
  }

  /** Looks, when the promises of the event are done, whether there is anything left to wait for. */
  #endIfIdle(): void {
    if (this.#handles > 0 || this.#endIsDue || this.#hasEnded) return;
    this.#endIsDue = true;
    this.host.timers.soon(() => {
      this.#endIsDue = false;
      if (this.#handles > 0 || this.#hasEnded) return;
      if (this.#ticks.length + this.#rejections.size > 0) this.#endIfIdle();
      else this.#endIdle();
    });
  }

  /** Who listens for beforeExit may find something to wait for. */
  #endIdle(): void {
    this.#endIsDue = true;
    this.enter(() => this.events.emit('beforeExit', this.events.exitCode() ?? 0));
    this.host.timers.soon(() => {
      this.#endIsDue = false;
      if (this.#handles > 0) return;
      if (this.#ticks.length > 0) this.#endIfIdle();
      else if (this.awaitsEntry) this.end(13, 'a top-level await never settled');
      else this.end(0, 'nothing left to do');
    });
  }
}

/** As Node prints it, with causes and all. */
function textOf(error: unknown): string {
  return error instanceof Error ? inspect(error) : `Uncaught ${inspect(error)}`;
}

/** Without the message, which differs between engines: the reason is part of the digest. */
function nameOf(error: unknown): string {
  if (!(error instanceof Error)) return typeof error;
  const { code } = error as { code?: unknown };
  return typeof code === 'string' ? `${error.name} ${code}` : error.name;
}
