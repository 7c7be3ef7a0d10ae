/**
 * Moves timeouts to the virtual clock. The real server gets one that never ends, and the simulation
 * interrupts the statement when the original has passed.
 */
import { codeOf } from './text.ts';
import { littleEndian, packet, packetsOf, Reader } from './wire.ts';

export const endlessS = 86_400;

/** By variable, the values that a service has chosen for its session. */
export type Timeouts = Readonly<Record<string, number>>;

export const defaultTimeouts: Timeouts = { innodb_lock_wait_timeout: 50 };

export const timeoutVariables = (version: string): string[] => [
  'innodb_lock_wait_timeout',
  'lock_wait_timeout',
  'wait_timeout',
  version.includes('MariaDB') ? 'max_statement_time' : 'max_execution_time',
];

/** Such a statement runs with the service's own values, which are read again afterwards. */
export const namesTimeout = (sql: string): boolean =>
  /wait_timeout|max_(statement|execution)_time|^\s*show\s+(\w+\s+)?variables/i.test(sql);

/** The timeout in a statement's text. */
export interface OwnTimeout {
  /** What the real server gets. */
  readonly sql: string;
  readonly seconds: number;
  /** It is the argument of GET_LOCK or SLEEP, which is now multiplied by `scale`. */
  readonly isScaled: boolean;
}

export const scale = '@ordeal_scale';
const parentheses = String.raw`\((?:[^()]|\((?:[^()]|\([^()]*\))*\))*\)`;
const call = new RegExp(
  String.raw`\b(?:sleep\s*\(|get_lock\s*\((?:[^(),]|${parentheses})*,)\s*(-?[\d.]+|\?)(?=\s*\))`,
  'i',
);

export function ownTimeoutOf(
  sql: string,
  parameters: readonly (string | null)[],
  version: string,
): OwnTimeout | null {
  if (!/\b(wait|sleep|get_lock)\b/i.test(sql)) return null;
  const code = codeOf(sql);
  if (/;\s*\S|^\s*create\b/i.test(code)) return null;
  const wait = /(?<=\bwait\s+)[1-9]\d*/i.exec(code);
  if (wait !== null && version.includes('MariaDB')) {
    const rest = sql.slice(wait.index + wait[0].length);
    return {
      sql: sql.slice(0, wait.index) + endlessS + rest,
      seconds: Number(wait[0]),
      isScaled: false,
    };
  }
  // When its time has passed, the statement runs again, so it must have had no other effect.
  const isRepeatable =
    /^\s*(select|do|set)\b/i.test(code) &&
    code.match(/\b(sleep|\w+_locks?)\s*\(|:=/gi)?.length === 1;
  const found = isRepeatable ? call.exec(code) : null;
  if (found === null) return null;
  const end = found.index + found[0].length;
  const given = found[1] === '?' ? parameters[code.slice(0, end).split('?').length - 2] : found[1];
  const seconds = Number(given) > 0 ? Number(given) : Infinity;
  return { sql: `${sql.slice(0, end)}*${scale}${sql.slice(end)}`, seconds, isScaled: true };
}

/** The server names a column after its expression. */
export function withoutScale(response: Buffer): Buffer {
  const renamed = packetsOf(response).map((one) => {
    if (one.toString('latin1', 4, 8) !== '\x03def' || !one.includes(scale)) return one;
    const reader = new Reader(one, 4);
    const names = Array.from({ length: 6 }, () => {
      const name = Buffer.from(reader.text().replace(`*${scale}`, ''));
      return [name.length < 0xfb ? [name.length] : [0xfc, ...littleEndian(name.length, 2)], name];
    });
    return packet(one[3]!, ...names.flat(), one.subarray(reader.at));
  });
  return Buffer.concat(renamed);
}
