/** Advice for a service that cannot be simulated, or whose real process reaches nothing. */

import { absolutePath } from '../../node-runtime/loader/package-files.ts';
import { refusalWords } from '../../node-runtime/loader/refused.ts';
import { packageAround } from '../../node-runtime/loader/resolve.ts';
import type { OwnMachine } from '../context/machines.ts';
import type { ServiceProcess } from '../observed/processes.ts';

/** `path` is absolute, and `cwd` is where the command would run. */
export function commandAdvice(
  path: string,
  cwd: string,
  runtime: OwnMachine['runtime'] = 'node',
): string {
  const quoted = commandFor(path, cwd, runtime).map(
    (word) => `'${word.replace(/['\\]/g, '\\$&')}'`,
  );
  return `replace entry with command: [${quoted.join(', ')}]`;
}

/** A remark for a message about something that the simulated machine lacks; otherwise empty. */
export function realProcessHint(
  message: string,
  { entry, cwd, runtime }: OwnMachine,
  project: string | null,
): string {
  if (entry === undefined || !message.includes(refusalWords)) return '';
  const path = absolutePath(entry);
  const folder = absolutePath(cwd ?? project ?? packageAround(path)?.directory ?? '/');
  return ` (for a real process, ${commandAdvice(path, folder, runtime)})`;
}

/** The command that runs the entry file `path` as a real process. */
export function commandFor(
  path: string,
  cwd: string,
  runtime: OwnMachine['runtime'] = 'node',
): string[] {
  const node = /\.[cm]?tsx?$/.test(path) ? ['node', '--import', 'tsx'] : ['node'];
  const program = { node, deno: ['deno', 'run', '-A'], bun: ['bun'] }[runtime];
  return [...program, path.startsWith(`${cwd}/`) ? path.slice(cwd.length + 1) : path];
}

export const unconnectedHint =
  "it used none of the trial's addresses: pass '{{brokers}}' or '{{port}}' in env or command, or list the loopback address in its source, as in addresses: { cluster: ['localhost:29092'] }";

export const isUnconnected = ({ log, peers, ports }: ServiceProcess): boolean =>
  log !== null && peers.size + ports.size === 0;
