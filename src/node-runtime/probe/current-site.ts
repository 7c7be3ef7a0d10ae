/** The user's call on whose behalf code is running. It follows promises, ticks and timers. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { SourceSite } from './probe.ts';
import type { Work } from './work.ts';

/** A call of user code, and the inputs that it was made for. */
export interface Cause {
  readonly site: SourceSite | null;
  readonly work: Work | null;
}

const storage = new AsyncLocalStorage<Cause | null>();

/** Null without a probe, and in code that no call of user code led to. */
export const currentCause = (): Cause | null => storage.getStore() ?? null;

export const currentSite = (): SourceSite | null => currentCause()?.site ?? null;

export function setCause(cause: Cause | null): void {
  if (cause !== currentCause()) storage.enterWith(cause);
}

/** Unlike `AsyncLocalStorage.run`, this leaves the program's own storages as `task` set them. */
export function withCause<T>(cause: Cause | null, task: () => T): T {
  const outer = currentCause();
  setCause(cause);
  try {
    return task();
  } finally {
    setCause(outer);
  }
}

export function bindCause<T extends () => void>(task: T): T {
  const cause = currentCause();
  return (() => withCause(cause, task)) as T;
}
