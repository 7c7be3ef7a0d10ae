/** The globals that create events. `timeStamp` comes from the process's clock, not the real one. */
type SetTimeout = (run: () => void, delayMs: number) => { unref(): void };

export function eventGlobals(nowMs: () => number, setTimeout: SetTimeout): object {
  const stamp = (event: object): object =>
    Object.hasOwn(event, 'timeStamp')
      ? event
      : Object.defineProperty(event, 'timeStamp', { value: nowMs(), configurable: true });
  const stamping = (Real: new (type: string) => object): unknown =>
    new Proxy(Real, {
      construct: (_, values, target) => stamp(Reflect.construct(Real, values, target)),
    });
  /** The results of `AbortSignal.any`, by source. */
  const dependents = new WeakMap<AbortSignal, AbortSignal[]>();
  class AbortController extends globalThis.AbortController {
    override abort(reason?: unknown): void {
      const signals = new Set([this.signal]);
      for (const signal of signals) {
        if (signal.aborted) continue;
        signal.addEventListener('abort', stamp, { once: true });
        for (const dependent of dependents.get(signal) ?? []) signals.add(dependent);
      }
      // The runtime creates the event, and earlier listeners see it before `stamp` does.
      withEventTime(nowMs, () => super.abort(reason));
    }
  }
  const statics = new Map<unknown, unknown>();
  statics.set('timeout', (delayMs: number): AbortSignal => {
    const controller = new AbortController();
    const reason = new DOMException('The operation was aborted due to timeout', 'TimeoutError');
    setTimeout(() => controller.abort(reason), delayMs).unref();
    return controller.signal;
  });
  statics.set('any', (sources: AbortSignal[]): AbortSignal => {
    const signal = AbortSignal.any(sources);
    for (const source of sources) {
      if (!dependents.has(source)) dependents.set(source, []);
      dependents.get(source)?.push(signal);
    }
    return signal;
  });
  return {
    Event: stamping(Event),
    CustomEvent: stamping(CustomEvent),
    AbortController,
    AbortSignal: new Proxy(AbortSignal, {
      get: (target, key) => statics.get(key) ?? Reflect.get(target, key),
    }),
  };
}

function withEventTime(nowMs: () => number, dispatch: () => void): void {
  const real = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp') as PropertyDescriptor;
  Object.defineProperty(Event.prototype, 'timeStamp', { get: nowMs, configurable: true });
  try {
    dispatch();
  } finally {
    Object.defineProperty(Event.prototype, 'timeStamp', real);
  }
}
