/** Runs the queries of flows and invariants: at each start, after each commit and at the end. */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { SqlEvent } from '../../sql/events.ts';
import type { OwnConnection } from '../engine/connection.ts';
import type { SqlInvariant } from '../options.ts';
import { InvariantCheck } from './invariant.ts';
import { RowWatch } from './row-watch.ts';
import type { ChangedPages } from './tables.ts';

export class DatabaseChecks {
  readonly #trial: DependencyTrial;
  readonly #checks: readonly (InvariantCheck | RowWatch)[];
  /** The last commit that the queries have not seen. It stays here if the process dies first. */
  #unseen: SqlEvent | null = null;

  constructor(trial: DependencyTrial, invariants: readonly SqlInvariant[]) {
    this.#trial = trial;
    this.#checks = [
      ...invariants.map((one) => new InvariantCheck(trial, one)),
      ...trial.queries.map((one, at) => new RowWatch(one, at)),
    ];
  }

  committed(commit: SqlEvent): void {
    this.#unseen = commit;
  }

  /** `changed` is null after a start. */
  update(reader: OwnConnection, changed: ChangedPages | null): void {
    const origin = this.#takeOrigin();
    for (const check of this.#checks) check.update(reader, origin, changed);
  }

  conclude(reader: OwnConnection): void {
    const origin = this.#takeOrigin();
    for (const check of this.#checks) check.conclude(reader, origin);
  }

  #takeOrigin(): EventOrigin {
    const { name, context } = this.#trial;
    const origin = this.#unseen ?? { machine: name, incarnation: 1, atUs: context.now() };
    this.#unseen = null;
    return origin;
  }
}
