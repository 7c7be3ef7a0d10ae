/**
 * node:async_hooks. All `AsyncLocalStorage` instances of simulated programs keep their values in
 * one storage of the runtime, which follows promises. Timers, ticks and calls then carry a context
 * by copying one reference; `AsyncResource.bind` for each of them would dominate a trial's time.
 */

import type * as AsyncHooks from 'node:async_hooks';
import { checkObject } from './arguments.ts';
import type { MakeModule } from './context.ts';
import { runtimeModule } from './runtime.ts';

type Context = ReadonlyMap<object, unknown> | undefined;
type AnyFunction = (...values: unknown[]) => unknown;

const real = runtimeModule('async_hooks') as unknown as typeof AsyncHooks;
const contexts = new real.AsyncLocalStorage<Context>();

function switchTo(context: Context): void {
  if (contexts.getStore() !== context) contexts.enterWith(context);
}

export const makeAsyncHooks: MakeModule = ({ realm }) => {
  const bindBefore = realm.bind;
  realm.bind = <T extends () => void>(task: T): T => {
    const [context, bound] = [contexts.getStore(), bindBefore(task)];
    return (() => {
      switchTo(context);
      bound();
    }) as T;
  };
  realm.resetContext = () => switchTo(undefined);
  realm.captureContext = () => {
    const context = contexts.getStore();
    return () => switchTo(context);
  };
  const hook = {
    enable(): object {
      realm.warnIgnored('async_hooks.createHook', 'use AsyncLocalStorage');
      return hook;
    },
    disable: () => hook,
  };
  return {
    AsyncLocalStorage: storageClass(),
    AsyncResource: real.AsyncResource,
    createHook: () => hook,
    executionAsyncId: () => 1,
    triggerAsyncId: () => 0,
    executionAsyncResource: () => ({}),
    asyncWrapProviders: {},
  };
};

function storageClass(): unknown {
  return class AsyncLocalStorage {
    /** Replaced by `disable`, which so forgets the values of every context. */
    #key = {};
    readonly #defaultValue: unknown;
    readonly #name: string;

    constructor(options: { defaultValue?: unknown; name?: unknown } = {}) {
      checkObject('options', options);
      this.#defaultValue = options.defaultValue;
      this.#name = `${options.name ?? ''}`;
    }

    get name(): string {
      return this.#name;
    }

    static bind(run: AnyFunction): AnyFunction {
      return real.AsyncResource.bind(run);
    }

    static snapshot(): unknown {
      return real.AsyncLocalStorage.snapshot();
    }

    getStore(): unknown {
      const context = contexts.getStore();
      return context?.has(this.#key) ? context.get(this.#key) : this.#defaultValue;
    }

    withScope(store: unknown): Disposable & { dispose(): void } {
      const before = this.getStore();
      this.enterWith(store);
      const scope = new DisposableStack();
      scope.defer(() => this.enterWith(before));
      return scope;
    }

    run(store: unknown, run: AnyFunction, ...values: unknown[]): unknown {
      return contexts.run(this.#with(store), run, ...values);
    }

    exit(run: AnyFunction, ...values: unknown[]): unknown {
      return contexts.run(this.#with(undefined), run, ...values);
    }

    enterWith(store: unknown): void {
      contexts.enterWith(this.#with(store));
    }

    disable(): void {
      this.#key = {};
    }

    #with(store: unknown): Context {
      return new Map(contexts.getStore()).set(this.#key, store);
    }
  };
}
