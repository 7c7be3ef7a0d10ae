/** The user's call on whose behalf code is running. It follows promises, ticks and timers. */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { SourceSite } from './probe.ts';

const storage = new AsyncLocalStorage<SourceSite | null>();

/** Null without a probe, and in code that no call of user code led to. */
export const currentSite = (): SourceSite | null => storage.getStore() ?? null;

export function setCurrentSite(site: SourceSite | null): void {
  if (site !== currentSite()) storage.enterWith(site);
}

/** Unlike `AsyncLocalStorage.run`, this leaves the program's own storages as `task` set them. */
export function withSite<T>(site: SourceSite | null, task: () => T): T {
  const outer = currentSite();
  setCurrentSite(site);
  try {
    return task();
  } finally {
    setCurrentSite(outer);
  }
}

export function bindSite<T extends () => void>(task: T): T {
  const site = currentSite();
  return (() => withSite(site, task)) as T;
}

/**
 * Call after a probed run. On Node 20 and 22, tracking slows down every promise of the runtime
 * until it is stopped. The next probed process starts it again.
 */
export function stopTrackingSites(): void {
  storage.disable();
}
