/** One run of a function or of a loop's body, and the inputs that it works for. */
import { union, type Work } from './work.ts';

export class Scope {
  /** The scope around a loop's body, in the same function. */
  readonly outer: Scope | null;
  /** The number of the loop's site; -1 for a function. */
  readonly loop: number;
  /** It only looks at a value that an input has left behind, as the eviction of a cache does. */
  isBorrowed: boolean;
  #work: Work | null;
  #touched: Work[] = [];

  constructor(work: Work | null, isBorrowed: boolean, outer: Scope | null = null, loop = -1) {
    this.#work = work;
    this.isBorrowed = isBorrowed;
    this.outer = outer;
    this.loop = loop;
  }

  get work(): Work | null {
    if (this.#touched.length > 0) this.#work = union([this.#work, ...this.#touched.splice(0)]);
    return this.#work;
  }

  set work(work: Work | null) {
    this.#touched = [];
    this.#work = work;
  }

  /** Whether it began with these inputs. It is cheaper than `work` while a loop touches others. */
  has(work: Work): boolean {
    return this.#work?.includes(work) === true;
  }

  get isFree(): boolean {
    return this.#work?.isWeak ?? true;
  }

  /** It has used the data of other inputs, as a flush does. From now on it works for them too. */
  touch(work: Work): void {
    if (!this.has(work)) this.#touched.push(work);
  }
}
