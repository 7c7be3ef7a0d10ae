/** Finds the program of a real server. */

import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';
import { foldersAbove } from '../../node-runtime/runtimes/markers.ts';
import { dependenciesOf, type HasMachines } from '../../services/context/machines.ts';
import type { ServerProgram } from '../../services/context/real-server.ts';

const givenPath = ({ path, variables }: ServerProgram): string | undefined =>
  path ?? variables.map((name) => process.env[name]).find(Boolean);

export function findProgram(program: ServerProgram): string | null {
  const { names, downloads = [] } = program;
  const given = givenPath(program);
  if (given !== undefined) return [resolve(given)].find(isProgram) ?? null;
  // Debian has servers in /usr/sbin, which is not on a user's PATH.
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin'];
  const installed = names.flatMap((name) => folders.map((folder) => resolve(folder, name)));
  const downloaded = [...foldersAbove(resolve('package.json')), homedir()]
    .flatMap((root) => downloads.map((folder) => join(root, folder)))
    .filter((folder) => existsSync(folder))
    .flatMap((folder) =>
      readdirSync(folder)
        .filter((file) => names.some((name) => file.startsWith(`${name}-`)))
        .sort()
        .reverse()
        .map((file) => join(folder, file)),
    );
  return [...installed, ...downloaded].find(isProgram) ?? null;
}

export function whyMissing(program: ServerProgram): string {
  const { names, variables, remedy } = program;
  const setting = `the option program or ${variables[0]}`;
  const given = givenPath(program);
  return given === undefined
    ? `${names.join(' or ')} is not on the PATH. Install it with \`${remedy}\`, or give its path in ${setting}`
    : `${given} is not a program: correct ${setting}`;
}

/** Names the first machine whose server is not installed; null if there is none. */
export function missingServer(scenario: HasMachines): string | null {
  for (const [name, { server }] of dependenciesOf(scenario))
    if (server && findProgram(server) === null) return `machines.${name}: ${whyMissing(server)}`;
  return null;
}

function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}
