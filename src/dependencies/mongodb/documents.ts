/** The committed documents of one machine, for flows and invariants. */

import { getOrCreate } from '../../base/collections.ts';
import { noteExpiry } from '../../services/checks/expired-writes.ts';
import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { Invariant } from '../sql/invariant.ts';
import { partsOf } from './commands.ts';
import type { Change } from './oplog.ts';
import type { MongoInvariant } from './options.ts';

export class Documents {
  /** The collections from which something was deleted. */
  readonly emptied = new Set<string>();
  readonly #trial: DependencyTrial;
  readonly #invariants: readonly (readonly [MongoInvariant, Invariant])[];
  /** By namespace and id. */
  readonly #stored = new Map<string, Map<string, { readonly text: string; parsed?: object }>>();

  constructor(trial: DependencyTrial, invariants: readonly MongoInvariant[]) {
    this.#trial = trial;
    this.#invariants = invariants.map((one) => [one, new Invariant(trial, one)]);
  }

  /** `changes` are those of one command. For a flow, a document that has expired has arrived. */
  apply(changes: readonly Change[], origin: EventOrigin, isExpiry = false): void {
    this.#store(changes, origin, isExpiry, false);
    if (changes.length > 0) this.#evaluate(origin);
  }

  /**
   * For what one read of a real server has found. Invariants see only the state after all of it.
   */
  applyAll(byOrigin: ReadonlyMap<EventOrigin, readonly Change[]>, isRecovery: boolean): void {
    for (const [origin, changes] of byOrigin) this.#store(changes, origin, false, isRecovery);
    if (byOrigin.size > 0) this.#evaluate([...byOrigin.keys()].at(-1)!);
  }

  #store(
    changes: readonly Change[],
    origin: EventOrigin,
    isExpiry: boolean,
    isRecovery: boolean,
  ): void {
    const { name, queries, context } = this.#trial;
    for (const [namespace, id, text] of changes) {
      const [database, collection] = partsOf(namespace);
      const stored = getOrCreate(this.#stored, namespace, () => new Map());
      const before = (id === null ? [...stored.values()] : [stored.get(id)]).flatMap(
        (one) => one?.text ?? [],
      );
      if (id === null) stored.clear();
      else if (text === null) stored.delete(id);
      else stored.set(id, { text });
      if (text === null) this.emptied.add(collection);
      else if (origin.machine !== name)
        context.effects.writes.of('dependency', name).add({
          origin,
          name: collection,
          type: 'document',
          record: { key: collection, value: text },
        });
      if (isExpiry) noteExpiry(context, name, collection);
      for (const query of isExpiry ? [] : queries)
        if (
          query.sql === collection &&
          [name, `${name}/${database}`].includes(query.database ?? name)
        )
          query.replace(before, text === null ? [] : [text], origin, isRecovery);
    }
  }

  /** `found` comes from a final read. No document that it has is reported as lost. */
  conclude(found: readonly Change[], origin: EventOrigin): void {
    this.apply(
      found.filter(([name, id, text]) => this.#stored.get(name)?.get(id!)?.text !== text),
      origin,
    );
    this.#evaluate(origin);
    for (const [, invariant] of this.#invariants) invariant.conclude();
  }

  #evaluate(origin: EventOrigin): void {
    // biome-ignore lint/suspicious/noExplicitAny: documents have the user's shape
    const find = (wanted: string): any[] =>
      [...this.#stored]
        .filter(([namespace]) => [namespace, partsOf(namespace)[1]].includes(wanted))
        .flatMap(([, all]) =>
          [...all.values()].map((one) => (one.parsed ??= JSON.parse(one.text))),
        );
    for (const [{ holds }, invariant] of this.#invariants) {
      if (invariant.isDone) continue;
      let result: unknown;
      try {
        result = holds(find);
      } catch (error) {
        invariant.problem = `it threw ${String(error)}`;
        continue;
      }
      if (typeof result === 'boolean') invariant.evaluated([origin], result, {});
      else invariant.problem = `it returned ${typeof result}, not true or false`;
    }
  }
}
