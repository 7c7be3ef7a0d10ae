/**
 * Verifies one invariant of a database. It does not verify the state within a transaction. An
 * invariant for the end is evaluated after commits too, so that its story can show the commit that
 * broke it.
 */

import { atRisk } from '../../base/mark.ts';
import { isSameCall } from '../../node-runtime/probe/call-chain.ts';
import { type Blamed, serviceProperty } from '../../services/checks/property.ts';
import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { Narrated } from '../../services/findings/findings.ts';
import { addRecord } from '../../services/journey/record.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { Story } from '../../services/story/story.ts';
import type { SqlEvent } from './events.ts';
import { Transactions } from './overlap.ts';
import { isSql, isStored, tellTransaction } from './sql-steps.ts';

export const sqlInvariant = serviceProperty({
  name: 'sql-invariant',
  headline: 'A database invariant does not hold',
  sentence: 'an invariant of a database does not hold',
  risk: 'the query of an invariant returns true or false',
  say: (c: Blamed & { database: string; row: string }) =>
    `"${c.cause}" does not hold in ${c.database}${c.row === '{}' ? '' : `: ${c.row}`}`,
});

export interface NamedInvariant {
  /** Shown in reports. */
  readonly name: string;
  /** The default is `end`: after the services have stopped. */
  readonly when?: 'end' | 'each-commit';
}

export interface SqlInvariant extends NamedInvariant {
  /** A query whose first column must be true in every row. A violation shows the other columns. */
  readonly holds: string;
}

const mostCommits = 4;

export class Invariant {
  /** It needs no further evaluation. */
  isDone = false;
  /** Why its latest evaluation failed. */
  problem: string | null = null;
  readonly #trial: DependencyTrial;
  readonly #invariant: NamedInvariant;
  #hasHeld = false;
  /** The commits since it last held, of which one of the first `suspects` broke it. */
  #broken: {
    readonly since: readonly EventOrigin[];
    readonly row: string;
    readonly suspects: number;
  } | null = null;

  constructor(trial: DependencyTrial, invariant: NamedInvariant) {
    this.#trial = trial;
    this.#invariant = invariant;
  }

  /** Records its value after these commits. A violation shows `details`. */
  evaluated(
    commits: readonly EventOrigin[],
    result: boolean | null | undefined,
    details: object,
  ): void {
    this.problem = null;
    this.#hasHeld ||= result === true;
    // A sum over a table that is still empty is null.
    const isBroken = result === false || (result === null && this.#hasHeld);
    const { since: earlier = [], suspects = commits.length } = this.#broken ?? {};
    const since = [...earlier, ...commits].slice(0, Math.max(suspects, mostCommits));
    this.#broken = isBroken
      ? { since, suspects, row: JSON.stringify(details).slice(0, 300) }
      : null;
    if (isBroken && this.#invariant.when === 'each-commit') this.#report();
  }

  /** The same for the rows of its query, as JSON. A false row counts first, then a null one. */
  evaluatedOn(commits: readonly EventOrigin[], rows: readonly string[]): void {
    const results = rows.map((row) => {
      // The text is used, because an object lists a name such as "1" first.
      const [, name = '""', value] =
        /^\{("(?:[^"\\]|\\.)*"):(null|true|false|-?[\d.]+)?/.exec(row) ?? [];
      const { [JSON.parse(name)]: first, ...others } = JSON.parse(row);
      return {
        holds: value === undefined ? undefined : first === null ? null : Boolean(first),
        others,
      };
    });
    const [worst] = [false, null, true].flatMap(
      (holds) => results.find((one) => one.holds === holds) ?? [],
    );
    this.evaluated(commits, worst?.holds, worst?.others ?? {});
  }

  conclude(): void {
    const { context } = this.#trial;
    if (!this.#hasHeld && this.#broken === null)
      this.problem ??= 'its query never returned true or false, so nothing was checked';
    if (this.problem !== null)
      context.findings.inconclusive.push(`invariant "${this.#invariant.name}": ${this.problem}`);
    else if (this.#broken === null) atRisk(sqlInvariant);
    else if (!this.isDone) this.#report();
  }

  #report(): void {
    const { name: database, context } = this.#trial;
    const { since, row, suspects } = this.#broken!;
    const origin = since[0]!;
    const service = context.processes.of(origin)?.service ?? database;
    const untilUs = context.now();
    const tell = (): Narrated => {
      const story = new Story(context);
      const first = tellTransaction(context, story, origin, null);
      for (const one of since.slice(0, Math.min(suspects, mostCommits)))
        addRecord(context, story, one, untilUs);
      const isInterrupted = story.count(/^(killed|exit|fault)$/) > 0;
      const events = context.effects.of<SqlEvent>('sql').filter((one) => one.database === database);
      const transactions = new Transactions(events);
      const [stale] = since
        .slice(0, suspects)
        .filter(isSql)
        .flatMap((commit) => transactions.tellStaleRead(story, commit) ?? []);
      // Correct code can break an invariant for a moment. A later commit should restore it.
      const later = since
        .slice(1, isInterrupted || stale ? suspects : undefined)
        .filter((one) => isSql(one) || isStored(one));
      for (const commit of later.slice(0, 2 * mostCommits))
        story.details(() => tellTransaction(context, story, commit, null));
      if (suspects === 1 && later.every(({ site }) => isSameCall(site, origin.site)))
        story.blame(stale ?? first);
      return { story };
    };
    this.isDone = true;
    atRisk(sqlInvariant);
    const about = { service, cause: this.#invariant.name, database, row };
    context.findings.violation(sqlInvariant, about, tell);
  }
}
