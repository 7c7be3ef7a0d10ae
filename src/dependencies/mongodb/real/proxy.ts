/** One connection of a service to a real MongoDB. */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import type { ServerProxy } from '../../../services/proxy/session.ts';
import type { ServerClient } from '../../../services/servers/reader.ts';
import { bytesOf, type Document, jsonOf, without } from '../bson.ts';
import { type Command, commandOf, recordCommand, replyOf } from '../calls.ts';
import { type CommandFrame, MongodbDecoder, type ResponseFrame } from '../decoder.ts';
import { errorFor } from '../errors.ts';
import { injected, reads, writes } from '../protocol.ts';
import { decode, encodeResponse, errorOf, type Message, nameOf } from '../wire.ts';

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

export class MongodbProxy implements ServerProxy<CommandFrame, ResponseFrame> {
  readonly decoder = new MongodbDecoder();
  readonly rewrites = 'requests';
  readonly #trial: DependencyTrial;
  readonly #client: ServerClient;
  readonly #server: ServerRecord;
  readonly #commands = new WeakMap<Message, Command>();

  constructor(trial: DependencyTrial, client: ServerClient, server: ServerRecord) {
    this.#trial = trial;
    this.#client = client;
    this.#server = server;
  }

  get isBusy(): boolean {
    return [...this.decoder.awaited.values()].some(({ body }) => writes.test(nameOf(body)));
  }

  onRequest({ message }: CommandFrame, bytes: Buffer): Uint8Array | null {
    const { compression } = message.body;
    // The server ignores a compressor that it does not know, and commands stay readable.
    for (const name of Array.isArray(compression) ? compression : []) {
      const at = bytes.indexOf(`${name}\0`, bytes.indexOf('compression\0'));
      if (at >= 0) bytes.write('_', at);
    }
    return this.#passes(message) ? bytes : null;
  }

  onResponse({ to }: ResponseFrame, bytes: Buffer): null {
    const command = to && this.#commands.get(to);
    if (command) this.#complete(command, decode(bytes)?.body ?? {});
    return null;
  }

  #passes(message: Message): boolean {
    const { commands, transactions, executed, written } = this.#server;
    const body = without(message.body, [injected]);
    const [name, key] = [nameOf(body), keyOf(body)];
    if (!reads.test(name) && !writes.test(name) && !(injected in message.body)) return true;
    const command = commandOf(body, this.#trial.originOf(this.#client.peer), this.#trial.name);
    commands.push(command);
    recordCommand(this.#trial.context, command);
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
      this.decoder.awaited.delete(message.id);
      if (message.expectsResponse) this.#client.respond(encodeResponse(bytesOf(error), message));
      return false;
    }
    if (writes.test(name) && !executed.has(key)) written.set(command, `${body.$db}.${body[name]}`);
    if (body.txnNumber && (body.autocommit !== false || name === 'commitTransaction'))
      executed.add(key);
    this.#commands.set(message, command);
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
