/**
 * Verifies one SQL invariant. It does not verify the state within a transaction. An invariant for
 * the end is evaluated after each commit too, so that its story can show the commit that broke it.
 */

import { atRisk } from '../../../base/mark.ts';
import type { Blamed } from '../../../services/checks/property.ts';
import { serviceProperty } from '../../../services/checks/property.ts';
import type { DependencyTrial } from '../../../services/dependency.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import { tellInterruption } from '../../../services/story/interruption.ts';
import { Story } from '../../../services/story/story.ts';
import { isSql, tellTransaction } from '../flow/sql-steps.ts';
import type { SqlInvariant } from '../options.ts';
import type { Backend } from '../server/backend.ts';
import { SqlError, subquery } from '../wire.ts';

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
const interruptedWithinUs = 1_000_000;

export class InvariantCheck {
  readonly #trial: DependencyTrial;
  readonly #invariant: SqlInvariant;
  #hasHeld = false;
  #isDone = false;
  #problem: string | null = null;
  /** The first commits since which it has not held, and a row that shows that now. */
  #broken: { readonly since: readonly EventOrigin[]; readonly row: string } | null = null;

  constructor(trial: DependencyTrial, invariant: SqlInvariant) {
    this.#trial = trial;
    this.#invariant = invariant;
  }

  changed(backend: Backend, origin: EventOrigin): void {
    if (this.#isDone) return;
    const { holds, when } = this.#invariant;
    // A false row first, then a null one.
    const sql = `select to_json(worst.*)::text from (select * from ${subquery(holds)} (holds) order by holds is not false, holds is true limit 1) as worst`;
    try {
      const row = backend.inspect(`select (${sql})`);
      const { holds: result, ...others } = JSON.parse(row ?? '{}') as { holds?: boolean | null };
      this.#problem = null;
      this.#hasHeld ||= result === true;
      // A sum over a table that is still empty is null.
      const isBroken = result === false || (result === null && this.#hasHeld);
      const since = [...(this.#broken?.since ?? []), origin].slice(0, mostCommits);
      this.#broken = isBroken ? { since, row: JSON.stringify(others).slice(0, 300) } : null;
      if (isBroken && when === 'each-commit') this.#report();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.#problem = `its query failed: ${error.message}`;
      this.#isDone = when === 'each-commit' && !notYetDefined.includes(error.code);
    }
  }

  conclude(backend: Backend): void {
    const { name, context } = this.#trial;
    this.changed(backend, { machine: name, incarnation: 1, atUs: context.now() });
    if (!this.#hasHeld && this.#broken === null)
      this.#problem ??= 'its query never returned true or false, so nothing was checked';
    if (this.#problem !== null)
      context.findings.inconclusive.push(`invariant "${this.#invariant.name}": ${this.#problem}`);
    else if (this.#broken === null) atRisk(sqlInvariant);
    else if (!this.#isDone) this.#report();
  }

  #report(): void {
    const { name: database, context } = this.#trial;
    const { since, row } = this.#broken!;
    const origin = since[0]!;
    const service = context.processes.of(origin)?.service ?? database;
    const story = new Story(context);
    const first = tellTransaction(context, story, origin, null);
    const toUs = Math.min(context.now(), origin.atUs + interruptedWithinUs);
    const isInterrupted = tellInterruption(context, story, origin, toUs) !== undefined;
    // Correct code can break an invariant for a moment. A later commit should restore it.
    const later = isInterrupted ? [] : since.slice(1).filter(isSql);
    for (const commit of later) tellTransaction(context, story, commit, null);
    if (later.every(({ site }) => site === origin.site)) story.blame(first);
    this.#isDone = true;
    atRisk(sqlInvariant);
    const about = { service, cause: this.#invariant.name, database, row };
    context.findings.violation(sqlInvariant, about, story);
  }
}
