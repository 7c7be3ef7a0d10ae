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
