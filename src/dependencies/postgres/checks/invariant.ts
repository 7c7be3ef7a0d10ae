/**
 * Verifies one SQL invariant. It does not verify the state within a transaction. An invariant for
 * the end is evaluated after commits too, so that its story can show the commit that broke it.
 */

import { atRisk } from '../../../base/mark.ts';
import type { Blamed } from '../../../services/checks/property.ts';
import { serviceProperty } from '../../../services/checks/property.ts';
import type { DependencyTrial } from '../../../services/dependency.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import { tellInterruption } from '../../../services/story/interruption.ts';
import { Story } from '../../../services/story/story.ts';
import type { OwnConnection } from '../engine/connection.ts';
import type { SqlEvent } from '../events.ts';
import { Transactions } from '../flow/overlap.ts';
import { isSql, tellTransaction } from '../flow/sql-steps.ts';
import type { SqlInvariant } from '../options.ts';
import { SqlError, subquery } from '../wire.ts';
import {
  affects,
  type ChangedPages,
  changesCatalog,
  pageCount,
  type Reads,
  readsOf,
} from './tables.ts';

export const sqlInvariant = serviceProperty({
  name: 'sql-invariant',
  headline: 'A SQL invariant does not hold',
  sentence: 'an invariant of a `postgres()` machine does not hold',
  risk: 'the query of an invariant returns true or false',
  say: (c: Blamed & { database: string; row: string }) =>
    `"${c.cause}" does not hold in ${c.database}${c.row === '{}' ? '' : `: ${c.row}`}`,
});

/** An undefined table, column or function: the service may not have run its migrations yet. */
const notYetDefined = ['42P01', '42703', '42883'];
const mostCommits = 4;
/** An invariant for the end reads this many pages per commit on average, at most. */
const pagesPerCommit = 8;
const interruptedWithinUs = 1_000_000;

export class InvariantCheck {
  readonly #trial: DependencyTrial;
  readonly #invariant: SqlInvariant;
  #reads: Reads | null = null;
  #pages = 0;
  /** The commits that changed its tables since it was last evaluated. */
  readonly #unchecked: EventOrigin[] = [];
  #hasHeld = false;
  #isDone = false;
  #problem: string | null = null;
  /** The commits since it last held, of which one of the first `suspects` broke it. */
  #broken: {
    readonly since: readonly EventOrigin[];
    readonly row: string;
    readonly suspects: number;
  } | null = null;

  constructor(trial: DependencyTrial, invariant: SqlInvariant) {
    this.#trial = trial;
    this.#invariant = invariant;
  }

  /** `changed` is null if anything may have changed. */
  update(reader: OwnConnection, origin: EventOrigin, changed: ChangedPages | null): void {
    if (changed === null || changesCatalog(changed)) this.#reads = null;
    if (this.#isDone || (this.#reads !== null && !affects(changed!, this.#reads))) return;
    const isDue = this.#unchecked.push(origin) * pagesPerCommit >= this.#pages;
    if (isDue || this.#reads === null || this.#invariant.when === 'each-commit')
      this.#evaluate(reader, this.#unchecked.splice(0));
  }

  #evaluate(reader: OwnConnection, commits: readonly EventOrigin[]): void {
    const { holds, when } = this.#invariant;
    // A false row first, then a null one.
    const sql = `select to_json(worst.*)::text from (select * from ${subquery(holds)} (holds) order by holds is not false, holds is true limit 1) as worst`;
    try {
      this.#reads ??= readsOf(reader, holds);
      const [row, pages] = reader.query(
        `select (${sql}), ${when === 'each-commit' ? 0 : pageCount(this.#reads)}`,
      )[0]!;
      this.#pages = Number(pages);
      const { holds: result, ...others } = JSON.parse(row ?? '{}') as { holds?: boolean | null };
      this.#problem = null;
      this.#hasHeld ||= result === true;
      // A sum over a table that is still empty is null.
      const isBroken = result === false || (result === null && this.#hasHeld);
      const { since: earlier = [], suspects = commits.length } = this.#broken ?? {};
      const since = [...earlier, ...commits].slice(0, Math.max(suspects, mostCommits));
      this.#broken = isBroken
        ? { since, suspects, row: JSON.stringify(others).slice(0, 300) }
        : null;
      if (isBroken && when === 'each-commit') this.#report();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.#problem = `its query failed: ${error.message}`;
      this.#isDone = when === 'each-commit' && !notYetDefined.includes(error.code);
    }
  }

  conclude(reader: OwnConnection, origin: EventOrigin): void {
    const { context } = this.#trial;
    this.update(reader, origin, null);
    if (!this.#hasHeld && this.#broken === null)
      this.#problem ??= 'its query never returned true or false, so nothing was checked';
    if (this.#problem !== null)
      context.findings.inconclusive.push(`invariant "${this.#invariant.name}": ${this.#problem}`);
    else if (this.#broken === null) atRisk(sqlInvariant);
    else if (!this.#isDone) this.#report();
  }

  #report(): void {
    const { name: database, context } = this.#trial;
    const { since, row, suspects } = this.#broken!;
    const origin = since[0]!;
    const service = context.processes.of(origin)?.service ?? database;
    const story = new Story(context);
    const first = tellTransaction(context, story, origin, null);
    const toUs = Math.min(context.now(), origin.atUs + interruptedWithinUs);
    const isInterrupted = tellInterruption(context, story, origin, toUs) !== undefined;
    const events = context.effects.of<SqlEvent>('sql').filter((one) => one.database === database);
    const transactions = new Transactions(events);
    const [stale] = since
      .slice(0, suspects)
      .filter(isSql)
      .flatMap((commit) => transactions.tellStaleRead(story, commit) ?? []);
    // Correct code can break an invariant for a moment. A later commit should restore it.
    const later = since.slice(1, isInterrupted || stale ? suspects : undefined).filter(isSql);
    for (const commit of later.slice(0, 2 * mostCommits))
      tellTransaction(context, story, commit, null);
    if (suspects === 1 && later.every(({ site }) => site === origin.site))
      story.blame(stale ?? first);
    this.#isDone = true;
    atRisk(sqlInvariant);
    const about = { service, cause: this.#invariant.name, database, row };
    context.findings.violation(sqlInvariant, about, story);
  }
}
