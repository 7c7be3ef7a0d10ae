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
  | EventHandlers<Events>
  | ((kind: keyof Events & string) => Handler | undefined);

export function handlerOf<Events>(
  subscriber: Subscriber<Events>,
  kind: keyof Events & string,
): Handler | undefined {
  return typeof subscriber === 'function' ? subscriber(kind) : subscriber[kind];
}

export class Channel<Events> {
  readonly #subscribers: Subscriber<Events>[] = [];
  readonly #handlers = new Map<string, readonly Handler[]>();
  #hasFailed = false;

  /** Whether a subscriber has thrown. The process that emitted the event is not to blame. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  subscribe(subscriber: Subscriber<Events>): void {
    this.#subscribers.push(subscriber);
    this.#handlers.clear();
  }

  hasSubscribers(kind: keyof Events & string): boolean {
    return this.#handlersOf(kind).length > 0;
  }

  emit<Kind extends keyof Events & string>(kind: Kind, event: Events[Kind]): void {
    try {
      for (const handle of this.#handlersOf(kind)) handle(event as never);
    } catch (error) {
      this.#hasFailed = true;
      throw error;
    }
  }

  #handlersOf(kind: keyof Events & string): readonly Handler[] {
    return this.#handlers.get(kind) ?? this.#findHandlers(kind);
  }

  #findHandlers(kind: keyof Events & string): readonly Handler[] {
    const handlers = this.#subscribers.flatMap((one) => handlerOf(one, kind) ?? []);
    this.#handlers.set(kind, handlers);
    return handlers;
  }
}
