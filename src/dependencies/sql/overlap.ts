/** Finds the transactions that interfered with one, and adds them to a story side by side. */

import { appendTo } from '../../base/collections.ts';
import type { Micros } from '../../base/ids.ts';
import type { Access } from '../../services/effects/table/call.ts';
import { hasWord, mentions } from '../../services/effects/table/words.ts';
import type { StoryStep } from '../../services/story/steps.ts';
import type { Story } from '../../services/story/story.ts';
import { effectOf } from './effect.ts';
import type { SqlEvent } from './events.ts';
import { Savepoints } from './savepoints.ts';
import { isWrite, tellCommit, tellStatement } from './sql-steps.ts';

export type Transaction = readonly SqlEvent[];

const mostStatements = 6;

const tableOf = ({ text }: SqlEvent): string =>
  effectOf(text)?.operation.split(/[ .]/).slice(1).at(-1) ?? '';
const isRead = ({ result }: SqlEvent): boolean => result?.startsWith('SELECT') === true;
export const commitOf = (own: Transaction): SqlEvent | undefined =>
  own.findLast(({ step }) => step === 'commit');
const commitUs = (own: Transaction): Micros => commitOf(own)?.atUs ?? Infinity;

/** A read cannot have seen what was committed after this. */
function snapshotUs(own: Transaction, read: SqlEvent): Micros {
  const level = own.findIndex(({ text }) =>
    /isolation level (repeatable|serializable)/i.test(text),
  );
  const first = level < 0 ? undefined : own[level + 1]?.startedUs;
  return read.snapshotUs ?? first ?? (read.wait ? read.atUs : read.startedUs!);
}

export const accessOf = (own: Transaction, statement: SqlEvent): Access => ({
  place: tableOf(statement),
  values: valuesOf(statement),
  snapshotUs: snapshotUs(own, statement),
  visibleUs: commitUs(own),
});

/** Its parameters and literals. */
const valuesOf = ({ parameters, text }: SqlEvent): string[] => [
  ...parameters.filter((one) => one !== null),
  ...(text.match(/(?<=')[\w-]+(?=')|(?<==\s*)\d+/g) ?? []),
];

/** The history does not have the rows of a write, so this goes by table and values. */
function mayShareRows(statement: SqlEvent, write: SqlEvent): boolean {
  const table = tableOf(write);
  if (!isWrite(write) || table === '' || !hasWord(statement.text, table)) return false;
  const values = valuesOf(statement);
  return values.length === 0 || valuesOf(write).some((one) => values.includes(one));
}

export class Transactions {
  readonly savepoints = new Savepoints();
  readonly #events: SqlEvent[] = [];
  readonly #all = new Map<number | undefined, SqlEvent[]>();

  /** `events` are those of one machine. */
  constructor(events: readonly SqlEvent[]) {
    for (const event of events) this.add(event);
  }

  /** The list that `of` has returned for its transaction grows too. */
  add(event: SqlEvent): void {
    this.#events.push(event);
    appendTo(this.#all, event.transaction, event);
    this.savepoints.onEvent(this.of(event));
  }

  of({ transaction }: SqlEvent): Transaction {
    return this.#all.get(transaction)!;
  }

  /** Adds a transaction that failed, and those that it waited for or conflicted with. */
  tellFailure(story: Story, failed: SqlEvent): StoryStep {
    const own = this.of(failed).filter(({ atUs }) => atUs <= failed.atUs);
    const rivals = new Set(this.#blockersOf(failed));
    // A deadlock can be a cycle of more than two.
    if (failed.error!.startsWith('40P01'))
      for (const rival of rivals)
        for (const one of rival)
          if (one.wait && one.wait.fromUs <= failed.atUs && one.atUs >= failed.atUs)
            for (const next of this.#blockersOf(one)) rivals.add(next);
    if (rivals.size === 0 && !failed.isInjected && failed.error!.startsWith('40001'))
      rivals.add(this.#writerDuring(own, own[0]!.startedUs!, failed) ?? []);
    for (const one of [own, ...rivals]) tellWhole(story, one);
    return tellStatement(story, failed);
  }

  /**
   * If a transaction read rows, and committed after another one had changed them, adds both.
   * Returns its write to that table.
   */
  tellStaleRead(story: Story, commit: SqlEvent): StoryStep | undefined {
    const own = this.of(commit);
    for (const [at, read] of own.entries()) {
      const rival = isRead(read) && this.#writerDuring([read], snapshotUs(own, read), commit);
      const write = own.slice(at).find((one) => mayShareRows(read, one));
      if (!rival || write === undefined) continue;
      for (const one of [rival, own]) tellWhole(story, one);
      tellStatement(story, read);
      return tellStatement(story, write);
    }
    return undefined;
  }

  /**
   * If no query ever returned the row of `insert`, and a poll moved past a later row before that
   * one was committed, adds all of that. Returns the first poll that missed the committed row.
   */
  tellOvertaking(story: Story, insert: SqlEvent, id: string): StoryStep | undefined {
    const [table, untilUs] = [tableOf(insert), commitUs(this.of(insert))];
    const reads = this.#events.filter((one) => isRead(one) && tableOf(one) === table);
    const returns = ({ rows = [] }: SqlEvent, value: string): boolean =>
      rows.some((row) => mentions(row, value));
    const position = insert.parameters.findIndex((one) => one !== null && mentions(one, id));
    if (position < 0 || reads.some((one) => returns(one, id))) return undefined;
    const later = this.#events.filter(
      (one) =>
        one.text === insert.text &&
        one.startedUs! > insert.startedUs! &&
        commitUs(this.of(one)) < untilUs,
    );
    for (const poll of reads.filter((one) => one.startedUs! < untilUs && /[^<-]>/.test(one.text))) {
      const rival = later.find(
        (one) => one.atUs < poll.atUs && returns(poll, one.parameters[position] || id),
      );
      const next = rival && reads.find((one) => one.text === poll.text && one.startedUs! > untilUs);
      if (!rival || !next) continue;
      for (const one of [insert, rival]) tellWhole(story, this.of(one));
      tellStatement(story, poll);
      return tellStatement(story, next);
    }
    return undefined;
  }

  #blockersOf({ wait }: SqlEvent): Transaction[] {
    return wait?.blockers.map((one) => this.#all.get(one) ?? []) ?? [];
  }

  /** The last other transaction that changed the rows of these statements, and committed then. */
  #writerDuring(statements: Transaction, fromUs: Micros, end: SqlEvent): Transaction | undefined {
    return this.#events
      .filter(({ step, atUs }) => step === 'commit' && atUs > fromUs && atUs <= end.atUs)
      .filter((one) => one.transaction !== end.transaction && one.databaseName === end.databaseName)
      .map((commit) => this.of(commit))
      .findLast((other) =>
        other.some((write) => statements.some((one) => mayShareRows(one, write))),
      );
  }
}

function tellWhole(story: Story, own: Transaction): void {
  const commit = commitOf(own);
  const statements = own.filter(({ step, result }) => step === 'statement' && result !== 'COMMIT');
  for (const [at, one] of statements.entries())
    if (at === 0 || one.wait || at >= statements.length - mostStatements)
      story.moveToEnd(tellStatement(story, one, isWrite(one) && commit === undefined));
  if (commit !== undefined) story.moveToEnd(tellCommit(story, commit, null));
}
