/**
 * The conformance programs: each `<subject>/<name>.cjs` or `.mjs` prints what it observes, and
 * `<name>.out` holds what real Node prints. Files in deeper folders are fixtures. A first line
 * `// env: NAME=value …` sets environment variables.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

export const programs = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
  .filter((name) => /^[^/]+\/[^/]+\.[cm]js$/.test(name))
  .sort()
  .map((name) => {
    const entry = join(import.meta.dirname, name);
    const settings = /^\/\/ env: (.*)/.exec(readFileSync(entry, 'utf8'))?.[1].split(' ') ?? [];
    const env = Object.fromEntries(settings.map((setting) => setting.split(/=(.*)/)));
    return { name, entry, cwd: dirname(entry), env, recording: entry.replace(/\.\w+$/, '.out') };
  });

/** What is compared: standard output, and the exit code unless it is 0. */
export const outcome = (stdout: string, code: unknown): string =>
  code === 0 ? stdout : `${stdout}[exit code ${code}]\n`;

export function runOnNode({ entry, cwd, env }: (typeof programs)[number]) {
  const options = { cwd, env: { TZ: 'UTC', ...env }, encoding: 'utf8', timeout: 60_000 };
  const { stdout, stderr, status, signal } = spawnSync(process.execPath, [entry], options);
  return { output: outcome(stdout, status ?? signal), stderr };
}
