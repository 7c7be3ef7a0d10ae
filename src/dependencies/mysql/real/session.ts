/**
 * One connection of a service to a real MySQL. The client meets what it meets at `mysql()`: the
 * same capabilities, statement ids that count from 1, and the errors that faults inject.
 */

import type { DependencyTrial } from '../../../services/dependency.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import { Frames, type ServerClient, type WireSession } from '../../../services/servers/reader.ts';
import { endsTransaction, hasResponse, withError } from '../protocol.ts';
import { parserFor } from '../response.ts';
import type { Session } from '../session.ts';
import { verbOf } from '../text.ts';
import { binaryRow, textRow } from '../values.ts';
import { capabilities, command, lengthOf, query, readLogin } from '../wire.ts';

interface Awaited {
  readonly request: Buffer;
  readonly origin: EventOrigin;
  readonly injected: number | undefined;
}

const knownCommands: readonly number[] = Object.values(command);

export class RealSession implements WireSession {
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #history: Session<ServerClient>;
  readonly #requests = new Frames();
  readonly #responses = new Frames();
  readonly #awaited: Awaited[] = [];
  /** The server's ids of the prepared statements. */
  readonly #ids: number[] = [];
  /** `unread` follows a command such as one for replication. */
  #state: 'greeting' | 'login' | 'commands' | 'unread' = 'greeting';
  #sent = '';

  constructor(trial: DependencyTrial, history: Session<ServerClient>) {
    this.#trial = trial;
    this.#client = history.client;
    this.#history = history;
  }

  get isBusy(): boolean {
    return this.#awaited.length > 0;
  }

  request(bytes: Buffer): Uint8Array[] {
    return Array.from(
      this.#requests.add(bytes, (rest) => lengthOf(rest)),
      (one) => this.#request(one),
    );
  }

  response(bytes: Buffer): Uint8Array[] {
    const lengthOfNext = (rest: Buffer): number | null =>
      this.isBusy
        ? (parserFor(this.#awaited[0]!.request[4]!)(rest)?.length ?? null)
        : lengthOf(rest);
    return Array.from(this.#responses.add(bytes, lengthOfNext), (one) => this.#response(one));
  }

  #request(given: Buffer): Buffer {
    if (this.#state === 'login' && given.length > 36) {
      this.#state = 'commands';
      this.#history.database = readLogin(given)!.database;
      given.writeUInt32LE(given.readUInt32LE(4) & capabilities, 4);
    }
    if (given[3] === 0 && !knownCommands.includes(given[4]!)) this.#state = 'unread';
    if (given[3] !== 0 || this.#state !== 'commands') return given;
    const injected = given[4] === command.fail ? given.readUInt16LE(5) : undefined;
    const request = injected === undefined ? given : given.subarray(3);
    const origin = this.#trial.originOf(this.#client.peer);
    if (hasResponse(request[4]!)) this.#awaited.push({ request, origin, injected });
    if (injected !== undefined) return query(endsTransaction(injected) ? 'rollback' : 'do 0');
    if (request[4] === command.query && verbOf(request.toString('utf8', 5)) === 'COMMIT')
      this.#client.beforeCommit();
    if (request[4]! < command.execute || request[4]! > command.resetStatement || request.length < 9)
      return request;
    const [copy, id] = [Buffer.from(request), request.readInt32LE(5)];
    copy.writeInt32LE(this.#ids[id - 1] ?? id, 5);
    return copy;
  }

  #response(given: Buffer): Buffer {
    if (this.#state === 'greeting' && given[4] === 10) this.#greet(given);
    const { request, origin, injected } = this.#awaited.shift() ?? {};
    if (request === undefined) return given;
    const response = injected === undefined ? given : withError(given, injected);
    if (request[4] === command.prepare) {
      this.#history.onPrepared(request, response);
      this.#ids.push(response[4] === 0 ? response.readInt32LE(5) : 0);
      if (response[4] === 0) response.writeInt32LE(this.#ids.length, 5);
    }
    const statement = this.#history.statementOf(request);
    if (statement === null) return response;
    const { rows, columns, ...result } = parserFor(request[4]!)(response)!.value;
    const rowOf = request[4] === command.execute ? binaryRow : textRow;
    const values = rows.map(([start, end]) => rowOf(response.subarray(start, end), columns));
    const more = {
      ...origin,
      atUs: this.#trial.context.now(),
      startedUs: origin!.atUs,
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
