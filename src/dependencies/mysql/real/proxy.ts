/**
 * One connection of a service to a real MySQL. The client meets what it meets at `mysql()`: the
 * same capabilities, statement ids that count from 1, and the errors that faults inject.
 */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { ServerProxy } from '../../../services/proxy/session.ts';
import type { ServerClient } from '../../../services/servers/reader.ts';
import { type Command, MysqlDecoder, type PacketFrame, type ResponseFrame } from '../decoder.ts';
import { statementOf } from '../prepared.ts';
import { endsTransaction, withError } from '../protocol.ts';
import { parserFor } from '../response.ts';
import type { Session } from '../session.ts';
import { verbOf } from '../text.ts';
import { binaryRow, textRow } from '../values.ts';
import { capabilities, command, query, readLogin } from '../wire.ts';

export class MysqlProxy implements ServerProxy<PacketFrame, ResponseFrame> {
  readonly decoder = new MysqlDecoder();
  readonly rewrites = 'both';
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #history: Session<ServerClient>;
  readonly #origins = new WeakMap<Command, EventOrigin>();
  /** The server's ids of the prepared statements. */
  readonly #ids: number[] = [];
  #state: 'greeting' | 'login' | 'commands' = 'greeting';
  #sent = '';

  constructor(trial: DependencyTrial, history: Session<ServerClient>) {
    this.#trial = trial;
    this.#client = history.client;
    this.#history = history;
  }

  get isBusy(): boolean {
    return this.decoder.awaited.length > 0;
  }

  onRequest({ command: sent }: PacketFrame, given: Buffer): Buffer {
    if (this.#state === 'login' && given.length > 36) {
      this.#state = 'commands';
      this.#history.database = readLogin(given)!.database;
      given.writeUInt32LE(given.readUInt32LE(4) & capabilities, 4);
    }
    if (sent === undefined) return given;
    const { request, injected } = sent;
    this.#origins.set(sent, this.#trial.originOf(this.#client.peer));
    if (injected !== undefined) return query(endsTransaction(injected) ? 'rollback' : 'do 0');
    if (request[4] === command.query && verbOf(request.toString('utf8', 5)) === 'COMMIT')
      this.#client.beforeCommit();
    if (request[4]! < command.execute || request[4]! > command.resetStatement || request.length < 9)
      return request;
    const [copy, id] = [Buffer.from(request), request.readInt32LE(5)];
    copy.writeInt32LE(this.#ids[id - 1] ?? id, 5);
    return copy;
  }

  onResponse({ to, result: real }: ResponseFrame, given: Buffer): Buffer {
    if (this.#state === 'greeting' && given[4] === 10) this.#greet(given);
    if (to === undefined || real === undefined) return given;
    const [{ request, injected, prepared }, origin] = [to, this.#origins.get(to)!];
    const response = injected === undefined ? given : withError(given, injected);
    if (request[4] === command.prepare) {
      this.#ids.push(response[4] === 0 ? response.readInt32LE(5) : 0);
      if (response[4] === 0) response.writeInt32LE(this.#ids.length, 5);
    }
    const statement = statementOf(request, prepared);
    if (statement === null) return response;
    const { rows, columns, ...result } =
      injected === undefined ? real : parserFor(request[4]!)(response)!.value;
    const rowOf = request[4] === command.execute ? binaryRow : textRow;
    const values = rows.map(([start, end]) => rowOf(response.subarray(start, end), columns));
    const more = {
      ...origin,
      atUs: this.#trial.context.now(),
      startedUs: origin.atUs,
      ...(injected && { isInjected: true }),
    };
    this.#sent += ` ${[statement.text, ...statement.parameters].join(' ')}`;
    for (const event of this.#history.record(statement, { ...result, rows: values }, more)) {
      this.#client.onSent(() => Object.assign(event, { isAcknowledged: true }));
      if (event.step === 'commit') this.#client.committed({ origin: event, text: this.#sent });
    }
    if (!this.#history.hasWritten) this.#sent = '';
    return response;
  }

  /** Takes TLS, compression and newer result formats out of the greeting. */
  #greet(greeting: Buffer): void {
    const at = greeting.indexOf(0, 5) + 14;
    greeting.writeUInt16LE((greeting.readUInt16LE(at) & capabilities & 0xffff) | 1, at);
    greeting.writeUInt16LE(greeting.readUInt16LE(at + 5) & (capabilities >>> 16), at + 5);
    greeting.fill(0, at + 8, at + 18);
    this.#state = 'login';
  }
}
