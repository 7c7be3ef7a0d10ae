/** What the comparisons of results take and return. They are pure functions. */
import type { Micros } from '../../base/ids.ts';
import type { Excuse } from '../../harness/check/excuse.ts';
import type { FlowRecord } from '../../services/declared/flow.ts';
import type { WarningRule } from '../../services/findings/warning-rules.ts';
import { textOf } from '../../services/flow/content.ts';
import { CallbackError } from '../../services/flow/items.ts';

export interface Input {
  readonly record: FlowRecord;
  /** In a join, 0 is the left side and 1 the right. */
  readonly side: number;
  /** Its partition. The inputs of a lane are processed in order. */
  readonly lane: string;
  readonly key: string;
  readonly time: number;
  readonly writtenUs: Micros;
  /** When its offset was committed after its last delivery; Infinity if it never was. */
  readonly doneUs: Micros;
  readonly redeliveries: number;
  /** Why it may be left out in any order of processing. */
  readonly excuse: Excuse | null;
}

export interface Output {
  readonly record: FlowRecord;
  readonly key: string;
  /** Null without windows. */
  readonly start: number | null;
  readonly end: number | null;
  readonly value: unknown;
}

/** Inputs and outputs are in the order in which they were written. */
export interface Observed {
  readonly inputs: readonly Input[];
  readonly outputs: readonly Output[];
  /** By key, the redeliveries from topics between the input and the output. */
  readonly relayed: ReadonlyMap<string, number>;
}

export interface Mismatch {
  readonly cause:
    | 'missing'
    | 'unexpected'
    | 'repeated'
    | 'early'
    | 'overcounted'
    | 'undercounted'
    | 'wrong-value';
  readonly key: string;
  readonly window: string;
  readonly expected: string;
  readonly actual: string;
  readonly inputs: readonly Input[];
  /** How `inputs` relate to the mismatch, such as "Counted twice". */
  readonly role: string;
  readonly output: Output | undefined;
}

export class Comparison {
  /** The results that were compared with an expected value. */
  checked = 0;
  readonly mismatches: Mismatch[] = [];
  readonly accepted: { readonly why: Excuse | WarningRule; readonly message: string }[] = [];
  /** Results with too many possible values to decide. */
  readonly undecided: string[] = [];
}

export { textOf };

export const placeOf = ({ topic, partition, offset }: FlowRecord): string =>
  `${topic}-${partition} offset ${offset}`;

/** Runs a callback of the user. Throws CallbackError. */
export function guarded<T>(name: string, record: FlowRecord, call: (record: FlowRecord) => T): T {
  try {
    return call(record);
  } catch (error) {
    throw new CallbackError(`${name} failed for ${placeOf(record)}: ${String(error)}`);
  }
}

export function finite(given: unknown): number {
  if (Number.isFinite(given)) return given as number;
  throw new Error(`expected a number, not ${String(given)}`);
}

export function groupsOf<T>(all: readonly T[], keyOf: (one: T) => string): Map<string, T[]> {
  const groups = new Map<string, T[]>();
  for (const one of all) {
    const key = keyOf(one);
    if (!groups.get(key)?.push(one)) groups.set(key, [one]);
  }
  return groups;
}
