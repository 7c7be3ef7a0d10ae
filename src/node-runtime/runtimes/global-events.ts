/** `addEventListener` on the global object, for the events that start and end a process. */
import type { ModuleContext } from '../modules/context.ts';

type Listener = ((event: Event) => void) | { handleEvent(event: Event): void };

/** By event: the event of `process` behind it, and the property that holds the error. */
const sources: Readonly<Record<string, readonly [string, string?]>> = {
  unload: ['exit'],
  beforeunload: ['beforeExit'],
  error: ['uncaughtException', 'error'],
  unhandledrejection: ['unhandledRejection', 'reason'],
};

export function globalEvents(context: () => ModuleContext): Record<string, () => unknown> {
  const listeners = new Map<string, Map<Listener, { readonly once?: boolean }>>();
  const dispatchEvent = (event: Event): boolean => {
    const all = listeners.get(event.type);
    for (const [listener, { once }] of [...(all ?? [])]) {
      if (once) all?.delete(listener);
      if (typeof listener === 'function') listener(event);
      else listener.handleEvent(event);
    }
    return !event.defaultPrevented;
  };
  const forward = (type: string, [source, property]: readonly [string, string?]): void => {
    const { process, realm, globals } = context();
    process.on(source, function onEvent(error: unknown, promise: unknown) {
      const event = new (globals.Event as typeof Event)(type, { cancelable: true });
      if (property === undefined) return void dispatchEvent(event);
      const message = (error as Error | null)?.message;
      if (!dispatchEvent(Object.assign(event, { [property]: error, message, promise }))) return;
      // No listener has called preventDefault(), so the error is still unhandled.
      if (process.listenerCount(source) > 1) return;
      process.off(source, onEvent);
      realm.uncaught(error, source as 'uncaughtException');
    });
  };
  const addEventListener = (
    type: string,
    listener: Listener,
    options?: { once?: boolean; signal?: AbortSignal },
  ): void => {
    if (options?.signal?.aborted) return;
    options?.signal?.addEventListener('abort', () => removeEventListener(type, listener));
    if (!listeners.has(type)) {
      listeners.set(type, new Map());
      if (Object.hasOwn(sources, type)) forward(type, sources[type]!);
    }
    listeners.get(type)!.set(listener, { ...options });
  };
  const removeEventListener = (type: string, listener: Listener): void =>
    void listeners.get(type)?.delete(listener);
  return {
    addEventListener: () => addEventListener,
    removeEventListener: () => removeEventListener,
    dispatchEvent: () => dispatchEvent,
  };
}

/** Defines `onload`, `onerror` and the like. */
export function defineHandlers(target: EventTarget): void {
  for (const type of ['load', ...Object.keys(sources)]) {
    let handler: unknown = null;
    const listener = (event: Event & { message?: string; error?: unknown }): void => {
      if (typeof handler !== 'function') return;
      if (type !== 'error') handler(event);
      else if (handler(event.message, '', 0, 0, event.error) === true) event.preventDefault();
    };
    const set = (value: unknown): void => {
      handler = value;
      target.addEventListener(type, listener);
    };
    Object.defineProperty(target, `on${type}`, { get: () => handler, set, configurable: true });
  }
}
