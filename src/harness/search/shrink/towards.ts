const mostTried = 4;

/** The goal first, then half of the way to it, and so on: as fast-check shrinks an integer. */
export function towards(goal: number, value: number): number[] {
  const values: number[] = [];
  let gap = value - goal;
  while (Math.abs(gap) >= 1 && values.length < mostTried) {
    values.push(value - gap);
    gap = Math.trunc(gap / 2);
  }
  return values;
}
