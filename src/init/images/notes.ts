/** What the user must know about a draft: the keys that it does not use, and what to check. */

export interface Unused {
  /** The name of a Compose service. Empty for a top-level key. */
  readonly owner: string;
  /** Such as `healthcheck.interval`. Empty for the whole service. */
  readonly key: string;
  readonly reason: string;
}

export class Notes {
  readonly #unused = new Map<string, Unused>();
  readonly #todos = new Set<string>();

  get allUnused(): Unused[] {
    return [...this.#unused.values()];
  }

  get todos(): string[] {
    return [...this.#todos];
  }

  /** The first reason for a key stays. */
  unused(owner: string, key: string, reason: string): void {
    const id = JSON.stringify([owner, key]);
    if (!this.#unused.has(id)) this.#unused.set(id, { owner, key, reason });
  }

  todo(text: string): void {
    this.#todos.add(text);
  }
}
