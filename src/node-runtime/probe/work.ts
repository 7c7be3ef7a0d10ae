/**
 * What a process did for its inputs, as instrumented code records it. A `Handling` is one input in
 * one process. A `Work` is the handlings that some code ran for: one, or those of a batch.
 */
import type { SourceSite } from './probe.ts';

export type Input =
  | {
      readonly kind: 'message';
      readonly topic: string;
      readonly partition: number;
      readonly offset: number;
    }
  /** `peer` is the client's machine and port. */
  | { readonly kind: 'request'; readonly method: string; readonly peer: string }
  /** Part of what an `await` at `site` returned, outside the handling of a message or request. */
  | {
      readonly kind: 'row';
      readonly value: unknown;
      readonly site: SourceSite;
      readonly parent: Work | null;
    };

export interface Handling {
  readonly input: Input;
  readonly atUs: number;
  /** The first is its own. The others are batches that include it. */
  readonly works: Work[];
}

export interface WorkStep {
  /**
   * `branch`: a `return`, `continue` or `break` under a condition. `store`: a value went into a
   * collection or a queue. `promise`: a call returned one, and the line did not await it.
   * `discard`: a line removed the value from its collection without using it.
   */
  readonly did: 'enter' | 'line' | 'branch' | 'log' | 'throw' | 'catch' | 'discard' | OpenKind;
  readonly site: SourceSite | null;
  readonly atUs: number;
  /** Its position among the steps of the process. */
  readonly order: number;
  /** When the `await` ended, the timer fired or the value was taken. Infinity until then. */
  endUs: number;
  /** An `await` that ended without an error. */
  isOk?: boolean;
  /** The error, or the printed text. */
  text?: string | undefined;
  /** The call whose result an `await` or a `promise` is. */
  call?: SourceSite | null | undefined;
  promise?: object;
  /** A `promise` that nothing can await. */
  isDropped?: boolean;
  /** An `await` after which its function awaits nothing more. */
  isLast?: boolean;
  /** An `await` for another record of the batch. */
  isForOther?: boolean;
  /** A `store` into an array, a Map or a Set. */
  isInMemory?: boolean;
  /** For such a `store`, the collection and the value. */
  held?: readonly [collection: object, value: unknown] | undefined;
  /** An open `store` of the same value, which ends with this one. */
  earlier?: WorkStep | undefined;
  /** A `branch` in a synchronous function. */
  isInHelper?: boolean;
  /** A `line` that reads an entry in memory: the other work that last wrote it, and where. */
  written?: { readonly work: Work; readonly site: SourceSite; readonly atUs: number };
}

type OpenKind = 'await' | 'promise' | 'timer' | 'store';

export class Work {
  readonly handlings: readonly Handling[];
  /** It is for rows only. */
  readonly isWeak: boolean;
  readonly steps: WorkStep[] = [];
  /** The rows that were read for it. */
  readonly reads: Handling[] = [];
  /** The last statement that ran, outside synchronous helpers. */
  last: WorkStep | null = null;
  /** The last call that was given one of its values. */
  lastGiven: WorkStep | null = null;
  #members: ReadonlySet<Handling> | undefined;

  constructor(handlings: readonly Handling[]) {
    this.handlings = handlings;
    this.isWeak = handlings.every(({ input }) => input.kind === 'row');
    for (const { works } of handlings) works.push(this);
  }

  includes(other: Work): boolean {
    if (other === this) return true;
    if (other.handlings.length > this.handlings.length) return false;
    if (this.handlings.length === 1) return this.handlings[0] === other.handlings[0];
    this.#members ??= new Set(this.handlings);
    return other.handlings.every((one) => this.#members!.has(one));
  }
}

/** Equal sets of handlings give the same Work. Null for none. */
export function union(works: readonly (Work | null)[]): Work | null {
  const given = [...new Set(works)].filter((one) => one !== null);
  if (given.length < 2) return given[0] ?? null;
  const all = new Set(given.flatMap(({ handlings }) => handlings));
  const isSame = ({ handlings }: Work): boolean =>
    handlings.length === all.size && handlings.every((one) => all.has(one));
  return given.at(-1)!.handlings[0]!.works.findLast(isSame) ?? new Work([...all]);
}
