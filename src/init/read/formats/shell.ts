/** Splits shell text into the words of its commands. Conditions and loops are not evaluated. */

const token =
  /#.*|\d?[<>]+&?[ \t]*[^\s;&|]+|&&|\|\||[;&|\n]|(?:"(?:\\.|[^"\\])*"|'[^']*'|\\.|[^\s;&|()"'])+/g;

export function commandsIn(text: string): string[][] {
  const commands: string[][] = [];
  let words: string[] = [];
  for (const [word] of `${text.replaceAll('\\\n', ' ')}\n`.matchAll(token)) {
    if (/^[;&|\n]/.test(word)) {
      if (words.length > 0) commands.push(words);
      words = [];
    } else if (!/^(#|\d?[<>])/.test(word)) words.push(unquote(word));
  }
  return commands;
}

/** Shell text that splits into `words` again. */
export const quoted = (words: readonly string[]): string =>
  words.map((word) => `"${word.replace(/["\\]/g, '\\$&')}"`).join(' ');

const unquote = (word: string): string =>
  word.replace(
    /"((?:\\.|[^"\\])*)"|'([^']*)'|\\(.)/g,
    (_, double, single, escaped) => double?.replace(/\\(["\\$])/g, '$1') ?? single ?? escaped,
  );

/**
 * Separates the leading options from the other words. An option takes the next word as its value
 * if it matches `withValue`.
 */
export function splitOptions(
  words: readonly string[],
  withValue: RegExp,
): { values(name: RegExp): string[]; rest: string[] } {
  const options: [string, string][] = [];
  const rest = [...words];
  while (rest[0]?.startsWith('-')) {
    const [name = '', value] = rest.shift()!.split(/=(.*)/);
    options.push([name, value ?? (withValue.test(name) ? (rest.shift() ?? '') : '')]);
  }
  return {
    rest,
    values: (name) => options.filter(([one]) => name.test(one)).map(([, value]) => value),
  };
}
