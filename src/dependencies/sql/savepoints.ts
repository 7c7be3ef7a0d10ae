/** Finds the statements that a rollback to a savepoint has undone in a transaction. */

import type { Micros } from '../../base/ids.ts';
import type { SqlEvent } from './events.ts';

const control =
  /^\s*(savepoint|release(?:\s+savepoint)?|rollback(?:\s+(?:work|transaction))?\s+to(?:\s+savepoint)?)\s+["`]?([^\s"`;]+)["`]?\s*;?\s*$/i;

export class Savepoints {
  /** By transaction, its savepoints from the oldest, each with its position in the transaction. */
  readonly #open = new Map<number | undefined, { name: string; at: number }[]>();
  readonly #undoneUs = new Map<SqlEvent, Micros>();

  /** `own` has the events of one transaction. Call it once for each event that is appended. */
  onEvent(own: readonly SqlEvent[]): void {
    const { step, text, error, transaction, atUs } = own.at(-1)!;
    if (step !== 'statement') return void this.#open.delete(transaction);
    const [, verb, name] = control.exec(text)?.map((one) => one.toLowerCase()) ?? [];
    if (verb === undefined || name === undefined) {
      // Text that was not understood may have moved a savepoint, so no earlier one is trusted.
      if (this.#open.has(transaction) && /\b(savepoint|release)\s/i.test(text))
        this.#open.delete(transaction);
      return;
    }
    if (error !== null) return;
    const open = this.#open.get(transaction) ?? [];
    this.#open.set(transaction, open);
    if (verb === 'savepoint') return void open.push({ name, at: own.length });
    const index = open.findLastIndex((one) => one.name === name);
    if (index < 0) return;
    if (verb.startsWith('release')) return void open.splice(index);
    const savepoint = open[index]!;
    for (const event of own.slice(savepoint.at))
      if (!this.#undoneUs.has(event)) this.#undoneUs.set(event, atUs);
    savepoint.at = own.length;
    open.splice(index + 1);
  }

  /** When the statement was undone; undefined if it was not. */
  undoneUs(statement: SqlEvent): Micros | undefined {
    return this.#undoneUs.get(statement);
  }
}
