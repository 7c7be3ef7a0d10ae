/**
 * Turns the messages of one connection into the statements, commits and rollbacks of the history.
 */
import type { Micros } from '../../../base/ids.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { LockWait, SqlEvent } from '../../sql/events.ts';
import { PostgresDecoder, type Sent, textOf, valuesOf } from '../decoder.ts';
import { replacedBy } from '../protocol.ts';
import { errorOf, type Message, rowsOf, stringsOf, typeOf } from '../wire.ts';

export type Step = Omit<SqlEvent, 'is' | 'database' | 'connection' | 'isAcknowledged'>;

type Statement = Pick<Step, 'text' | 'parameters' | 'isInjected'>;

export interface LogContext {
  now(): Micros;
  nextTransaction(): number;
  keepsRows(): boolean;
}

const mostCharacters = 2_000;
const noStatement: Statement = { text: '', parameters: [] };

export class StatementLog {
  isInBlock = false;
  /** Its frames go to `request` and `response`. */
  readonly decoder = new PostgresDecoder();
  readonly #context: LogContext;
  readonly #origins = new WeakMap<Sent, EventOrigin>();
  readonly #steps: Step[] = [];
  /** A backend commits before it responds to the statement, but the history has it after. */
  readonly #ends: Step[] = [];
  readonly #rows: Message[] = [];
  #transaction: number | null = null;
  #hasCommitted = false;
  #origin!: EventOrigin;
  #last = noStatement;
  /** The last command tag of the current Query. */
  #tag: string | null = null;
  #readyUs: Micros = -1;
  #wait: LockWait | null = null;

  constructor(context: LogContext) {
    this.#context = context;
  }

  get transaction(): number {
    this.#transaction ??= this.#context.nextTransaction();
    return this.#transaction;
  }

  /** Responses are buffered, so in a pipeline it is unknown which statement waits. */
  get takesWait(): boolean {
    const { awaited } = this.decoder;
    const end = awaited.findIndex(({ type }) => 'SQ'.includes(type));
    return awaited.slice(0, end + 1).filter(({ type }) => 'EQ'.includes(type)).length === 1;
  }

  waitsFor(blockers: readonly number[]): void {
    if (String(blockers) !== String(this.#wait?.blockers))
      this.#wait = { fromUs: this.#context.now(), blockers };
  }

  request(sent: Sent | undefined, origin: EventOrigin): void {
    if (sent !== undefined) this.#origins.set(sent, origin);
  }

  /** `to` is the message that it responds to. */
  response(message: Message, to: Sent | undefined): void {
    const type = typeOf(message);
    if (type === 'D' && this.#context.keepsRows()) this.#rows.push(message);
    else if (type === 'Z') this.#ready(to, String.fromCharCode(message[5]!) !== 'I');
    else if (to !== undefined && type === 'E') {
      const error = errorOf([message])!;
      this.#add(to, null, `${error.code}: ${error.message}`);
    } else if (to !== undefined && 'CIs'.includes(type)) {
      const tag = type === 'C' ? (stringsOf(message, 1)[0] ?? '') : null;
      if (to.type === 'Q') this.#tag = tag;
      else if (tag !== null) this.#add(to, tag, null);
    }
  }

  /** A transaction that wrote has ended. */
  ended(isCommitted: boolean, xid: number): void {
    const origin = this.#origins.get(this.decoder.awaited[0]!) ?? this.#origin;
    // A backend can also write by itself, as in a login trigger.
    if (origin === undefined) return;
    const step = isCommitted ? 'commit' : 'rollback';
    this.#hasCommitted ||= isCommitted;
    this.#ends.push({
      ...origin,
      atUs: this.#context.now(),
      transaction: this.transaction,
      step,
      xid,
      text: step.toUpperCase(),
      parameters: [],
      result: null,
      error: null,
    });
  }

  take(): Step[] {
    return [...this.#steps.splice(0), ...this.#ends.splice(0)];
  }

  #ready(to: Sent | undefined, isInBlock: boolean): void {
    if (to !== undefined && this.#tag !== null) this.#add(to, this.#tag, null);
    this.#steps.push(...this.#ends.splice(0));
    this.#readyUs = this.#context.now();
    this.isInBlock = isInBlock;
    if (!isInBlock || this.#hasCommitted) this.#transaction = null;
    this.#hasCommitted = false;
    this.#rows.length = 0;
    this.#wait = null;
  }

  /** An error at a Sync belongs to the statement that it commits. */
  #statementOf(sent: Sent): Statement {
    if (sent.type === 'S' || sent.type === 'F') return this.#last;
    return { text: textOf(sent) ?? '', parameters: valuesOf(sent) };
  }

  #add(sent: Sent, result: string | null, error: string | null): void {
    const [statement, origin] = [this.#statementOf(sent), this.#origins.get(sent)!];
    const replaced = replacedBy(statement.text);
    this.#last = replaced ? { ...replaced, isInjected: true } : statement;
    this.#origin = origin;
    const { text, parameters, isInjected } = this.#last;
    const rows = rowsOf(this.#rows.splice(0)).map((row) => row.join('\t'));
    this.#steps.push({
      ...origin,
      atUs: this.#context.now(),
      startedUs: Math.max(origin.atUs, this.#readyUs),
      transaction: this.transaction,
      step: 'statement',
      text: text.slice(0, mostCharacters),
      parameters: parameters.map((one) => one?.slice(0, mostCharacters) ?? null),
      result,
      error,
      ...(rows.length > 0 && { rows }),
      ...(this.#wait && { wait: this.#wait }),
      ...(isInjected && { isInjected }),
    });
    this.#tag = null;
    this.#wait = null;
  }
}
