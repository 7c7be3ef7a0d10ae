/** The statements and transactions of one connection, as events of the observed history. */

import type { DependencyTrial } from '../../services/context/dependency.ts';
import type { Client } from '../../services/lock-step/server.ts';
import type { SqlEvent } from '../sql/events.ts';
import { recordSql } from '../sql/sql-calls.ts';
import type { Completion } from './driver.ts';
import { PreparedStatements, type Statement } from './prepared.ts';
import { endsTransaction } from './protocol.ts';
import { verbOf } from './text.ts';
import { defaultTimeouts, type OwnTimeout, type Timeouts } from './timeouts.ts';

const mostCharacters = 2_000;

/** The request that the real server has. */
export interface Running {
  readonly sinceUs: number;
  readonly text: string;
  readonly timeout: OwnTimeout | null;
  /** Set when a timeout interrupts it: its error, or that it runs again without waiting. */
  outcome?: number | 'repeat';
  /** `releasers`: the sessions whose request or end let it go on. */
  onEnd(completion: Completion, releasers: readonly Session[]): void;
}

/** What the history needs of a response. */
type Result = Pick<Completion, 'error' | 'affected' | 'isInTransaction'> & {
  readonly rows: readonly object[];
  readonly hasSnapshot?: boolean | undefined;
};

export class Session<Peer extends Pick<Client, 'peer'> = Client> {
  readonly id: number;
  readonly client: Peer;
  database = '';
  /** For the lock-step server, which must know a statement to run it. */
  readonly statements = new PreparedStatements();
  timeouts: Timeouts = defaultTimeouts;
  /** It has written in a transaction that is still open. */
  hasWritten = false;
  transaction = 0;
  isInTransaction = false;
  running: Running | null = null;
  readonly #trial: DependencyTrial;
  readonly #nextTransaction: () => number;
  #snapshotUs: number | undefined;

  constructor(id: number, client: Peer, trial: DependencyTrial, nextTransaction: () => number) {
    this.id = id;
    this.client = client;
    this.#trial = trial;
    this.#nextTransaction = nextTransaction;
  }

  /** Records a statement, and the end of its transaction if that had written. */
  record(statement: Statement, completion: Result, more: Partial<SqlEvent>): SqlEvent[] {
    const { error, rows, affected } = completion;
    const verb = verbOf(statement.text);
    if (!this.isInTransaction) this.transaction = this.#nextTransaction();
    const nowUs = this.#trial.context.now();
    if (!this.isInTransaction) this.#snapshotUs = undefined;
    const isPlainRead =
      verb === 'SELECT' && !/\b(for\s+(update|share)|share\s+mode)\b/i.test(statement.text);
    if (completion.hasSnapshot && isPlainRead) this.#snapshotUs ??= nowUs;
    const isRead = /^(SELECT|SHOW|DESC(RIBE)?|EXPLAIN)$/.test(verb);
    const isControl = /^(BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET|USE|DO)$/.test(verb);
    const count = isControl ? '' : ` ${rows.length || affected}`;
    const events = [
      this.#add({
        step: 'statement',
        text: statement.text.slice(0, mostCharacters),
        parameters: statement.parameters.map((one) => one?.slice(0, mostCharacters) ?? null),
        result: error ? null : verb + count,
        error: error?.text ?? null,
        snapshotUs: (isPlainRead && this.#snapshotUs) || nowUs,
        ...(this.#trial.context.effects.traffic.bytesLeft >= 0 && {
          rows: rows.map((row) => Object.values(row).join('\t')),
        }),
        ...more,
      }),
    ];
    const hasSeveral = /;\s*\S/.test(statement.text.replace(/'(?:[^'\\]|\\.)*'/gs, ''));
    this.hasWritten ||= hasSeveral || (!error && !isRead && !isControl);
    const isUndone = error ? endsTransaction(error.code) : verb === 'ROLLBACK' && !hasSeveral;
    this.isInTransaction =
      error && isUndone ? false : (completion.isInTransaction ?? this.isInTransaction);
    // Starting a transaction commits the previous one.
    const startsAnother = !error && !hasSeveral && /^(BEGIN|START)$/.test(verb);
    if (this.hasWritten && (!this.isInTransaction || startsAnother))
      events.push(this.end(isUndone ? 'rollback' : 'commit', more));
    return events;
  }

  end(step: 'commit' | 'rollback', { site }: Partial<SqlEvent> = {}): SqlEvent {
    this.hasWritten = false;
    return this.#add({
      step,
      text: '',
      parameters: [],
      result: null,
      error: null,
      ...(site && { site }),
    });
  }

  #add(
    fields: Statement & Pick<SqlEvent, 'step' | 'result' | 'error'> & Partial<SqlEvent>,
  ): SqlEvent {
    const { name, context, originOf } = this.#trial;
    const event: SqlEvent = {
      is: 'sql',
      ...originOf(this.client.peer),
      database: name,
      databaseName: this.database,
      connection: this.id,
      transaction: this.transaction,
      isAcknowledged: false,
      ...fields,
    };
    recordSql(context, event);
    return event;
  }
}
