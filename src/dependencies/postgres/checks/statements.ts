/** Finds the statements of a service that always fail. */

import type { ServiceContext } from '../../../services/context.ts';
import type { FailingOperation } from '../../../services/dependency.ts';
import type { SqlEvent } from '../events.ts';
import { effectOf } from '../protocol.ts';

/** SQLSTATE classes that follow from a fault, or from an earlier error of the transaction. */
const transient = /^(08|25P02|40|53|57|58)/;
const duplicateKey = '23505';
/** A statement that one process repeats this often is part of its regular work. */
const leastRepeats = 3;

/** The kinds of statement, such as `INSERT orders`, of which none succeeded. */
export function failingStatements(context: ServiceContext, service: string): FailingOperation[] {
  const { processes } = context;
  const byOperation = new Map<string, SqlEvent[]>();
  for (const event of context.effects.of<SqlEvent>('sql')) {
    if (event.step !== 'statement' || processes.of(event)?.service !== service) continue;
    const operation = effectOf(event.text)?.operation;
    if (operation === undefined || transient.test(event.error ?? '')) continue;
    if (!byOperation.has(operation)) byOperation.set(operation, []);
    byOperation.get(operation)!.push(event);
  }
  const failing = [...byOperation].filter(([, all]) => all.every(({ error }) => error !== null));
  return failing.map(([operation, all]) => {
    const isRepeated = processes.all.some(
      (one) => all.filter((event) => processes.of(event) === one).length >= leastRepeats,
    );
    const isLostWrite =
      /^(INSERT|UPDATE|MERGE)/.test(operation) && !all[0]!.error!.startsWith(duplicateKey);
    return {
      operation,
      count: all.length,
      message: `every "${operation}" of ${service} failed (${all.length} in all): ${all[0]!.error}`,
      isDecisive: isRepeated || failing.length === byOperation.size || isLostWrite,
    };
  });
}
