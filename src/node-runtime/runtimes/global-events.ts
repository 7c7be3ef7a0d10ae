/** `addEventListener` on the global object, for the events that end a process. */
import type { ModuleContext } from '../modules/context.ts';

type Listener = (event: Event) => void;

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
      listener(event);
    }
    return !event.defaultPrevented;
  };
  const forward = (type: string, [source, property]: readonly [string, string?]): void => {
    const { process, realm } = context();
    process.on(source, function onEvent(error: unknown, promise: unknown) {
      const event = new Event(type, { cancelable: true });
      if (property === undefined) return void dispatchEvent(event);
      const message = (error as Error | null)?.message;
      if (!dispatchEvent(Object.assign(event, { [property]: error, message, promise }))) return;
      // No listener has called preventDefault(), so the error is still unhandled.
      if (process.listenerCount(source) > 1) return;
      process.off(source, onEvent);
      realm.uncaught(error, source as 'uncaughtException');
    });
  };
  const addEventListener = (type: string, listener: Listener, options?: object): void => {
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
