/**
 * Shell text: its commands, words, quotes and variables. Conditions and loops are not evaluated.
 * The package shell-quote cannot read a script, because it takes a line break for a space.
 */

export type Env = Record<string, string>;

export const maxValueLength = 65_536;
/** Text whose braces are balanced, up to this depth. */
const nested = (depth: number): string =>
  depth === 0 ? '[^{}]*' : `(?:[^{}]|\\{${nested(depth - 1)}\\})*`;
const reference = new RegExp(
  String.raw`\$(?:\$|([A-Za-z_]\w*)|\{(\w+)(?:(:?)([-+?])(${nested(5)}))?\})`,
  'g',
);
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

/** Splits at white space outside quotes. Operators are part of a word, and quotes stay. */
export const wordsOf = (text: string, sign = '\\'): string[] =>
  text.match(new RegExp(`(?:${inQuotes(sign)}|\\$\\{[^}]*\\}|\\S)+`, 'gs')) ?? [];

const inQuotes = (sign: string): string =>
  `"((?:\\${sign}.|[^"\\${sign}])*)"|'([^']*)'|\\${sign}(.)`;

/** Removes quotes and the escape `sign`. `expand` gets each reference outside single quotes. */
export function unquote(text: string, expand = (all: string): string => all, sign = '\\'): string {
  const variable = /\$\w+|\$\{(?:[^{}]|\{[^{}]*\})*\}/.source;
  const inner = new RegExp(`\\${sign}(["$\\${sign}])|${variable}`, 'g');
  return text.replace(
    new RegExp(`${inQuotes(sign)}|${variable}`, 'gs'),
    (all, double?: string, single?: string, escaped?: string) =>
      double?.replace(inner, (part, plain?: string) => plain ?? expand(part)) ??
      single ??
      escaped ??
      expand(all),
  );
}

/** Replaces `$NAME`, `${NAME}`, `${NAME:-default}` and `${NAME:+other}` as Compose does. */
export function interpolate(text: string, env: Env, unset = (_name: string): string => ''): string {
  let size = 0;
  return text
    .replace(reference, (all, bare, braced, colon, operator, other) => {
      if (all === '$$') return '$';
      if (size > maxValueLength) return '';
      const name: string = bare ?? braced;
      const value = Object.hasOwn(env, name) ? env[name] : undefined;
      const isSet = colon ? Boolean(value) : value !== undefined;
      if (operator === '+' && !isSet) return '';
      const usesOther = operator === '+' || (operator === '-' && !isSet);
      const filled = usesOther ? interpolate(other, env, unset) : (value ?? unset(name));
      size += filled.length;
      return filled;
    })
    .slice(0, maxValueLength);
}
