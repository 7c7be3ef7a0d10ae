/** One MongoDB machine in one trial. It is the only member of a replica set. */

import { ObjectId, Timestamp } from 'bson';
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { DependencyTrial } from '../../services/context/dependency.ts';
import { ServerError, type ServerProgram } from '../../services/context/real-server.ts';
import { Recording } from '../../services/context/recording.ts';
import type { FlowEnd } from '../../services/declared/flow.ts';
import { type Client, type Conversation, LockStepServer } from '../../services/lock-step/server.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { bytesOf, type Document, documentOf, jsonOf } from './bson.ts';
import { type Command, commandOf, recordCommand } from './calls.ts';
import { startTime } from './cluster-time.ts';
import { checkSupported, isSystemDatabase, statistics, streamOptionsOf } from './commands.ts';
import { Documents } from './documents.ts';
import { type Completion, MongoDriver, type Situation } from './driver.ts';
import { errorFor } from './errors.ts';
import { formerCommand } from './former-command.ts';
import { Greeter } from './greeter.ts';
import { type MongoSettings, port } from './options.ts';
import { injected, operationOf, reads, writes } from './protocol.ts';
import { rewritten } from './rewrites.ts';
import { decode, encodeResponse, lengthOf, type Message, nameOf } from './wire.ts';

interface Transaction {
  readonly session: Document;
  readonly commands: Command[];
  client: Client;
  endsUs: number;
}

/** The default of `transactionLifetimeLimitSeconds`. */
const lifetimeUs = secondsToMicros(60);
/** Otherwise a restarted service would retry its write conflicts for a minute. */
const abandonedUs = secondsToMicros(5);
/** The default of `ttlMonitorSleepSecs`. */
const expiryIntervalUs = secondsToMicros(60);
/** After the faults, the wait for the monitor must not use up a service's time to catch up. */
const finalExpiryIntervalUs = secondsToMicros(5);

export class MongoServer extends LockStepServer<MongoDriver> {
  readonly commands: Command[] = [];
  readonly databasesInUse = new Set<string>();
  readonly #settings: MongoSettings;
  readonly #documents: Documents;
  readonly #greeter: Greeter;
  /** By session. */
  readonly #transactions = new Map<string, Transaction>();
  readonly #running = new Map<number, (completion: Completion) => void>();
  readonly #initialized: Set<string>;
  /** By session, the `txnNumber` of the last write or commit that the server has run. */
  readonly #executed = new Map<string, number>();
  /** The cursor ids of change streams. */
  readonly #streams = new Set<number>();
  readonly #timeSeries = new Set<string>();
  /** Each repeats a `getMore` that awaits data. */
  readonly #awaiting = new Set<() => void>();
  /** What the next step tells the driver. */
  readonly #unordered: Situation['unordered'] = [];
  #hasTtlIndex = false;
  #expiredUs = 0;
  #ids = 0;

  constructor(trial: DependencyTrial, settings: MongoSettings, program: ServerProgram) {
    super(trial, new Recording(trial, program, (server) => new MongoDriver(server)), port);
    this.#settings = settings;
    this.#documents = new Documents(trial, settings.invariants);
    this.#greeter = new Greeter(trial, settings.replicaSet);
    this.#initialized = new Set(['admin', 'config', 'local', ...Object.keys(settings.databases)]);
  }

  onKeyDerived(salt: Uint8Array, key: Uint8Array): void {
    this.#greeter.onKeyDerived(salt, key);
  }

  /** The documents of a work queue need not be there at the end. */
  endFor(collection: string): FlowEnd | undefined {
    const isKept = !collection.includes('*') && !this.#documents.emptied.has(collection);
    return isKept ? { collection, database: this.trial.name } : undefined;
  }

  protected reset(): string {
    const { wallMs } = this;
    this.#greeter.clusterTime = startTime(wallMs);
    const { version, maxWireVersion } = this.recording.step('reset', '', (one) =>
      one.reset(wallMs),
    );
    this.#greeter.maxWireVersion = maxWireVersion;
    this.#initialize(null);
    return `MongoDB ${version}`;
  }

  protected recover(): void {
    this.#transactions.clear();
    this.#running.clear();
    this.#awaiting.clear();
    const { wallMs } = this;
    this.#documents.apply(
      this.recording.step('recover', '', (one) => one.recover(wallMs)),
      this.#self,
    );
  }

  protected accept(client: Client): Conversation {
    const greet = this.#greeter.accept(client, this.host);
    return {
      lengthOf,
      handle: (request) => {
        const message = decode(request);
        if (message === null)
          throw new ServerError(
            'a client sent what is no command: it needs a driver for MongoDB 3.6 or later',
          );
        for (const lsid of message.body.endSessions ?? []) this.#abort(jsonOf(lsid));
        const own = greet(message.body);
        if (own === undefined) this.#handle(client, message);
        else client.respond(message.expectsResponse ? encodeResponse(bytesOf(own), message) : null);
      },
      close: () => {
        for (const one of this.#transactions.values())
          if (one.client === client)
            one.endsUs = Math.min(one.endsUs, this.trial.context.now() + abandonedUs);
      },
    };
  }

  protected override tick(): void {
    const rejection = this.#greeter.rejection;
    if (rejection !== null) throw new ServerError(rejection);
    for (const [session, { endsUs }] of this.#transactions)
      if (endsUs <= this.trial.context.now()) this.#abort(session);
    if (this.#hasTtlIndex) this.#expire();
  }

  #expire(): void {
    const [{ context }, { wallMs }] = [this.trial, this];
    const intervalUs = this.trial.haveFaultsEnded?.() ? finalExpiryIntervalUs : expiryIntervalUs;
    if (context.now() < this.#expiredUs + intervalUs) return;
    this.#expiredUs = context.now();
    const deletes = this.recording.ownStep('TTL', `${wallMs}`, (one) => one.expiryCommands(wallMs));
    for (const bson of deletes ?? [])
      this.#run(documentOf(Buffer.from(bson, 'base64')), false, ({ changes }) =>
        this.#documents.apply(changes, this.#self, true),
      );
  }

  protected conclude(): void {
    const names = this.trial.queries.map(({ sql }) => sql);
    // The responses that 0.7.0 has stored end before the final read.
    const found =
      names.length === 0 || this.recording.isReplayed
        ? []
        : this.recording.step('the final read', names.join(), (one) => one.readAll(names));
    this.#documents.conclude(found, this.#self);
  }

  get #self(): EventOrigin {
    return { machine: this.trial.name, incarnation: 1, atUs: this.trial.context.now() };
  }

  /** Runs the steps that name their database, or else the others in `database`. */
  #initialize(database: string | null): void {
    for (const step of this.#settings.steps) {
      if ((step.database === null) === (database === null)) continue;
      this.#run(
        this.#prepared({ ...step.command, $db: step.database ?? database }),
        false,
        ({ error, changes }) => {
          if (error !== null) throw new InvalidInputError(`${step.place}: ${error}`);
          this.#documents.apply(changes, this.#self);
        },
      );
    }
  }

  #handle(client: Client, message: Message): void {
    const { [injected]: injection, ...body } = message.body;
    if (!this.#initialized.has(body.$db)) {
      this.#initialized.add(body.$db);
      this.#initialize(body.$db);
    }
    const [name, operation, session] = [nameOf(body), operationOf(body), jsonOf(body.lsid ?? null)];
    const command = commandOf(body, this.trial.originOf(client.peer), this.trial.name);
    if (reads.test(name) || writes.test(name)) {
      this.commands.push(command);
      recordCommand(this.trial.context, command);
    }
    if (!isSystemDatabase(body.$db)) this.databasesInUse.add(body.$db);
    if (statistics.test(name) && !/^buildInfo$/i.test(name)) this.warnOfChance(name);
    if (reads.test(name) && this.#timeSeries.has(body[name]))
      this.warnOfChance('the order of fields in a time series');
    const transaction = this.#track(client, body, command);
    const respond = (response: Uint8Array, reply: string): void => {
      command.doneUs = this.trial.context.now();
      client.respond(message.expectsResponse ? encodeResponse(response, message) : null, () => {
        command.reply = message.expectsResponse ? reply : 'no response is asked for (w: 0)';
      });
    };
    if (injection !== undefined) {
      const error = errorFor(body, injection, {
        isRepeated: Number(body.txnNumber) <= (this.#executed.get(session) ?? -1),
        isChangeStream: this.#streams.has(Number(body.getMore)),
      });
      Object.assign(command, { error: error.errmsg, isTransient: true });
      if (transaction !== undefined) this.#abort(session);
      respond(bytesOf(error), error.errmsg);
      return;
    }
    const isEnd = /Transaction$/.test(name);
    if (body.txnNumber && (body.autocommit !== false || name === 'commitTransaction'))
      this.#executed.set(
        session,
        Math.max(Number(body.txnNumber), this.#executed.get(session) ?? 0),
      );
    const untilUs = this.trial.context.now() + msToMicros(Number(body.maxTimeMS ?? 1_000));
    const run = (): void => this.#run(this.#prepared(body), isEnd, onEnd);
    const onEnd = (completion: Completion): void => {
      const { reply, changes, isTransient, awaitsData, hasGeneratedId } = completion;
      if (awaitsData && client.isOpen && this.trial.context.now() < untilUs) {
        this.#awaitData(untilUs, run);
        return;
      }
      const response = Buffer.from(completion.response, 'latin1');
      if (streamOptionsOf(body)) this.#streams.add(Number(documentOf(response).cursor?.id ?? 0));
      if (hasGeneratedId) this.warnOfChance(`the id of an upsert in "${operation}"`);
      Object.assign(command, { error: completion.error, isTransient });
      if (isEnd && transaction !== undefined) this.#transactions.delete(session);
      for (const one of changes.length === 0 ? [] : (transaction?.commands ?? [command]))
        one.isWrite = writes.test(one.operation.split(' ')[0]!);
      this.#documents.apply(changes, command);
      respond(response, reply);
    };
    run();
  }

  /** Calls `repeat` after the next write, or at `untilUs`. */
  #awaitData(untilUs: number, repeat: () => void): void {
    const wake = (): unknown => this.#awaiting.delete(wake) && this.attempt(repeat);
    this.#awaiting.add(wake);
    this.host.timers.after(untilUs - this.trial.context.now(), wake);
  }

  /** The transaction that a command belongs to. A higher number ends the session's earlier one. */
  #track(
    client: Client,
    { lsid, txnNumber, startTransaction }: Document,
    command: Command,
  ): Transaction | undefined {
    const key = jsonOf(lsid ?? null);
    if (txnNumber === undefined) return undefined;
    if (Number(txnNumber) > Number(this.#transactions.get(key)?.session.txnNumber))
      this.#abort(key);
    if (startTransaction && !this.#transactions.has(key)) {
      const endsUs = this.trial.context.now() + lifetimeUs;
      this.#transactions.set(key, { session: { lsid, txnNumber }, commands: [], client, endsUs });
    }
    const transaction = this.#transactions.get(key);
    // A late request can belong to an earlier transaction.
    if (!transaction || Number(transaction.session.txnNumber) !== Number(txnNumber))
      return undefined;
    transaction.client = client;
    transaction.commands.push(command);
    command.transaction = transaction.commands;
    return transaction;
  }

  #abort(key: string): void {
    const { session } = this.#transactions.get(key) ?? {};
    if (session === undefined) return;
    this.#run({ abortTransaction: 1, ...session, autocommit: false, $db: 'admin' }, true, () => {});
    this.#transactions.delete(key);
  }

  #prepared(body: Document): Document {
    checkSupported(body);
    this.#hasTtlIndex ||= jsonOf([body.indexes, body.index]).includes('"expireAfterSeconds"');
    if (body.timeseries) this.#timeSeries.add(body.create);
    const nowMs = this.wallMs;
    const hex = (value: number, digits: number): string =>
      Math.floor(value).toString(16).padStart(digits, '0');
    const idOf = (count: number): ObjectId => new ObjectId(hex(nowMs / 1000, 8) + hex(count, 16));
    const command = rewritten(body, {
      now: new Date(nowMs),
      newId: () => idOf(++this.#ids),
      onChance: (operator) => this.warnOfChance(operator),
      onUnordered: (...given) => this.#unordered.push(given),
      showsReplacement: (namespace, filter) =>
        this.#streams.size > 0 &&
        this.recording.step('a match', namespace + jsonOf(filter), (one) =>
          one.has(namespace, filter),
        ),
    });
    if (!this.#differsFromRecorded(command)) return command;
    let ids = this.#ids;
    const former = formerCommand(command, () => idOf(++ids));
    if (this.#differsFromRecorded(former)) return command;
    this.#ids = ids;
    return former;
  }

  #differsFromRecorded(command: Document): boolean {
    return this.recording.expectsOther(operationOf(command), bytesOf(command).toString('latin1'));
  }

  #run(command: Document, mayRelease: boolean, onEnd: (completion: Completion) => void): void {
    const id = ++this.#ids;
    const situation = {
      wallMs: this.wallMs,
      mayWait: this.#transactions.size > 0,
      mayRelease,
      unordered: this.#unordered.splice(0),
    };
    this.#running.set(id, onEnd);
    const request = bytesOf(command).toString('latin1');
    for (const one of this.recording.step(operationOf(command), request, (driver) =>
      driver.run(id, command, situation),
    )) {
      if (one.time) this.#greeter.clusterTime = new Timestamp(BigInt(one.time));
      if (one.changes.length > 0)
        for (const wake of this.#awaiting) this.host.timers.after(0, wake);
      this.#running.get(one.id)!(one);
      this.#running.delete(one.id);
    }
  }
}
