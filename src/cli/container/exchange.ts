/** Fills the folder from which the container reads its job. No command line shows a variable. */

import * as fs from 'node:fs';
import { cpus, homedir } from 'node:os';
import { join, parse } from 'node:path';
import {
  type ContainerHost,
  hostVariable,
  pathInContainer,
} from '../../processes/container/host.ts';
import { isPlainFile } from '../../processes/files/root.ts';
import { packageFile } from '../../processes/package-paths.ts';
import { commandWords, entryFile, runtime } from '../../sweep/self.ts';
import { type Container, home, layersFolder } from './engine-arguments.ts';
import type { Installation } from './packages.ts';
import { variablesFor } from './variables.ts';

/** bin/container/entry.js reads it. */
export function writeJob(
  { exchange, shared, replaced, isWindows }: Container,
  words: readonly string[],
  installations: readonly Installation[],
  engines: readonly string[],
): void {
  const inside = (path: string): string => pathInContainer(path, isWindows);
  const copy = (from: string | undefined, name: string): void => {
    if (from && isPlainFile(from)) fs.writeFileSync(join(exchange, name), fs.readFileSync(from));
  };
  for (const name of ['edits', 'requests']) fs.mkdirSync(join(exchange, name));
  for (const name of ['entry', 'engine'])
    copy(packageFile(`bin/container/${name}.js`), `${name}.mjs`);
  const { env } = process;
  if (installations.length > 0) {
    copy(
      env.npm_config_userconfig ?? env.NPM_CONFIG_USERCONFIG ?? join(homedir(), '.npmrc'),
      'npmrc',
    );
    copy(env.NODE_EXTRA_CA_CERTS, 'certificates');
  }
  const command = [...commandWords[runtime], '--in-container'];
  // Node itself may be emulated, by Rosetta.
  const arch = cpus()[0]?.model.includes('Apple') ? 'arm64' : process.arch;
  const host: ContainerHost = { isWindows, arch, command };
  const job = {
    words: [inside(entryFile), ...words],
    env: {
      ...variablesFor(env, shared, isWindows),
      HOME: home,
      TMPDIR: layersFolder(shared),
      [hostVariable]: JSON.stringify(host),
    },
    volumes: [home, ...replaced.map(inside)],
    installations: installations.map(({ folder, lockFile, command }) => ({
      folder: inside(folder),
      lockFile,
      command,
    })),
    engines: engines.map((one) => parse(one).name),
  };
  fs.writeFileSync(join(exchange, 'job.json'), JSON.stringify(job), { mode: 0o600 });
}
