/** The parts of the shell scripts that create namespaces. */

import { findTool } from '../launch.ts';

export function tool(name: string): string {
  const path = findTool(name);
  if (path !== undefined) return path;
  throw new Error(`${name} is missing`);
}

export const line = (words: readonly string[]): string =>
  words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(' ');
