/** Caches a pure function of a string. The cache starts over when it has `most` entries. */
export function memoize<T extends NonNullable<unknown>>(
  compute: (key: string) => T,
  most = 4_096,
): (key: string) => T {
  const results = new Map<string, T>();
  return (key) => {
    let result = results.get(key);
    if (result === undefined) {
      if (results.size >= most) results.clear();
      result = compute(key);
      results.set(key, result);
    }
    return result;
  };
}
