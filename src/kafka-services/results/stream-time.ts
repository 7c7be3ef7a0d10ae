/**
 * Bounds on stream time, the highest event time that a task has processed. A task reads the
 * partitions with one number. After a change of key, only equal keys are known to share a task.
 */
import { prefixLength } from '../../base/collections.ts';
import { groupsOf, type Input } from './model.ts';

export interface Bounds {
  readonly least: number;
  readonly most: number;
}

/** The inputs of one partition, each with the highest event time up to it. */
type Lane = { readonly input: Input; readonly time: number }[];

function lanesBy(inputs: readonly Input[], taskOf: (one: Input) => string): (one: Input) => Lane[] {
  const tasks = new Map<string, Lane[]>();
  for (const [task, own] of groupsOf(inputs, taskOf)) {
    const lanes = [...groupsOf(own, ({ lane }) => lane).values()].map((lane) => {
      let time = -Infinity;
      return lane.map((input) => {
        time = Math.max(time, input.time);
        return { input, time };
      });
    });
    tasks.set(task, lanes);
  }
  return (one) => tasks.get(taskOf(one)) ?? [];
}

const highest = (lanes: readonly Lane[], isBefore: (one: Input) => boolean): number =>
  Math.max(
    ...lanes.map(
      (lane) => lane[prefixLength(lane, ({ input }) => isBefore(input)) - 1]?.time ?? -Infinity,
    ),
  );

export class StreamTime {
  readonly #certain: (one: Input) => Lane[];
  readonly #possible: (one: Input) => Lane[];
  readonly #isExact: boolean;

  constructor(inputs: readonly Input[], isRekeyed: boolean, isExact: boolean) {
    const partition = ({ record }: Input): string => String(record.partition);
    const required = inputs.filter(({ excuse }) => excuse === null);
    this.#certain = lanesBy(required, isRekeyed ? ({ key }) => key : partition);
    this.#possible = lanesBy(inputs, isRekeyed ? () => '' : partition);
    this.#isExact = isExact;
  }

  /** Just before `input` is processed. */
  before(input: Input): Bounds {
    const isEarlier = (one: Input): boolean => one.record.offset < input.record.offset;
    const keepsOrder = this.#isExact || input.redeliveries === 0;
    return {
      least: highest(this.#certain(input), (one) => one.lane === input.lane && isEarlier(one)),
      most: highest(this.#possible(input), (one) =>
        one.lane === input.lane && keepsOrder ? isEarlier(one) : one.writtenUs <= input.doneUs,
      ),
    };
  }

  /** In the task of `input`, when everything is processed. */
  atEnd(input: Input): Bounds {
    return {
      least: highest(this.#certain(input), () => true),
      most: highest(this.#possible(input), () => true),
    };
  }
}
