/**
 * In the package, many modules share a chunk, and the bundler marks where each one starts. Reading
 * those marks is much cheaper than decoding the chunk's source map.
 */
import fs from 'node:fs';
import { fileURLToPath, nativePath, portablePath } from '../base/paths.ts';

const { readFileSync } = fs;
const dist = portablePath(new URL('../..', import.meta.url).href.replace(/^file:\/\//, ''));
const mark = /^\/\/ ((?:src|node_modules)\/\S+)$/;
/** By chunk: the module of each line. */
const modules = new Map<string, readonly string[]>();

/** The path of the module that holds `file:line:column`. A site outside the chunks is unchanged. */
export function unbundled(site: string): string {
  if (!site.startsWith(`${dist}src/chunks/`)) return site;
  const [, chunk = '', line] = /^(.*):(\d+):\d+$/.exec(site)!;
  if (!modules.has(chunk)) modules.set(chunk, modulesOf(chunk));
  return modules.get(chunk)![Number(line) - 1] ?? site;
}

function modulesOf(chunk: string): string[] {
  let module = chunk;
  const lines = readFileSync(nativePath(fileURLToPath(`file://${chunk}`)), 'utf8').split('\n');
  return lines.map((line) => {
    const path = mark.exec(line)?.[1];
    if (path !== undefined) module = dist + path;
    return module;
  });
}
