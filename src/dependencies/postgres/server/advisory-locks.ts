/** Advisory locks by session. The backend would grant each lock to everybody. */
import type { Replacement } from '../engine/hooks.ts';
import { SqlError } from '../wire.ts';
import type { Session } from './session.ts';

interface Lock {
  readonly owner: Session;
  readonly key: string;
  readonly isShared: boolean;
}

/** The SQLSTATE that aborts a statement which has to wait. No client ever gets it. */
export const mustWait = 'OR001';

export class AdvisoryLocks {
  /** Counts releases, so that a waiting session knows when to try again. */
  releases = 0;
  /** One entry per acquisition. A transaction's locks need none: nobody else runs meanwhile. */
  #held: Lock[] = [];

  releaseAll(session: Session): void {
    const before = this.#held.length;
    this.#held = this.#held.filter(({ owner }) => owner !== session);
    this.releases += before - this.#held.length;
  }

  /** Returns a function that undoes all later acquisitions. */
  savepoint(): () => void {
    const held = [...this.#held];
    return () => {
      this.#held = held;
    };
  }

  /** PostgreSQL's functions, by their names in C. */
  functions(current: () => Session): Record<string, Replacement> {
    const all: Record<string, Replacement> = {
      pg_advisory_unlock_all: () => {
        this.releaseAll(current());
        return 0n;
      },
    };
    for (const suffix of ['int8', 'int4', 'shared_int8', 'shared_int4']) {
      const isShared = suffix.startsWith('shared');
      const on =
        (act: (lock: Lock) => boolean): Replacement =>
        (call) =>
          BigInt(act({ owner: current(), key: call.arguments.join(), isShared }));
      all[`pg_advisory_unlock_${suffix}`] = on((lock) => this.#release(lock));
      for (const scope of ['', 'xact_']) {
        all[`pg_try_advisory_${scope}lock_${suffix}`] = on((lock) => this.#take(lock, scope));
        all[`pg_advisory_${scope}lock_${suffix}`] = on((lock) => {
          if (!this.#take(lock, scope)) throw new SqlError(mustWait, 'waiting for a lock');
          return false;
        });
      }
    }
    return all;
  }

  #take(lock: Lock, scope: string): boolean {
    const conflicts = ({ owner, key, isShared }: Lock): boolean =>
      owner !== lock.owner && key === lock.key && !(isShared && lock.isShared);
    if (this.#held.some(conflicts)) return false;
    if (scope === '') this.#held.push(lock);
    return true;
  }

  #release({ owner, key, isShared }: Lock): boolean {
    const at = this.#held.findIndex(
      (one) => one.owner === owner && one.key === key && one.isShared === isShared,
    );
    if (at < 0) return false;
    this.#held.splice(at, 1);
    this.releases++;
    return true;
  }
}
