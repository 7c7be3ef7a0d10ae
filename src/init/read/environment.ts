/** The variables that a project's files give a program. */
import { dirname, join } from 'node:path';
import {
  type Env,
  envFileFor,
  interpolate,
  isExample,
  isPlaceholder,
  parseEnvFile,
} from './formats/env-file.ts';
import type { Program } from './programs/programs.ts';
import { isInside, type Repository, unique } from './repository.ts';

export interface Environment {
  /** A later file overrides an earlier one. */
  readonly files: readonly string[];
  /** What the scenario has to state beside `files`. */
  readonly stated: Env;
  /** Everything that has a usable value. It holds secrets. */
  readonly values: Env;
  /** The names that are empty or hold a placeholder. */
  readonly open: readonly string[];
}

/** These describe the container's file system or its build. */
const ofContainer = /^(PATH|HOME|NODE_PATH|(PNPM|YARN|NPM|COREPACK|CHOKIDAR)_\w+)$/i;

export function environmentOf(repository: Repository, program: Program): Environment {
  const { container, cwd, entry, imageEnv } = program;
  const read = (files: readonly string[]): Env =>
    Object.assign({}, ...files.map((file) => parseEnvFile(repository.text(file))));
  const nearest = [...repository.upFrom(program.isSetup ? cwd : dirname(entry)), cwd]
    .filter((folder) => container === null || isInside(folder, cwd))
    .flatMap((folder) => envFileFor(join(folder, '.env')) ?? []);
  const named = [...program.envFiles, ...(container?.envFiles ?? [])];
  const files = unique([...nearest.slice(0, 1).filter((one) => !named.includes(one)), ...named]);
  const ofFiles = read(files);
  const ofCompose = read(container?.envFiles ?? []);
  const fromImage = Object.entries(imageEnv).filter(([name]) => !(name in ofCompose));
  const pairs = [...fromImage, ...Object.entries({ ...container?.env, ...program.env })];
  // An unset `${NAME}` leaves an empty value, or an address without its host or port.
  const isBroken = (value: string): boolean =>
    isPlaceholder(value) || /^:\d*$|@:|:\/\/:@|@[\w.-]+:\//.test(value);
  const stated = Object.fromEntries(
    pairs.filter(([name, value]) => !ofContainer.test(name) && !(isBroken(value) && ofFiles[name])),
  );
  const all = { ...ofFiles, ...stated };
  for (const [name, value] of Object.entries(read(files.filter(isExample)))) {
    if (all[name] !== value || !value.includes('${')) continue;
    all[name] = interpolate(value, repository.secrets.hideAll(all));
    if (!isBroken(all[name])) stated[name] = all[name];
  }
  const values = Object.fromEntries(Object.entries(all).filter(([, value]) => !isBroken(value)));
  const open = Object.keys(all).filter((name) => !(name in values));
  return { files, stated, values, open };
}
