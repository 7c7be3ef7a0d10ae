/** Caches of what a worker derives from the project's files. `--watch` empties them after an edit. */

import { isInstalled } from './paths.ts';

const clearers: (() => void)[] = [];

export function projectCache<T>(): Map<string, T> {
  const cache = new Map<string, T>();
  clearers.push(() => cache.clear());
  return cache;
}

/** Each key ends with the path of a file. The entries of installed packages stay. */
export function fileCache<T>(): Map<string, T> {
  const cache = new Map<string, T>();
  clearers.push(() => {
    for (const key of cache.keys()) if (!isInstalled(key)) cache.delete(key);
  });
  return cache;
}

export function clearProjectCaches(): void {
  for (const clear of clearers) clear();
}
