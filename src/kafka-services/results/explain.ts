/** Finds the inputs that a wrong aggregate has counted twice or never. */
import { groupsOf, type Input, type Mismatch } from './model.ts';
import { amountOf, type Compute, isSame, resultOf } from './values.ts';

type Explanation = Pick<Mismatch, 'cause' | 'inputs' | 'role'>;

const mostSteps = 500_000;

export function explain(compute: Compute, inputs: readonly Input[], actual: unknown): Explanation {
  const redelivered = inputs.filter(({ redeliveries }) => redeliveries > 0);
  const lanes = [...groupsOf(inputs, ({ lane }) => lane).values()];
  const without = (run: readonly Input[]): Input[] => {
    const left = new Set(run);
    return inputs.filter((one) => !left.has(one));
  };
  const gives = (all: readonly Input[]): boolean => isSame(resultOf(compute, all), actual);
  // Any records explain a count, so only redeliveries and whole partitions are evidence for one.
  const runs = compute === 'count' ? [] : runsOf(lanes, mostSteps / inputs.length);
  const twice = [redelivered, ...runs].find((run) => gives([...inputs, ...run]));
  if (twice)
    return { cause: 'overcounted', inputs: twice, role: 'It matches if these were counted twice' };
  const never = [...lanes, ...lanes.map(without), ...runs].find((run) => gives(without(run)));
  if (never)
    return { cause: 'undercounted', inputs: never, role: 'It matches if these were never counted' };
  const grows =
    compute === 'count' || ('sum' in compute && inputs.every((one) => amountOf(compute, one) >= 0));
  if (!grows || typeof actual !== 'number') return { cause: 'wrong-value', inputs, role: 'Inputs' };
  if (actual < Number(resultOf(compute, inputs)))
    return { cause: 'undercounted', inputs, role: 'Some of these were never counted' };
  return redelivered.length > 0
    ? { cause: 'overcounted', inputs: redelivered, role: 'These were delivered more than once' }
    : { cause: 'overcounted', inputs, role: 'Some of these were counted twice' };
}

/** Consecutive inputs of one partition, the shortest runs first. */
function runsOf(lanes: readonly Input[][], most: number): Input[][] {
  const runs: Input[][] = [];
  for (let length = 1; length <= 100; length++)
    for (const lane of lanes)
      for (let at = 0; at + length <= lane.length && runs.length < most; at++)
        runs.push(lane.slice(at, at + length));
  return runs;
}
