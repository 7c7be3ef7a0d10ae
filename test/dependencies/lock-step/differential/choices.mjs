import seedrandom from 'seedrandom';

export function choices(seed) {
  const random = seedrandom(seed);
  const int = (bound) => Math.floor(random() * bound);
  /** A function among the values is called. */
  function pick(...values) {
    const value = values[int(values.length)];
    return typeof value === 'function' ? value() : value;
  }
  return { int, pick, some: (make) => Array.from({ length: 1 + int(3) }, make) };
}
