/** Where Ordeal's own files and its cache are. */

import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFile } from '../node-runtime/loader/disk-cache.ts';

const root = import.meta.url.endsWith('.js') ? '../../..' : '../..';

export const packageFile = (path: string): string =>
  fileURLToPath(new URL(`${root}/${path}`, import.meta.url));

export const cachePath = (name: string): string =>
  cacheFile(name) ?? join(homedir(), '.cache/ordeal', name);
