/**
 * The rows of a SQL end as items. A row keeps its origin and place when a commit updates it. An
 * input still counts after a service has deleted it, as from an outbox. An output must be there at
 * the end.
 */
import type { EventOrigin } from '../../history/observed.ts';
import type { Item } from './items.ts';
import type { RowChange } from './watched-query.ts';

export type MakeItem = (row: string, origin: EventOrigin, offset: number) => Item;

export class Rows {
  /** Rows that were returned once and no longer count. */
  readonly removed: { readonly item: Item; readonly change: RowChange }[] = [];
  readonly #byOffset = new Map<number, Item>();
  readonly #byText = new Map<string, Item[]>();
  #applied = 0;
  #offsets = 0;

  items(changes: readonly RowChange[], make: MakeItem): Item[] {
    while (this.#applied < changes.length) this.#apply(changes[this.#applied++]!, make);
    return [...this.#byOffset.values()];
  }

  #apply(change: RowChange, make: MakeItem): void {
    const gone = change.removed.map((row) => this.#byText.get(row)!.pop()!);
    for (const row of change.added) {
      let item = make(row, change.origin, this.#offsets);
      const at = gone.findIndex(({ ids }) => String(ids) === String(item.ids));
      const [updated] = at < 0 ? [] : gone.splice(at, 1);
      if (updated === undefined) this.#offsets++;
      else item = make(row, updated.origin, updated.record.offset);
      this.#byOffset.set(item.record.offset, item);
      this.#byText.set(row, [...(this.#byText.get(row) ?? []), item]);
    }
    for (const item of gone) {
      if (item.end.isInput && !change.isRecovery) continue;
      this.#byOffset.delete(item.record.offset);
      this.removed.push({ item, change });
    }
  }
}
