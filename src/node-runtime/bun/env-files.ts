/** The `.env` files that Bun loads before a program starts. */
import type { ModuleContext } from '../modules/context.ts';
import { parseDotenv } from '../process/env-files.ts';

type Variables = Record<string, string>;

const reference = /\\\$|\$(\w+)|\$\{(\w+)(?::-([^}]*))?\}/g;

/** A later file overrides an earlier one, and the machine's `env` overrides all of them. */
export function loadEnvFiles({ module, process: { env } }: ModuleContext): void {
  const { existsSync, readFileSync } = module('fs') as typeof import('node:fs');
  const mode = /^(production|test)$/.exec(env.BUN_ENV ?? env.NODE_ENV ?? '')?.[0] ?? 'development';
  const local = mode === 'test' ? [] : ['.env.local'];
  const loaded = ['.env', `.env.${mode}`, ...local, `.env.${mode}.local`]
    .filter((name) => existsSync(name))
    .flatMap((name) => Object.entries(parseDotenv(readFileSync(name, 'utf8'))))
    .filter(([key]) => env[key] === undefined);
  // All files are read first, so a value may refer to a later line or file.
  Object.assign(env, Object.fromEntries(loaded));
  for (const [key, value] of new Map(loaded)) env[key] = expanded(value, env);
}

const expanded = (text: string, known: Variables): string =>
  text.replace(reference, (found, plain?: string, braced?: string, otherwise = '') =>
    found === '\\$' ? '$' : (known[plain ?? braced ?? ''] ?? otherwise),
  );
