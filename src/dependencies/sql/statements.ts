/** Finds the statements of a service that always fail. */

import type { ServiceContext } from '../../services/context/context.ts';
import type { FailingOperation } from '../../services/context/dependency.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { effectOf } from './effect.ts';
import type { SqlEvent } from './events.ts';

/** Errors that follow from a fault, or from an earlier error of the transaction. */
const transient = /^(08|25P02|40|53|57|58|70100|HY000 Lock wait)/;
const duplicateKey = /^(23505|23000 Duplicate|E11000)/;
/** A statement that one process repeats this often is part of its regular work. */
const leastRepeats = 3;

export interface Attempt extends EventOrigin {
  readonly operation: string;
  readonly error: string | null;
}

/** The kinds of statement, such as `INSERT orders`, of which none succeeded. */
export function failingStatements(
  context: ServiceContext,
  service: string,
  kind: string,
): FailingOperation[] {
  const attempts = context.effects.of<SqlEvent>('sql').flatMap((event) => {
    if (event.step !== 'statement' || context.declared.get(event.database)?.kind !== kind)
      return [];
    const operation = effectOf(event.text)?.operation;
    const isFault = event.isInjected || transient.test(event.error ?? '');
    return operation === undefined || isFault ? [] : [{ ...event, operation }];
  });
  return failingAmong(context, service, attempts);
}

export function failingAmong(
  { processes }: ServiceContext,
  service: string,
  attempts: readonly Attempt[],
): FailingOperation[] {
  const own = attempts.filter((one) => processes.of(one)?.service === service);
  const byOperation = Map.groupBy(own, ({ operation }) => operation);
  const failing = [...byOperation].filter(([, all]) => all.every(({ error }) => error !== null));
  return failing.map(([operation, all]) => {
    const isRepeated = processes.all.some(
      (one) => all.filter((event) => processes.of(event) === one).length >= leastRepeats,
    );
    const isLostWrite =
      /^(INSERT|UPDATE|MERGE|REPLACE|findAndModify)/i.test(operation) &&
      !duplicateKey.test(all[0]!.error!);
    return {
      operation,
      count: all.length,
      message: `every "${operation}" of ${service} failed (${all.length} in all): ${all[0]!.error}`,
      isDecisive: isRepeated || failing.length === byOperation.size || isLostWrite,
    };
  });
}
