/** The statements on a database as calls, with the rows that their clients received. */

import { getOrCreate } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import type { ServiceContext } from '../../services/context/context.ts';
import { oncePer } from '../../services/context/end.ts';
import type { Access, Call } from '../../services/effects/table/call.ts';
import { addCall } from '../../services/effects/table/table.ts';
import type { Effects } from '../../services/observed/effects.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import { effectOf } from './effect.ts';
import type { SqlEvent } from './events.ts';
import { accessOf, commitOf, type Transaction, Transactions } from './overlap.ts';
import { changesRows, isWrite, tellStatement, tellTransaction } from './sql-steps.ts';

/** A serialization failure, a deadlock, or any error while it waited for a lock. */
const isConflict = ({ error, wait }: SqlEvent): boolean =>
  error !== null && (error.startsWith('40') || wait !== undefined);

const transactionsIn = oncePer((_: Effects) => new Map<string, Transactions>());

/** Adds an event to the observed history, and a statement on rows to the table of effects too. */
export function recordSql(context: ServiceContext, event: SqlEvent): void {
  const { effects } = context;
  const all = getOrCreate(transactionsIn(effects), event.database, () => new Transactions([]));
  effects.add(event);
  all.add(event);
  if (event.step !== 'statement') return;
  const { effect, operation = '' } = effectOf(event.text) ?? {};
  if (effect === 'sql' || changesRows.test(event.result ?? ''))
    addCall(context, event.database, new SqlCall(context, all, event, operation));
}

/** Its outcome is that of its transaction, which ends later. */
class SqlCall implements Call {
  readonly origin: SqlEvent;
  readonly operation: string;
  readonly mayWrite = true;
  readonly #context: ServiceContext;
  readonly #all: Transactions;
  readonly #own: Transaction;

  constructor(context: ServiceContext, all: Transactions, origin: SqlEvent, operation: string) {
    this.origin = origin;
    this.operation = operation;
    [this.#context, this.#all, this.#own] = [context, all, all.of(origin)];
  }

  get request(): string {
    return [this.origin.text, ...this.origin.parameters].join(' ');
  }

  get reply(): string | null {
    const { isAcknowledged, error, result, rows = [] } = this.origin;
    return isAcknowledged ? [error ?? result, ...rows].join('\n') : null;
  }

  get doneUs(): Micros {
    return this.origin.atUs;
  }

  get isFailed(): boolean {
    const { error, isAcknowledged } = this.origin;
    return error !== null || !isAcknowledged || this.#conflict !== undefined;
  }

  get isWrite(): boolean {
    return isWrite(this.origin) && this.#commit !== undefined;
  }

  get rolledBackUs(): Micros | undefined {
    const end = this.#own.at(-1)!;
    const undoneUs = this.#all.savepoints.undoneUs(this.origin);
    return undoneUs ?? (end.step === 'rollback' ? end.atUs : undefined);
  }

  get change(): Call['change'] {
    const { origin } = this;
    if (!changesRows.test(origin.result ?? '')) return undefined;
    const [[verb, table], commit] = [this.operation.split(' '), this.#commit];
    const to = table === undefined ? `${origin.database} ${verb}` : `table ${table}`;
    const isKept = !isWrite(origin) || (commit !== undefined && !commit.isLost);
    return { to, outcome: isKept ? 'kept' : 'undone' };
  }

  get addsTo(): string | undefined {
    if (!this.isWrite) return undefined;
    return /\binsert\s+into\s+(?:\S+\.)?["`]?(\w+)/i.exec(this.origin.text)?.[1];
  }

  get access(): Access {
    return accessOf(this.#own, this.origin);
  }

  tell(story: Story, id: string): StoryStep {
    const [{ origin, isWrite: isCommitted }, conflict] = [this, this.#conflict];
    if (isCommitted && this.#own.length > 2)
      tellTransaction(this.#context, story, commitOf(this.#own)!, id || null);
    const step = tellStatement(story, origin, isWrite(origin) && !isCommitted);
    return conflict === undefined ? step : this.#all.tellFailure(story, conflict);
  }

  tellOvertaking(story: Story, id: string): StoryStep | undefined {
    return this.#all.tellOvertaking(story, this.origin, id);
  }

  /** The commit that stored this statement's changes, if any. */
  get #commit(): SqlEvent | undefined {
    const isUndone = this.#all.savepoints.undoneUs(this.origin) !== undefined;
    return isUndone ? undefined : commitOf(this.#own);
  }

  get #conflict(): SqlEvent | undefined {
    return commitOf(this.#own) === undefined ? this.#own.find(isConflict) : undefined;
  }
}
