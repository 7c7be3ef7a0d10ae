/**
 * Libraries add methods such as `delay` to `Promise` unless it has them. `Promise` is shared, so a
 * process would get those of an earlier one, whose timers no longer fire. Each process's additions
 * are therefore taken off when another process runs.
 */
type Members = Record<string, unknown>;

const targets = [Promise, Promise.prototype] as unknown as readonly Members[];
const ofRuntime = new Set(targets.flatMap((target) => Object.keys(target)));

export class PromiseAdditions {
  static #installed: PromiseAdditions | null = null;
  readonly #removed: [target: Members, name: string, value: unknown][] = [];

  /** Call it before code of the process runs. */
  install(): void {
    const previous = PromiseAdditions.#installed;
    if (previous === this) return;
    PromiseAdditions.#installed = this;
    if (previous !== null) previous.#remove();
    if (this.#removed.length === 0) return;
    for (const [target, name, value] of this.#removed.splice(0)) target[name] = value;
  }

  #remove(): void {
    for (const target of targets) {
      for (const name in target) {
        const value = target[name];
        if (
          !ofRuntime.has(name) &&
          Object.hasOwn(target, name) &&
          Reflect.deleteProperty(target, name)
        )
          this.#removed.push([target, name, value]);
      }
    }
  }
}
