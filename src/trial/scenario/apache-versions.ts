/** Versions of Apache Kafka, and ranges of them. */

const numberOf = (version: string): number => {
  const [major = 0, minor = 0, patch = 0] = version
    .split('.')
    .map((one) => Number.parseInt(one, 10));
  return (major * 1_000 + minor) * 1_000 + patch;
};

export const isBefore = (version: string, other: string): boolean =>
  numberOf(version) < numberOf(other);

const bound = /^(>=|<)(\d+\.\d+(?:\.\d+)?)$/;

/** Splits `breaksOnApache` into a property and a range such as `>=4.0 <4.0.2 || >=4.1 <4.1.1`. */
export function expectationOf(text: string): { property: string; range: string } {
  const at = text.search(/ +[<>=^~\d]/);
  return at < 0
    ? { property: text, range: '' }
    : { property: text.slice(0, at), range: text.slice(at) };
}

const boundsOf = (range: string): string[][] =>
  range.split('||').map((one) => one.trim().split(/ +/));

export const isRange = (range: string): boolean =>
  range === '' ||
  boundsOf(range)
    .flat()
    .every((one) => bound.test(one));

/**
 * Returns the property that a scenario expects Kafka `version` to violate, if any. `text` is the
 * scenario's `breaksOnApache`: a property name and an optional range of versions.
 */
export function expectedOn(version: string, text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const { property, range } = expectationOf(text);
  const holds = (one: string): boolean =>
    isBefore(version, bound.exec(one)![2]!) === one.startsWith('<');
  return range === '' || boundsOf(range).some((all) => all.every(holds)) ? property : undefined;
}
