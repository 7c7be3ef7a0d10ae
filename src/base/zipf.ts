/** Choices ranks from a Zipf distribution: rank k, from 0, has the weight 1 / (k + 1)^skew. */

/** Uses only operations that IEEE 754 defines exactly, so all engines get the same result. */
function power(base: number, exponent: number): number {
  let result = 1;
  let rest = exponent;
  for (; rest >= 1; rest--) result *= base;
  for (let root = Math.sqrt(base), part = 0.5; rest > 1e-6; root = Math.sqrt(root), part /= 2) {
    if (rest < part) continue;
    result *= root;
    rest -= part;
  }
  return result;
}

export class Zipf {
  /** The sum of the weights up to and including each rank. */
  readonly #sums: Float64Array;

  constructor(count: number, skew: number) {
    this.#sums = new Float64Array(count);
    let sum = 0;
    for (let rank = 0; rank < count; rank++) {
      sum += 1 / power(rank + 1, skew);
      this.#sums[rank] = sum;
    }
  }

  generate(random: { next(): number }): number {
    const sums = this.#sums;
    const point = random.next() * sums[sums.length - 1]!;
    let [low, high] = [0, sums.length - 1];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (sums[middle]! > point) high = middle;
      else low = middle + 1;
    }
    return low;
  }
}
