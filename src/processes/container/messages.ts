/**
 * Messages between a container and its host. They are files, because sockets and file events do not
 * cross the shared folders of every engine.
 */

import { randomUUID } from 'node:crypto';
import { readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const pollMs = 50;

export function sendMessage(folder: string, message: unknown): void {
  const path = join(folder, randomUUID());
  writeFileSync(path, JSON.stringify(message));
  renameSync(path, `${path}.json`);
}

/** Returns a function that stops it. */
export function receiveMessages(folder: string, take: (text: string) => void): () => void {
  const timer = setInterval(() => {
    for (const name of readdirSync(folder).filter((one) => one.endsWith('.json'))) {
      const text = readFileSync(join(folder, name), 'utf8');
      rmSync(join(folder, name));
      take(text);
    }
  }, pollMs);
  return () => clearInterval(timer);
}
