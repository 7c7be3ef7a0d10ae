/** Decides for which inputs each write was made. */

import { groupBy } from '../../base/collections.ts';
import type { ServiceContext } from '../../services/context.ts';
import { doneFor } from '../../services/effects/effects.ts';
import type { Input } from './inputs.ts';
import type { Attempt } from './writes.ts';

const mostWordLength = 100;

/** A short number could be a count or an offset. */
const valuesIn = (text: string): string[] =>
  (text.match(/[\w-]+/g) ?? []).filter(
    (word) => word.length <= mostWordLength && /\d/.test(word) && !/^-?\d{1,4}$/.test(word),
  );

/** `order-o7` has the value `o7`. */
const withParts = (word: string): string[] => [
  word,
  ...[...word.matchAll(/[-_]/g)].flatMap(({ index }) => [
    word.slice(0, index),
    word.slice(index + 1),
  ]),
];

/**
 * Adds each attempt to its inputs. A value that only one input has decides, because it passes
 * through tables, files and real processes. Otherwise the recorded handling does.
 */
export function attribute(
  { processes }: ServiceContext,
  inputs: readonly Input[],
  attempts: readonly Attempt[],
): void {
  for (const [service, own] of groupBy(inputs, (one) => one.service)) {
    const byValue = new Map<string, Input | null>();
    for (const input of own)
      for (const value of new Set(valuesIn(input.text)))
        byValue.set(value, byValue.has(value) ? null : input);
    const byHandling = new Map(own.flatMap((input) => input.handlings.map((one) => [one, input])));
    for (const attempt of attempts) {
      const { origin, text } = attempt;
      if (processes.of(origin)?.service !== service) continue;
      const handlings = origin[doneFor]?.handlings ?? [];
      const handled = handlings.flatMap((one) => byHandling.get(one) ?? []);
      const named = valuesIn(text)
        .flatMap(withParts)
        .flatMap((value) => byValue.get(value) ?? [])
        .filter(({ receipts }) => receipts[0]!.atUs <= origin.atUs);
      // Such as the reply to its output, which another service may have lost.
      const isForOther =
        handled.length === 0 && handlings.some(({ input }) => input.kind === 'message');
      for (const input of new Set(named.length > 0 ? named : handled))
        input.attempts.push(isForOther ? { ...attempt, isSecondary: true } : attempt);
    }
  }
}
