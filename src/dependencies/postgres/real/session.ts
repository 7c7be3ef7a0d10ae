/** One connection of a service to a real PostgreSQL. Its responses show where transactions end. */

import type { DependencyTrial } from '../../../services/dependency.ts';
import { Frames, type ServerClient, type WireSession } from '../../../services/servers/reader.ts';
import type { SqlEvent } from '../../sql/events.ts';
import { StatementLog } from '../server/statement-log.ts';
import { stringsOf, typeOf } from '../wire.ts';

const controls = /^(BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET|RESET|DEALLOCATE|DISCARD)/;
const reads = /^(SELECT|SHOW|FETCH|DECLARE|CLOSE|LISTEN)/;
/** The tag of several statements, or of one with WITH, is only that of the last. */
const innerWrite = /(^|[(;])\s*(insert|update|delete)\s/i;

const hasWritten = ({ result, text }: SqlEvent): boolean =>
  result !== null &&
  !result.endsWith(' 0') &&
  (innerWrite.test(text) || !(controls.test(result) || reads.test(result)));

export class RealSession implements WireSession {
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #log: StatementLog;
  readonly #requests = new Frames();
  readonly #responses = new Frames();
  #state: 'starting' | 'sql' | 'replication' = 'starting';
  #database = '';
  #pid = 0;
  /** The writes of the open transaction. */
  readonly #writes: SqlEvent[] = [];
  #last: SqlEvent | undefined;

  constructor(trial: DependencyTrial, client: ServerClient, nextTransaction: () => number) {
    const { now, effects } = trial.context;
    this.#trial = trial;
    this.#client = client;
    this.#log = new StatementLog({
      now,
      nextTransaction,
      keepsRows: () => effects.traffic.bytesLeft >= 0,
    });
  }

  get isBusy(): boolean {
    return this.#log.isPending;
  }

  request(bytes: Buffer): Uint8Array[] {
    const passed: Buffer[] = [];
    for (const message of this.#requests.add(bytes, (rest) =>
      lengthOf(rest, this.#state === 'starting' ? 0 : 1),
    )) {
      if (this.#state === 'starting' && message.length === 8) {
        // It asks for encryption, which would hide its statements.
        this.#client.respond(Buffer.from('N'));
        continue;
      }
      passed.push(message);
      if (this.#state === 'starting') this.#start(stringsOf(message, Infinity, 8));
      else if (this.#state === 'sql') {
        this.#log.request(message, this.#trial.originOf(this.#client.peer));
        if (this.#writes.length > 0 && this.#log.isCommit(message)) this.#client.beforeCommit();
      }
    }
    return passed;
  }

  response(bytes: Buffer): Uint8Array[] {
    for (const message of this.#state === 'sql'
      ? this.#responses.add(bytes, (rest) => lengthOf(rest, 1))
      : []) {
      if (typeOf(message) === 'K') this.#pid = message.readInt32BE(5);
      this.#log.response(message);
      const isIdle = typeOf(message) === 'Z' && !this.#log.isInBlock;
      for (const step of this.#log.take()) {
        const about = {
          database: this.#trial.name,
          databaseName: this.#database,
          connection: this.#pid,
        };
        this.#follow(this.#add({ is: 'sql', ...step, ...about, isAcknowledged: false }));
      }
      if (isIdle && this.#last) this.#end(this.#last);
    }
    return [bytes];
  }

  #start(words: readonly string[]): void {
    const given = new Map(
      words.flatMap((name, at) => (at % 2 === 0 ? [[name, words[at + 1]]] : [])),
    );
    this.#database = given.get('database') ?? given.get('user') ?? '';
    this.#state = given.has('replication') ? 'replication' : 'sql';
  }

  #follow(statement: SqlEvent): void {
    const { result, text } = statement;
    this.#last = statement;
    if (hasWritten(statement)) this.#writes.push(statement);
    if (result === 'COMMIT' || (result === 'ROLLBACK' && !/\bto\b/i.test(text)))
      this.#end(statement);
  }

  /** `last` is the statement with which the transaction has ended. */
  #end({ rows: _, startedUs: __, ...last }: SqlEvent): void {
    const writes = this.#writes.splice(0);
    if (writes.length === 0) return;
    const step = last.error !== null || last.result === 'ROLLBACK' ? 'rollback' : 'commit';
    const end = {
      step,
      text: step.toUpperCase(),
      parameters: [],
      result: null,
      error: null,
    } as const;
    const origin = this.#add({
      ...last,
      ...end,
      atUs: this.#trial.context.now(),
      isAcknowledged: false,
    });
    const text = writes.flatMap((one) => [one.text, ...one.parameters]).join(' ');
    if (step === 'commit') this.#client.committed({ origin, text });
  }

  #add(event: SqlEvent): SqlEvent {
    this.#trial.context.effects.add(event);
    this.#client.onSent(() => Object.assign(event, { isAcknowledged: true }));
    return event;
  }
}

/** `at` is where the message has its length. */
const lengthOf = (bytes: Buffer, at: number): number | null =>
  bytes.length < at + 4 ? null : at + Math.max(4, bytes.readInt32BE(at));
