/** One connection of a service to a real PostgreSQL. Its responses show where transactions end. */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import type { ServerProxy } from '../../../services/proxy/session.ts';
import type { ServerClient } from '../../../services/servers/reader.ts';
import type { SqlEvent } from '../../sql/events.ts';
import { recordSql } from '../../sql/sql-calls.ts';
import { type MessageFrame, type PostgresDecoder, type ResponseFrame, textOf } from '../decoder.ts';
import { StatementLog } from '../server/statement-log.ts';
import { typeOf } from '../wire.ts';

const controls = /^(BEGIN|START|COMMIT|ROLLBACK|SAVEPOINT|RELEASE|SET|RESET|DEALLOCATE|DISCARD)/;
const reads = /^(SELECT|SHOW|FETCH|DECLARE|CLOSE|LISTEN)/;
/** The tag of several statements, or of one with WITH, is only that of the last. */
const innerWrite = /(^|[(;])\s*(insert|update|delete)\s/i;

const hasWritten = ({ result, text }: SqlEvent): boolean =>
  result !== null &&
  !result.endsWith(' 0') &&
  (innerWrite.test(text) || !(controls.test(result) || reads.test(result)));

export class PostgresProxy implements ServerProxy<MessageFrame, ResponseFrame> {
  readonly rewrites = 'requests';
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #log: StatementLog;
  #isReplication = false;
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

  get decoder(): PostgresDecoder {
    return this.#log.decoder;
  }

  get isBusy(): boolean {
    return !this.#isReplication && this.decoder.awaited.length > 0;
  }

  onRequest({ startUp, sent }: MessageFrame, bytes: Buffer): Uint8Array | null {
    if (startUp === 'encryption') {
      // Encryption would hide its statements.
      const refusal = Buffer.from('N');
      this.decoder.response(refusal);
      this.#client.respond(refusal);
      return null;
    }
    if (startUp !== undefined) {
      this.#database = startUp.database ?? startUp.user ?? '';
      this.#isReplication = 'replication' in startUp;
    }
    if (sent === undefined || this.#isReplication) return bytes;
    this.#log.request(sent, this.#trial.originOf(this.#client.peer));
    const isCommit = sent.type !== 'E' && /^\s*commit\b/i.test(textOf(sent) ?? '');
    if (this.#writes.length > 0 && isCommit) this.#client.beforeCommit();
    return bytes;
  }

  onResponse({ to }: ResponseFrame, message: Buffer): null {
    if (this.#isReplication) return null;
    if (typeOf(message) === 'K') this.#pid = message.readInt32BE(5);
    this.#log.response(message, to);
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
    return null;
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
    recordSql(this.#trial.context, event);
    this.#client.onSent(() => Object.assign(event, { isAcknowledged: true }));
    return event;
  }
}
