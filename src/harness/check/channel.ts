/**
 * The channel that carries a system's events to checks, triggers and coverage. `Events` maps each
 * kind of event to its type. Delivery is synchronous, in the order of subscription.
 */
export type EventHandlers<Events> = {
  readonly [Kind in keyof Events]?: (event: Events[Kind]) => void;
};

type Handler = (event: never) => void;

/** Handlers by kind, or a function that is asked once for the handler of each kind. */
export type Subscriber<Events> =
  EventHandlers<Events> | ((kind: keyof Events & string) => Handler | undefined);

export function handlerOf<Events>(
  subscriber: Subscriber<Events>,
  kind: keyof Events & string,
): Handler | undefined {
  return typeof subscriber === 'function' ? subscriber(kind) : subscriber[kind];
}

interface Subscription<Events> {
  readonly subscriber: Subscriber<Events>;
  readonly absorbs: ((error: unknown) => boolean) | undefined;
}

/** The handlers of one kind, and at the same indexes their subscriptions. */
interface Route<Events> {
  readonly handlers: Handler[];
  readonly subscriptions: Subscription<Events>[];
}

const ignore: Handler = () => {};

export class Channel<Events> {
  readonly #subscriptions = new Set<Subscription<Events>>();
  readonly #routes = new Map<string, Route<Events>>();
  #hasFailed = false;

  /** Whether a subscriber has thrown. The process that emitted the event is not to blame. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  /** If a handler throws and `absorbs` returns true, the subscription ends and the others go on. */
  subscribe(subscriber: Subscriber<Events>, absorbs?: (error: unknown) => boolean): void {
    this.#subscriptions.add({ subscriber, absorbs });
    this.#routes.clear();
  }

  hasSubscribers(kind: keyof Events & string): boolean {
    return (this.#routes.get(kind) ?? this.#addRoute(kind)).handlers.length > 0;
  }

  emit<Kind extends keyof Events & string>(kind: Kind, event: Events[Kind]): void {
    const route = this.#routes.get(kind) ?? this.#addRoute(kind);
    const { handlers } = route;
    for (let at = 0; at < handlers.length; at++) {
      const handle = handlers[at]!;
      try {
        handle(event as never);
      } catch (error) {
        this.#threw(route.subscriptions[at]!, error);
      }
    }
  }

  #threw(subscription: Subscription<Events>, error: unknown): void {
    if (subscription.absorbs?.(error) !== true) {
      this.#hasFailed = true;
      throw error;
    }
    this.#subscriptions.delete(subscription);
    // In place, because an outer `emit` may be on one of these routes.
    for (const { handlers, subscriptions } of this.#routes.values())
      if (subscriptions.includes(subscription))
        handlers[subscriptions.indexOf(subscription)] = ignore;
  }

  #addRoute(kind: keyof Events & string): Route<Events> {
    const route: Route<Events> = { handlers: [], subscriptions: [] };
    for (const subscription of this.#subscriptions) {
      const handle = handlerOf(subscription.subscriber, kind);
      if (!handle) continue;
      route.handlers.push(handle);
      route.subscriptions.push(subscription);
    }
    this.#routes.set(kind, route);
    return route;
  }
}
