/** One connection of a service to a real MongoDB. */

import type { DependencyTrial } from '../../../services/dependency.ts';
import { Frames, type ServerClient, type WireSession } from '../../../services/servers/reader.ts';
import { bytesOf, type Document, jsonOf, without } from '../bson.ts';
import { type Command, commandOf, replyOf } from '../calls.ts';
import { errorFor } from '../errors.ts';
import { injected, reads, writes } from '../protocol.ts';
import { decode, encodeResponse, errorOf, lengthOf, type Message, nameOf } from '../wire.ts';

/** What the connections to one server have in common. */
export interface ServerRecord {
  readonly commands: Command[];
  /** By session and transaction number. */
  readonly transactions: Map<string, Command[]>;
  /** The same keys, of the writes and commits that the server has got. */
  readonly executed: Set<string>;
  /** The writes that may have changed a document, each with its namespace. */
  readonly written: Map<Command, string>;
}

const keyOf = ({ lsid, txnNumber }: Document): string => jsonOf([lsid, txnNumber]);

const hasChanged = ({ n, nModified, upserted, lastErrorObject }: Document): boolean =>
  Number(nModified ?? n ?? lastErrorObject?.n) > 0 || upserted !== undefined;

export class RealSession implements WireSession {
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #server: ServerRecord;
  readonly #requests = new Frames();
  readonly #responses = new Frames();
  readonly #awaited = new Map<number, Command>();

  constructor(trial: DependencyTrial, client: ServerClient, server: ServerRecord) {
    this.#trial = trial;
    this.#client = client;
    this.#server = server;
  }

  get isBusy(): boolean {
    return [...this.#awaited.values()].some(({ operation }) =>
      writes.test(operation.split(' ')[0]!),
    );
  }

  request(bytes: Buffer): Uint8Array[] {
    return [...this.#requests.add(bytes, lengthOf)].filter((frame) => {
      const message = decode(frame);
      // The server ignores a compressor that it does not know, and commands stay readable.
      for (const name of message?.body.compression ?? [])
        frame.write('_', frame.indexOf(`${name}\0`, frame.indexOf('compression\0')));
      return message === null || this.#passes(message);
    });
  }

  response(bytes: Buffer): Uint8Array[] {
    for (const frame of this.#responses.add(bytes, lengthOf)) {
      const command = this.#awaited.get(frame.readInt32LE(8));
      this.#awaited.delete(frame.readInt32LE(8));
      if (command) this.#complete(command, decode(frame)?.body ?? {});
    }
    return [bytes];
  }

  #passes(message: Message): boolean {
    const { commands, transactions, executed, written } = this.#server;
    const body = without(message.body, [injected]);
    const [name, key] = [nameOf(body), keyOf(body)];
    if (!reads.test(name) && !writes.test(name) && !(injected in message.body)) return true;
    const command = commandOf(body, this.#trial.originOf(this.#client.peer), this.#trial.name);
    commands.push(command);
    if (body.autocommit === false) {
      if (!transactions.has(key)) transactions.set(key, []);
      transactions.get(key)!.push(command);
      command.transaction = transactions.get(key)!;
    }
    if (injected in message.body) {
      const state = {
        isRepeated: executed.has(key),
        isChangeStream: name === 'getMore' && 'maxTimeMS' in body,
      };
      const error = errorFor(body, message.body[injected], state);
      this.#complete(command, error);
      command.isTransient = true;
      if (message.expectsResponse) this.#client.respond(encodeResponse(bytesOf(error), message));
      return false;
    }
    if (writes.test(name) && !executed.has(key)) written.set(command, `${body.$db}.${body[name]}`);
    if (body.txnNumber && (body.autocommit !== false || name === 'commitTransaction'))
      executed.add(key);
    if (message.expectsResponse) this.#awaited.set(message.id, command);
    return true;
  }

  #complete(command: Command, response: Document): void {
    const { written } = this.#server;
    command.error = errorOf(response);
    command.isTransient = response.errorLabels !== undefined;
    command.doneUs = this.#trial.context.now();
    this.#client.onSent(() => Object.assign(command, { reply: replyOf(response) }));
    if (!hasChanged(response)) written.delete(command);
    const { transaction, operation, error } = command;
    if (transaction && (operation !== 'commitTransaction' || error !== null)) return;
    const done = (transaction ?? [command]).filter((one) => written.has(one));
    for (const one of done) one.isWrite = true;
    if (done.length > 0)
      this.#client.committed({ origin: command, text: done.map(({ text }) => text).join(' ') });
  }
}
