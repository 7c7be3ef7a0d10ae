import { median } from '../cost.ts';
import type { BenchRow } from '../row.ts';

/** Side 0 is the other commit. The sides take turns to go first. */
export async function inPairs(
  pairs: number,
  unit: string,
  secondsOf: (side: number, pair: number) => Promise<number>,
): Promise<BenchRow[]> {
  const seconds: [number[], number[]] = [[], []];
  for (let pair = 0; pair < pairs; pair++)
    for (const side of [pair % 2, 1 - (pair % 2)]) seconds[side]!.push(await secondsOf(side, pair));
  const [theirs, ours] = seconds;
  const ratios = theirs.map((one, pair) => one / ours[pair]!);
  const range = [Math.min, Math.max].map((end) => end(...ratios).toFixed(2)).join(' to ');
  return [
    { name: 'that commit', value: median(theirs), unit },
    { name: 'this tree', value: median(ours), unit },
    { name: 'relative speed', value: median(ratios), unit: `× (${range})` },
  ];
}
