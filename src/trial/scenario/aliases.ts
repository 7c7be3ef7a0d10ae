/** Maps the names that a scenario may use to the ones that a checked scenario stores. */

import * as z from 'zod';
import { propertyId } from '../../kafka-suite/checks/names.ts';
import { expectationOf } from '../apache/versions.ts';
import type { OwnJudging } from '../checks/contract.ts';

/** `'random'` or `'none'`. `'drawn'` is an alias of `'random'`, and the value that is stored. */
export const randomOrNone = z
  .enum(['random', 'none', 'drawn'])
  .transform((value) => (value === 'none' ? value : ('drawn' as const)));

interface Aliased {
  readonly checks?: OwnJudging | undefined;
  readonly judge: OwnJudging;
  readonly breaks?: string | undefined;
  readonly breaksOnApache?: string | undefined;
  readonly mayBreak: readonly string[];
}

/**
 * Merges `checks` into `judge` and replaces property names by their ids. A custom property that
 * has the same name as a built-in one's display name keeps that name.
 */
export function resolveAliases<Given extends Aliased>({ checks, ...given }: Given): Given {
  const merged = <T>(pick: (from: OwnJudging) => readonly T[]): readonly T[] =>
    checks === undefined ? pick(given.judge) : [...new Set([given.judge, checks].flatMap(pick))];
  const judge = {
    ...given.judge,
    properties: merged((from) => from.properties),
    checkers: merged((from) => from.checkers),
    invariants: merged((from) => from.invariants),
  };
  const idOf = (name: string): string =>
    judge.properties.some((own) => own.name === name) ? name : propertyId(name);
  return {
    ...given,
    judge,
    ...(given.breaks === undefined ? {} : { breaks: idOf(given.breaks) }),
    ...(given.breaksOnApache && {
      breaksOnApache:
        idOf(expectationOf(given.breaksOnApache).property) +
        expectationOf(given.breaksOnApache).range,
    }),
    mayBreak: given.mayBreak.map(idOf),
  } as unknown as Given;
}
