import { quote } from 'shlex';
import { UsageError } from '../../sweep/exit.ts';

export interface ServeFlags {
  readonly brokers?: string;
  readonly nodeIds?: string;
  readonly port?: string;
  readonly host?: string;
  readonly advertisedHost?: string;
  readonly data?: string;
  readonly logDirs?: string;
  readonly config?: string;
  readonly set?: readonly string[];
  /** False with `--no-env`. */
  readonly env?: boolean;
  readonly node?: string;
  readonly control?: string;
  /** Of a node's process: its parent sends the layout. */
  readonly ofParent?: boolean;
  /** Of a node's process: its parent injects faults. */
  readonly underControl?: boolean;
}

export function wholeNumber(flag: string, text: string, least: number, most: number): number {
  const number = /^\d+$/.test(text) ? Number(text) : Number.NaN;
  if (!(number >= least && number <= most)) {
    throw new UsageError(`${flag}: "${text}" is not a whole number from ${least} to ${most}`);
  }
  return number;
}

/** The command that starts one node again. The values of `--set` may be secrets. */
export function restartCommand(id: number, flags: ServeFlags): string {
  const { brokers, nodeIds, port, host, advertisedHost, data, config, set, env } = flags;
  const values = {
    brokers,
    'node-ids': nodeIds,
    port,
    host,
    'advertised-host': advertisedHost,
    data,
    config,
  };
  const words = Object.entries(values).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag}`, quote(value)],
  );
  if (env === false) words.push('--no-env');
  if (set !== undefined) words.push('# and the same --set flags');
  return ['ordeal serve --node', id, ...words].join(' ');
}
