/** Rewrites the numbers of a command that js-redis-server would read differently from Redis. */

/** Their arguments after the key are indexes or counts, unless they are scores. */
const indexed = [
  /^(l(range|trim|index)|[lrs]pop|getrange|substr|[hsz]rand(field|member))$/,
  /^z((rev)?range(byscore|bylex|store)?|remrangebyrank|popmin|popmax)$/,
];
const counted = /^(x(rev)?range|[hsz]?scan)$/;
const float = /^[+-]?((\d+\.?\d*|\.\d+)(e[+-]?\d+)?|inf|0x[\da-f]+)$/i;

/** A 64-bit integer that a JavaScript number cannot hold. */
const isLarge = (word: string): boolean =>
  /^-?[1-9]\d{15,18}$/.test(word) &&
  !Number.isSafeInteger(Number(word)) &&
  BigInt.asIntN(64, BigInt(word)) === BigInt(word);

/** As an index or a count, the result means the same as the word. */
export const clamped = (word: string): string =>
  isLarge(word) ? String(Math.sign(Number(word)) * Number.MAX_SAFE_INTEGER) : word;

const withShortInfinity = (word: string): string =>
  word.replace(/^(\(?)([+-]?)inf(inity)?$/i, (_, open, sign) => `${open}${sign || '+'}inf`);

/** `name` is in lower case. */
export function respelled(name: string, words: readonly string[]): string[] {
  const firstScore = words.findIndex(
    (word, at) => at > 0 && !/^(nx|xx|gt|lt|ch|incr)$/i.test(word),
  );
  const keys = name === 'zrangestore' ? 2 : 1;
  const hasBounds =
    /^z(count|\w*rangebyscore)$/.test(name) ||
    (/^zrange(store)?$/.test(name) && words.slice(keys).some((word) => /^byscore$/i.test(word)));
  return words.map((word, at) => {
    if (at < keys) return word;
    if (
      name === 'zadd'
        ? at >= firstScore && (at - firstScore) % 2 === 0
        : name === 'zincrby' && at === 1
    )
      // The package would read an empty score as 0.
      return float.test(withShortInfinity(word)) ? withShortInfinity(word) : 'nan';
    if (hasBounds && at < keys + 2) return withShortInfinity(word);
    const isCount = counted.test(name) && at > 1 && /^count$/i.test(words[at - 1]!);
    return isCount || indexed.some((one) => one.test(name)) ? clamped(word) : word;
  });
}
