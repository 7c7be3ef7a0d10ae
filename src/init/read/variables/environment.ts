/** The variables that a project's files give a program. */
import { basename, dirname, join } from '../../../base/paths.ts';
import { type Env, interpolate } from '../../../formats/shell.ts';
import { parseDotenv } from '../../../node-runtime/process/env-files.ts';
import type { Program } from '../programs/programs.ts';
import { isInside, type Repository, unique } from '../repository.ts';
import { envFileFor, isExample, isPlaceholder, templatesOf } from './env-file.ts';

export interface Environment {
  /** A later file overrides an earlier one. */
  readonly files: readonly string[];
  /** Those that git ignores, and that are therefore not in `files`. */
  readonly ignored: readonly string[];
  /** What the scenario has to state beside `files`. */
  readonly stated: Env;
  /** Everything that has a usable value. It holds secrets. */
  readonly values: Env;
  /** The names that are empty or hold a placeholder. */
  readonly open: readonly string[];
  readonly empty: readonly string[];
}

/** These describe the container's file system or its build. */
const ofContainer = /^(PATH|HOME|NODE_PATH|(PNPM|YARN|NPM|COREPACK|CHOKIDAR)_\w+)$/i;

/** An unset `${NAME}` leaves an empty value, or an address without its host or port. */
const isBroken = (value: string): boolean =>
  isPlaceholder(value) || /^:\d*$|@:|:\/\/:@|@[\w.-]+:\//.test(value);

export function environmentOf(repository: Repository, program: Program): Environment {
  const { container, cwd, entry, imageEnv } = program;
  const read = (files: readonly string[]): Env =>
    Object.assign({}, ...files.map((file) => parseDotenv(repository.text(file))));
  const nearest = [...repository.upFrom(program.isSetup ? cwd : dirname(entry)), cwd]
    .filter((folder) => container === null || isInside(folder, cwd))
    .flatMap((folder) => envFileFor(join(folder, '.env')) ?? []);
  const named = [...program.envFiles, ...(container?.envFiles ?? [])];
  const copied = (container?.mounts ?? [])
    .filter(({ from }) => basename(from) === '.env')
    .flatMap(({ from }) => envFileFor(from) ?? []);
  const own = [...copied, ...nearest].slice(0, 1);
  const local = unique([...own.filter((one) => !named.includes(one)), ...named]);
  // A fresh checkout lacks an ignored file, so its template takes its place.
  const ignored = local.filter((file) => repository.isIgnored(file));
  const files = local.flatMap((file) =>
    ignored.includes(file)
      ? (templatesOf(file).find((one) => !repository.isIgnored(one)) ?? [])
      : file,
  );
  const [ofFiles, ofLocal] = [read(files), read(local)];
  const pairs = Object.entries({
    ...only(program.manifestEnv, (name) => !(name in ofLocal)),
    ...only(ofLocal, (name, value) => value !== ofFiles[name] && isBroken(ofFiles[name] ?? '')),
    ...only(imageEnv, (name) => !(name in (container?.fileEnv ?? {}))),
    ...only(container?.fileEnv ?? {}, (name, value) => value !== ofLocal[name]),
    ...container?.env,
    ...program.env,
  }).filter(([name, value]) => !ofContainer.test(name) && !(isBroken(value) && ofFiles[name]));
  const stated = Object.fromEntries(pairs);
  const all = { ...ofFiles, ...stated };
  const expanded = read(program.expandsEnvFiles ? local : files.filter(isExample));
  for (const [name, value] of Object.entries(only(expanded, (name) => !container?.fileEnv[name]))) {
    if (all[name] !== value || !/\$[{A-Z]/.test(value)) continue;
    all[name] = interpolate(value, repository.secrets.hideAll(all));
    if (!isBroken(all[name])) stated[name] = all[name];
  }
  const values = only(all, (_, value) => !isBroken(value));
  const open = Object.keys(all).filter((name) => !(name in values));
  return { files, ignored, stated, values, open, empty: open.filter((name) => all[name] === '') };
}

const only = (env: Env, keeps: (name: string, value: string) => boolean): Env =>
  Object.fromEntries(Object.entries(env).filter(([name, value]) => keeps(name, value)));
