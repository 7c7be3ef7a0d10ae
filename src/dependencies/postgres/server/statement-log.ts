/**
 * Turns the messages of one connection into the statements, commits and rollbacks of the history.
 */
import type { Micros } from '../../../base/ids.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import type { LockWait, SqlEvent } from '../../sql/events.ts';
import { replacedBy } from '../protocol.ts';
import {
  errorOf,
  type Message,
  parametersOf,
  rowsOf,
  stringsOf,
  typeOf,
  typesOf,
} from '../wire.ts';

export type Step = Omit<SqlEvent, 'is' | 'database' | 'connection' | 'isAcknowledged'>;

type Statement = Pick<Step, 'text' | 'parameters' | 'isInjected'>;

interface Request {
  readonly type: string;
  readonly message: Message;
  readonly origin: EventOrigin;
}

export interface LogContext {
  now(): Micros;
  nextTransaction(): number;
  keepsRows(): boolean;
}

const mostCharacters = 2_000;
const noStatement: Statement = { text: '', parameters: [] };

export class StatementLog {
  isInBlock = false;
  readonly #context: LogContext;
  /** Parse, Bind, Execute, Sync, Query and FunctionCall messages that have no response yet. */
  readonly #pending: Request[] = [];
  readonly #prepared = new Map<string, string>();
  /** The types of each prepared statement's parameters. */
  readonly #types = new Map<string, number[]>();
  #lastPrepared = '';
  readonly #portals = new Map<string, Statement>();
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
    const end = this.#pending.findIndex(({ type }) => 'SQ'.includes(type));
    return this.#pending.slice(0, end + 1).filter(({ type }) => 'EQ'.includes(type)).length === 1;
  }

  get isPending(): boolean {
    return this.#pending.length > 0;
  }

  /** Whether the message prepares, binds or runs a COMMIT. */
  isCommit(message: Message): boolean {
    const type = typeOf(message);
    return 'PBQ'.includes(type) && /^\s*commit\b/i.test(this.#statementOf({ type, message }).text);
  }

  waitsFor(blockers: readonly number[]): void {
    if (String(blockers) !== String(this.#wait?.blockers))
      this.#wait = { fromUs: this.#context.now(), blockers };
  }

  request(message: Message, origin: EventOrigin): void {
    const type = typeOf(message);
    if ('PBESQF'.includes(type)) this.#pending.push({ type, message, origin });
  }

  response(message: Message): void {
    const type = typeOf(message);
    if (type === 'D' && this.#context.keepsRows()) this.#rows.push(message);
    else if (type === 't') this.#types.set(this.#lastPrepared, typesOf(message));
    else if (type === '1' || type === '2') this.#define(this.#next(type === '1' ? 'P' : 'B'));
    else if ('CIs'.includes(type)) this.#complete(type === 'C' ? stringsOf(message, 1)[0]! : null);
    else if (type === 'E' && this.#pending.length > 0) {
      const error = errorOf([message])!;
      this.#add(this.#pending[0]!, null, `${error.code}: ${error.message}`);
    } else if (type === 'Z') this.#ready(String.fromCharCode(message[5]!) !== 'I');
  }

  /** A transaction that wrote has ended. */
  ended(isCommitted: boolean, xid: number): void {
    const origin = this.#pending[0]?.origin ?? this.#origin;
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

  /** Drops the messages that the backend has skipped, after an error or during a COPY. */
  #next(types: string): Request | undefined {
    const at = this.#pending.findIndex(({ type }) => types.includes(type));
    return this.#pending.splice(0, at + 1).at(-1);
  }

  #define(request: Request | undefined): void {
    if (request === undefined) return;
    const [name = ''] = stringsOf(request.message, 1);
    const statement = this.#statementOf(request);
    if (request.type === 'P') {
      this.#prepared.set(name, statement.text);
      this.#types.set(name, typesOf(request.message));
      this.#lastPrepared = name;
    } else this.#portals.set(name, statement);
  }

  #complete(tag: string | null): void {
    const request = this.#next('EQ');
    if (request?.type === 'Q') {
      this.#pending.unshift(request);
      this.#tag = tag;
    } else if (request !== undefined && tag !== null) this.#add(request, tag, null);
  }

  #ready(isInBlock: boolean): void {
    // The first one ends the start-up.
    const request = this.#readyUs < 0 ? undefined : this.#next('SQF');
    if (request !== undefined && this.#tag !== null) this.#add(request, this.#tag, null);
    this.#steps.push(...this.#ends.splice(0));
    this.#readyUs = this.#context.now();
    this.isInBlock = isInBlock;
    if (!isInBlock || this.#hasCommitted) this.#transaction = null;
    this.#hasCommitted = false;
    this.#rows.length = 0;
    this.#wait = null;
  }

  /** An error at a Sync belongs to the statement that it commits. */
  #statementOf({ type, message }: Omit<Request, 'origin'>): Statement {
    const [first = '', second = ''] = stringsOf(message, 2);
    if (type === 'E') return this.#portals.get(first) ?? noStatement;
    if (type === 'P') return { text: second, parameters: [] };
    if (type === 'B')
      return {
        text: this.#prepared.get(second) ?? '',
        parameters: parametersOf(message, this.#types.get(second)),
      };
    return type === 'Q' ? { text: first, parameters: [] } : this.#last;
  }

  #add(request: Request, result: string | null, error: string | null): void {
    const statement = this.#statementOf(request);
    const replaced = replacedBy(statement.text);
    this.#last = replaced ? { ...replaced, isInjected: true } : statement;
    this.#origin = request.origin;
    const { text, parameters, isInjected } = this.#last;
    const rows = rowsOf(this.#rows.splice(0)).map((row) => row.join('\t'));
    this.#steps.push({
      ...request.origin,
      atUs: this.#context.now(),
      startedUs: Math.max(request.origin.atUs, this.#readyUs),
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
