/** Runs the queries of flows and invariants after each commit. */
import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { Recording } from '../../services/context/recording.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { Invariant, type SqlInvariant } from '../sql/invariant.ts';
import type { MysqlDriver } from './driver.ts';

interface Watch {
  readonly sql: string;
  /** Undefined for each one in use. */
  readonly database: string | undefined;
  /** By database. */
  readonly rows: Map<string, Map<string, number>>;
  onRows(removed: readonly string[], added: readonly string[], origin: EventOrigin): void;
  onProblem(problem: string): void;
  onAmbiguous?(problem: string): void;
}

export class Watches {
  readonly #trial: DependencyTrial;
  readonly #recording: Recording<MysqlDriver>;
  readonly #watches: Watch[];
  readonly #invariants: Invariant[] = [];

  constructor(
    trial: DependencyTrial,
    recording: Recording<MysqlDriver>,
    invariants: readonly SqlInvariant[],
  ) {
    this.#trial = trial;
    this.#recording = recording;
    this.#watches = [
      ...trial.queries.map(
        (query): Watch => ({
          sql: query.sql,
          database: query.database?.split('/')[1],
          rows: new Map(),
          onRows: (removed, added, origin) => query.replace(removed, added, origin, false),
          onProblem: (problem) => Object.assign(query, { problem }),
          onAmbiguous: (problem) => Object.assign(query, { problem }),
        }),
      ),
      ...invariants.map((one) => this.#watchOf(one)),
    ];
  }

  /** `databases` are those in use. */
  update(databases: readonly string[], origin: EventOrigin, seconds: number): void {
    for (const [at, watch] of this.#watches.entries()) {
      const names = databases.filter((name) => (watch.database ?? name) === name);
      const results = names.map((name) => {
        const result = this.#recording.step('a watched query', `${name} ${watch.sql}`, (driver) =>
          driver.rows.read(at, name, watch.sql, seconds),
        );
        if ('error' in result) return result;
        const rows = watch.rows.get(name) ?? new Map<string, number>();
        for (const [all, step] of [
          [result.removed, -1],
          [result.added, 1],
        ] as const)
          for (const row of all)
            if (rows.set(row, (rows.get(row) ?? 0) + step).get(row) === 0) rows.delete(row);
        watch.rows.set(name, rows);
        return result;
      });
      const changes = results.flatMap((one) => ('error' in one ? [] : [one]));
      const filled = names.filter((name) => watch.rows.get(name)?.size);
      if (changes.length === 0)
        watch.onProblem(
          (results[0] as { error: string })?.error ?? 'no service has used its database',
        );
      else
        watch.onRows(
          changes.flatMap(({ removed }) => removed),
          changes.flatMap(({ added }) => added),
          origin,
        );
      if (filled.length > 1)
        watch.onAmbiguous?.(
          `it has rows in several databases: set database to ${this.#trial.name}/${filled.join(' or ')}`,
        );
    }
  }

  conclude(): void {
    for (const one of this.#invariants) one.conclude();
  }

  #watchOf(given: SqlInvariant): Watch {
    const invariant = new Invariant(this.#trial, given);
    this.#invariants.push(invariant);
    const rows: Watch['rows'] = new Map();
    return {
      sql: given.holds,
      database: undefined,
      rows,
      onRows(_, __, origin) {
        if (invariant.isDone) return;
        const results = [...rows.values()].flatMap((all) => [...all.keys()]);
        invariant.evaluatedOn([origin], results);
      },
      onProblem: (problem) =>
        invariant.isDone || Object.assign(invariant, { problem: `its query failed: ${problem}` }),
    };
  }
}
