/**
 * One invocation of an instrumented function (instrument.ts). A call makes its site the current
 * one. The frame puts the previous site back before control returns to its caller, so a library
 * that calls a user's handler continues under its own site.
 */

import { types } from 'node:util';
import { getOrCreate } from '../../base/collections.ts';
import { Attribution, type CallKind, type Ledger, type UserCall } from './attribution.ts';
import { withCaller } from './call-chain.ts';
import { type Cause, currentCause, setCause, withCause } from './current-site.ts';
import { textOf } from './error-facts.ts';
import type { SourceSite } from './probe.ts';
import type { Scope } from './scope.ts';
import type { Tag } from './tags.ts';
import { hasEntry } from './values.ts';
import type { Work, WorkStep } from './work.ts';

/** What frames report to. */
export interface FrameEvents extends Ledger {
  /** The call of user code that has not returned yet. */
  active: UserCall | null;
  called(call: UserCall): void;
  awaits(site: SourceSite): () => void;
  /** An error passes a line of user code. */
  note(error: unknown, site: SourceSite, works: readonly Work[]): void;
  /** An error leaves a function. */
  threw(error: unknown): void;
}

const sites: SourceSite[] = [];
const numbers = new Map<SourceSite, number>();
/** The call that returned an object, such as a query that another function awaits. */
const builtAt = new WeakMap<object, SourceSite>();
const noArguments: readonly never[] = [];

/** The number by which instrumented code names a site. */
export function numberOf(site: SourceSite): number {
  let number = numbers.get(site);
  if (number === undefined) {
    number = sites.push(site) - 1;
    numbers.set(site, number);
  }
  return number;
}

export class Frame extends Attribution {
  /** The number of the statement, call or await that is running. */
  at = -1;
  readonly #parent: SourceSite | null;
  readonly #events: FrameEvents;
  /** The cause to put back; undefined while this frame has not changed it. */
  #outer: Cause | null | undefined;
  #outerCall: UserCall | null = null;
  #resume: (() => void) | null = null;
  /** The last call of the running statement. */
  #call: UserCall | null = null;
  readonly #targets: unknown[] = [];
  #waits: WorkStep[] = [];
  /** A synchronous function that user code has called. A handling does not end in one. */
  #isHelper = false;
  #error: { readonly value: unknown; readonly works: readonly Work[] } | null = null;

  /** `parent` is null unless user code called the function. */
  constructor(events: FrameEvents, parent: SourceSite | null = null) {
    super(events);
    this.#parent = parent;
    this.#events = events;
  }

  /** `role` is `catch` for the argument of `.catch()`. */
  enter(number: number, role: string, values: ArrayLike<unknown>, lexical?: Scope): this {
    const [cause, { active }] = [currentCause(), this.#events];
    const isDirect = active !== null && active === cause;
    const goesOn = role === 'async' || active?.kind === 'tail';
    if (isDirect) this.#isHelper = !this.enterFrom(active, values) && !goesOn;
    else this.enterLater(cause, values, lexical);
    this.enterPoll(number, values);
    if (!this.#isHelper) this.#entered(number);
    const isError = !isDirect && types.isNativeError(values[0]);
    if (isError || role === 'catch')
      this.#step('catch', number, { text: isError ? textOf(values[0]) : undefined });
    return this;
  }

  /** `isAwaited`: the loop is a `for await`, whose element may be new input. */
  turn(number: number, element?: unknown, isAwaited = false): Scope {
    const scope = this.beginTurn(number, element);
    if (isAwaited) this.received(element, sites[number]!);
    this.#entered(number);
    return scope;
  }

  line(number: number): void {
    this.at = number;
    this.passed = this.#call = null;
    if (this.#isHelper || this.scope.isBorrowed) return;
    const { work } = this.scope;
    if (work !== null) this.handlings.ran(work, sites[number]!);
  }

  /** The function or the turn ends early. `number` is the site of the condition. */
  branch(number: number): void {
    this.#step('branch', number, { isInHelper: this.#isHelper });
  }

  /** Spread as the last argument of a call. */
  call(number: number, kind?: CallKind): readonly never[] {
    const site = withCaller(sites[number]!, this.#parent);
    this.at = number;
    // An interval outlives the input that has started it.
    const work = kind === 'repeat' ? null : this.workOfCall();
    if (work && this.passed && !this.scope.isBorrowed) this.handlings.ran(work, site, 'lastGiven');
    if (kind === 'consumer' || kind === 'producer')
      getOrCreate(this.handlings.clients[kind], site, () => this.handlings.now);
    this.#call = {
      site,
      work,
      scope: this.scope,
      kind: kind === 'tail' && this.#isHelper ? undefined : kind,
    };
    if (this.#outer === undefined)
      [this.#outer, this.#outerCall] = [currentCause(), this.#events.active];
    setCause(this.#call);
    this.#events.called(this.#call);
    return noArguments;
  }

  /** The last argument of `push`, `set` and the like. */
  keep<T>(number: number, how: Tag['how'], isSpread: boolean, value: T): T {
    const values = isSpread && Array.isArray(value) ? value : [value];
    this.store(withCaller(sites[number]!, this.#parent), how, values);
    return value;
  }

  /** The object whose `key` follows. */
  on<T>(target: T): T {
    this.#targets.push(target);
    return target;
  }

  key<T>(number: number, use: 'read' | 'write' | 'both', key: T): T {
    const target = this.#targets.pop() as object;
    const [isThere, site] = [hasEntry(target, key), sites[number]!];
    if (isThere && use !== 'write')
      this.handlings.accessed(target, key, false, this.scope.work, site);
    if (isThere !== null && use !== 'read')
      this.handlings.accessed(target, key, true, this.scope.work, site);
    return key;
  }

  /** An unused result of `shift` and the like, or the receiver of `clear`. */
  removed<T>(value: T): T {
    if (sites[this.at]) this.discard(sites[this.at]!, value);
    return value;
  }

  /** `value` is assigned in place of a collection, or as its length. */
  replaces<T>(read: () => unknown, value: T): T {
    try {
      if (sites[this.at]) this.discard(sites[this.at]!, read(), value);
    } catch {
      // The assignment creates the variable, or fails by itself.
    }
    return value;
  }

  /** The result of a call that is returned, or that `isDropped`. */
  result<T>(isDropped: boolean, value: T): T {
    const { site = null, work } = this.#call ?? {};
    if (!types.isPromise(value)) {
      if (!isDropped && site && typeof value === 'object' && value && !builtAt.has(value))
        builtAt.set(value, site);
    } else if (work) {
      const step = this.handlings.add(work, 'promise', site);
      Object.assign(step, { call: site, promise: value, isDropped });
    }
    return value;
  }

  leave<T>(value?: T): T | undefined {
    if (this.#outer !== undefined) {
      setCause(this.#outer);
      this.#events.active = this.#outerCall;
    }
    this.#outer = undefined;
    return value;
  }

  /** Returns what to await in place of `value`. It settles in the same microtask turn. */
  wait(number: number, isLast: boolean, value: unknown): unknown {
    const cause = { site: sites[number]!, work: this.#call?.work ?? this.scope.work };
    if (cause.work !== null && !this.scope.isBorrowed) this.#awaits(cause, isLast);
    this.next(number);
    const isNative = value instanceof Promise && value.constructor === Promise;
    const then = isNative ? null : (value as { then?: unknown } | null | undefined)?.then;
    if (typeof then !== 'function') return value;
    // Query builders start their work in `then`, which therefore runs under their own site.
    const built = { ...cause, site: builtAt.get(value as object) ?? cause.site };
    const start = (...to: unknown[]) => withCause(built, () => then.apply(value, to));
    // biome-ignore lint/suspicious/noThenProperty: it stands in for the user's thenable.
    return { then: start };
  }

  /** An `await`, or a `for await` loop, is about to suspend the function. */
  next<T>(number: number, iterable?: T): T | undefined {
    const site = sites[number];
    this.at = number;
    this.#resume = site === undefined ? null : this.#events.awaits(site);
    return this.leave(iterable);
  }

  /** The end of a block with `await using` is about to suspend the function. */
  beforeDisposal(number: number): object {
    return { [Symbol.dispose]: () => void this.next(number) };
  }

  /** Nothing was disposed of if the declaration has thrown. */
  afterDisposal(): object {
    return { [Symbol.dispose]: () => void (this.isWaiting && this.resumed()) };
  }

  get isWaiting(): boolean {
    return this.#resume !== null;
  }

  resumed<T>(value?: T): T | undefined {
    const site = sites[this.at];
    this.#endWait(true);
    if (site !== undefined) this.received(value, site);
    return value;
  }

  note(error: unknown): unknown {
    const site = sites[this.at];
    this.#endWait(false);
    const earlier = this.#error !== null && this.#error.value === error ? this.#error.works : [];
    const work = this.#call?.work ?? this.scope.work;
    const works = [...new Set([...earlier, work, this.scope.work])].filter((one) => one !== null);
    this.#error = { value: error, works };
    if (site !== undefined) this.#events.note(error, site, works);
    return error;
  }

  /** A `catch` clause begins. */
  caught(number: number): void {
    const { value, works = [] } = this.#error ?? {};
    for (const work of works)
      this.handlings.add(work, 'catch', sites[number]!).text = textOf(value);
    this.#error = null;
  }

  threw(error: unknown): unknown {
    this.#events.threw(this.note(error));
    return error;
  }

  #entered(number: number): void {
    if (this.scope.work?.steps.length === 0) this.#step('enter', number, {});
  }

  #step(did: WorkStep['did'], number: number, more: Partial<WorkStep>): void {
    const { work, isBorrowed } = this.scope;
    if (work !== null && !isBorrowed)
      Object.assign(this.handlings.add(work, did, sites[number] ?? null), more);
  }

  /** The rest of a batch waits while the function awaits something for one of its records. */
  #awaits({ site, work }: Cause, isLast: boolean): void {
    const call = this.#call?.site;
    this.#waits = [Object.assign(this.handlings.add(work!, 'await', site), { call, isLast })];
    for (let scope: Scope | null = this.scope; scope !== null; scope = scope.outer) {
      if (!scope.has(work!) || scope.work === work) continue;
      const step = this.handlings.add(scope.work!, 'await', site);
      this.#waits.push(Object.assign(step, { isForOther: true }));
      return;
    }
  }

  #endWait(isOk: boolean): void {
    for (const step of this.#waits.splice(0)) this.handlings.close(step, isOk);
    this.#resume?.();
    this.#resume = null;
  }
}
