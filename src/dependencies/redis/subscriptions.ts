/** Tells the replies of a connection from the messages that Redis pushes. */

import type { Value } from './resp.ts';

const confirmation = /^([ps]?)(un)?subscribe$/;
const monitorLine = /^\d+\.\d+ \[\d+ /;

export class Subscriptions {
  /** RESP 3 marks its pushed messages. In RESP 2, they are arrays like any other. */
  version: 2 | 3 = 2;
  isMonitor = false;
  /** By the prefix of their command: channels, patterns and shard channels. */
  readonly #names = new Map(['', 'p', 's'].map((prefix) => [prefix, new Set<Value>()]));

  /** `type` is the first byte of the value, and `awaited` the name of the next command. */
  isPushed(type: string, value: Value, awaited = ''): boolean {
    if (type === '>') return true;
    if (type === '+') return this.isMonitor && monitorLine.test(String(value));
    if (type !== '*' || this.version === 3 || !Array.isArray(value)) return false;
    const kind = String(value[0]);
    if (confirmation.test(kind) && kind.toUpperCase() === awaited) return true;
    const isSubscribed = [...this.#names.values()].some(({ size }) => size > 0);
    return isSubscribed && (/^[ps]?message$/.test(kind) || confirmation.test(kind));
  }

  /** Reads a pushed confirmation: its command, and how many subscriptions of that kind remain. */
  confirm(value: Value): { readonly command: string; readonly left: number } | undefined {
    const [kind, name = null] = Array.isArray(value) ? value : [];
    const [command, prefix, ends] = confirmation.exec(String(kind)) ?? [];
    if (command === undefined) return undefined;
    const names = this.#names.get(prefix!)!;
    if (ends) names.delete(name);
    else names.add(name);
    return { command: command.toUpperCase(), left: names.size };
  }
}
