/**
 * The rows or documents of an end as items. A row keeps its origin and place when a commit updates
 * it. An input still counts after a service has deleted it, as from an outbox. An output must be
 * there at the end.
 */

import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import type { EndSource, Item } from '../../services/context/end.ts';
import { keyOfFields } from '../../services/context/end.ts';
import type { DeclaredEnd } from '../../services/declared/ends.ts';
import { Ages } from '../../services/flow/old-outputs.ts';
import { loadMachine } from '../../services/load/pace.ts';
import type { Entry } from '../../services/observed/entry.ts';
import type { RowChange, WatchedQuery } from '../../services/observed/watched-query.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import { effectOf } from './effect.ts';
import type { SqlFacts } from './events.ts';
import { isSql, isStored, tellLostResponse, tellTransaction } from './sql-steps.ts';

export class Rows implements EndSource {
  readonly causeOfLoss = 'row-without-output';
  readonly #context: ServiceContext;
  readonly #end: DeclaredEnd;
  readonly #query: WatchedQuery;
  /** Rows that were returned once and no longer count. */
  readonly #removed: { readonly item: Item; readonly change: RowChange }[] = [];
  readonly #byOffset = new Map<number, Entry>();
  readonly #byText = new Map<string, Item[]>();
  /** By offset, when the row got its present content. */
  readonly #changedUs = new Map<number, Micros>();
  #applied = 0;
  #offsets = 0;

  constructor(context: ServiceContext, end: DeclaredEnd) {
    this.#context = context;
    this.#end = end;
    this.#query = context.queries.find((one) => one.serves(end))!;
  }

  get problem(): string | null {
    return this.#query.problem;
  }

  entries(itemOf: (entry: Entry) => Item): Entry[] {
    const { changes } = this.#query;
    try {
      while (this.#applied < changes.length) this.#apply(changes[this.#applied++]!, itemOf);
    } catch (error) {
      // The flow's `id` threw in the middle of a change, so the next call starts over.
      this.#applied = this.#offsets = this.#removed.length = 0;
      this.#byOffset.clear();
      this.#byText.clear();
      throw error;
    }
    return [...this.#byOffset.values()];
  }

  unchangedSinceUs({ record }: Item): Micros | undefined {
    return this.#changedUs.get(record.offset);
  }

  tell(story: Story, { origin }: Item, id: string): StoryStep {
    return tellTransaction(this.#context, story, origin, id);
  }

  insertedAt({ origin }: Item): { server: string; table: string } | undefined {
    const { kind, name } = this.#end;
    if (origin.machine !== loadMachine || !(isSql(origin) || isStored(origin))) return undefined;
    const server = isSql(origin) ? origin.database : origin.server;
    // A trigger may have written the row, so the query names its table.
    const table = kind === 'sql' ? effectOf(name)?.operation.match(/[ .](\w+)$/)?.[1] : name;
    return table === undefined ? undefined : { server, table };
  }

  isUnacknowledged({ origin }: Item): boolean {
    return isSql(origin) && !origin.isAcknowledged;
  }

  tellLostResponse(story: Story, { origin }: Item): boolean {
    return tellLostResponse(this.#context, story, origin);
  }

  tellRemoval(story: Story, id: string): { item: Item; cause: string } | undefined {
    const context = this.#context;
    const found = this.#removed.findLast(({ item }) => item.ids.includes(id));
    if (found === undefined) return undefined;
    const { item, change } = found;
    const committed = this.tell(story, item, id);
    if (!change.isRecovery) {
      story.blame(tellTransaction(context, story, change.origin, null));
      return { item, cause: 'row-deleted' };
    }
    const machine = isSql(change.origin) ? change.origin.database : change.origin.machine;
    const faults = context.disturbances(item.origin.atUs, change.origin.atUs + 1_000);
    const fault = faults.findLast(({ machines }) => machines.includes(machine));
    if (fault !== undefined) story.fault(fault, machine);
    const atUs = Math.max(change.origin.atUs, fault?.toUs ?? 0);
    story.add<SqlFacts>({ machine, atUs }, { did: 'row-lost', record: id });
    story.blame(committed);
    return { item, cause: 'row-lost' };
  }

  #apply(change: RowChange, itemOf: (entry: Entry) => Item): void {
    const gone = change.removed.map((row) => this.#byText.get(row)!.pop()!);
    for (const value of change.added) {
      const key = keyOfFields(JSON.parse(value));
      let entry = { origin: change.origin, record: { key, value, offset: this.#offsets } };
      const { ids } = itemOf(entry);
      const at = gone.findIndex((one) => String(one.ids) === String(ids));
      const [updated] = at < 0 ? [] : gone.splice(at, 1);
      // The first change of a fixture's row is the output, and has its own place in the order.
      const wasFixture =
        updated && !this.#end.isInput && new Ages(this.#context, []).isFixture(updated);
      if (wasFixture) this.#byOffset.delete(updated.record.offset);
      if (updated === undefined || wasFixture) this.#offsets++;
      else
        entry = { origin: updated.origin, record: { key, value, offset: updated.record.offset } };
      this.#byOffset.set(entry.record.offset, entry);
      this.#changedUs.set(entry.record.offset, change.origin.atUs);
      this.#byText.set(value, [...(this.#byText.get(value) ?? []), itemOf(entry)]);
    }
    for (const item of gone) {
      if (this.#end.isInput && !change.isRecovery) continue;
      this.#byOffset.delete(item.record.offset);
      this.#removed.push({ item, change });
    }
  }
}
