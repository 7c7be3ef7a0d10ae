/** Finds the texts that contain an id. */

import { appendTo, groupBy } from '../../../base/collections.ts';

export const wordsOf = (text: string): string[] => text.match(/[a-z\d]+/gi) ?? [];

export function hasWord(
  text: string,
  word: string,
  before = '(?<![a-zA-Z\\d])',
  after = '(?![a-zA-Z\\d])',
): boolean {
  if (!text.includes(word)) return false;
  return new RegExp(`${before}${word.replace(/\W/g, '\\$&')}${after}`).test(text);
}

/**
 * A short number could be any other value, so it counts only as the JSON field `id`. `order-1-2`
 * and `pre-order-1` are other ids than `order-1`.
 */
export const mentions = (text: string, id: string): boolean =>
  hasWord(
    text,
    id,
    /^\d{1,4}$/.test(id) ? '"id": ?"?' : '(?<![a-zA-Z\\d][-_]?)',
    '(?![-_]?[a-zA-Z\\d]|\\.\\d)',
  );

/** Returns a function that lists those of `ids` which a text contains. */
export function idFinder(ids: readonly string[]): (text: string) => string[] {
  const counts = groupBy(ids.flatMap(wordsOf), (word) => word);
  const rarest = (id: string): string | undefined =>
    wordsOf(id).sort((a, b) => counts.get(a)!.length - counts.get(b)!.length)[0];
  const byWord = groupBy(ids, rarest);
  return (text) =>
    [...new Set(wordsOf(text))].flatMap((word) =>
      (byWord.get(word) ?? []).filter((id) => mentions(text, id)),
    );
}

/** Returns a lookup by id, which keeps the order of `all`. */
export function byMention<T>(all: readonly T[], textOf: (one: T) => string): (id: string) => T[] {
  const byWord = new Map<string, T[]>();
  for (const one of all)
    for (const word of new Set(wordsOf(textOf(one)))) appendTo(byWord, word, one);
  return (id) => {
    const lists = wordsOf(id).map((word) => byWord.get(word) ?? []);
    const [fewest = []] = lists.sort((a, b) => a.length - b.length);
    return fewest.filter((one) => mentions(textOf(one), id));
  };
}
