/** Pairs a released alternative or overload with the current one that is most like it. */
import type { Shapes, Union } from './shapes.ts';

/** Overloads can differ only in a nested member of an argument. */
const mostDepth = 5;

export class Successors {
  readonly #released: Shapes;
  readonly #current: Shapes;
  readonly #known = new Map<string, number>();

  constructor(released: Shapes, current: Shapes) {
    this.#released = released;
    this.#current = current;
  }

  /** Undefined if no alternative of `union` has a kind and tags that fit. */
  of(index: number, union: Union, isRead: boolean): number | undefined {
    const { kind } = this.#released[index]!;
    const candidates = indicesIn(union).filter((one) => {
      const other = this.#current[one]!.kind;
      return isRead ? isSubkind(other, kind) : isSubkind(kind, other);
    });
    const likeness = (one: number): number => this.#likeness(index, one, mostDepth);
    return candidates
      .filter((one) => this.#keepsTags(index, one))
      .sort((a, b) => likeness(b) - likeness(a))[0];
  }

  /** A tag is a member with one string literal, such as the `kind` of a fault. */
  #keepsTags(before: number, after: number): boolean {
    return Object.entries(this.#released[before]!.parts).every(([step, was]) => {
      if (was.length !== 1 || !isText(was[0]!)) return true;
      const is = this.#current[after]!.parts[step];
      return is === undefined || is.includes(was[0]!) || !is.every(isText);
    });
  }

  /** The similarity from 0 to 1, where 1 means equal down to `depth`. */
  #likeness(before: number, after: number, depth: number): number {
    const [was, is] = [this.#released[before]!, this.#current[after]!];
    if (was.kind !== is.kind || !this.#keepsTags(before, after)) return 0;
    if (depth === 0) return 1;
    const key = `${before} ${after} ${depth}`;
    if (this.#known.has(key)) return this.#known.get(key)!;
    const scores = Object.entries(was.parts).map(([step, old]) => {
      const union = is.parts[step];
      if (union === undefined) return 0;
      const kept = old.map((one) =>
        typeof one === 'string'
          ? Number(union.includes(one))
          : Math.max(0, ...indicesIn(union).map((next) => this.#likeness(one, next, depth - 1))),
      );
      const isAlike =
        old.length === union.length && was.optional.includes(step) === is.optional.includes(step);
      return 0.2 + 0.79 * mean(kept) + (isAlike ? 0.01 : 0);
    });
    // Additions are usually compatible, so they count much less than losses.
    const added = Object.keys(is.parts).filter((step) => !(step in was.parts));
    this.#known.set(key, mean(scores) * 0.999 ** added.length);
    return this.#known.get(key)!;
  }
}

const indicesIn = (union: Union): number[] => union.filter((one) => typeof one === 'number');

const isText = (one: string | number): boolean => String(one).startsWith('"');

const mean = (values: readonly number[]): number =>
  values.length === 0 ? 1 : values.reduce((sum, one) => sum + one) / values.length;

const isSubkind = (kind: string, of: string): boolean =>
  of === kind || of === `Readonly${kind}` || (kind === 'class' && of === 'object');
