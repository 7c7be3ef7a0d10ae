/** Observes a real server that speaks the protocol of MongoDB. */

import type { DependencyTrial } from '../../../services/context/dependency.ts';
import { sessionOf } from '../../../services/proxy/session.ts';
import { LoginError } from '../../../services/servers/login.ts';
import {
  type Commit,
  type ServerAccess,
  type ServerClient,
  type ServerReader,
  type WireSession,
  writerOf,
} from '../../../services/servers/reader.ts';
import { type Document, jsonOf } from '../bson.ts';
import type { Command } from '../calls.ts';
import { isSystemDatabase, partsOf } from '../commands.ts';
import { Documents } from '../documents.ts';
import type { Change } from '../oplog.ts';
import type { MongoSettings } from '../options.ts';
import { encodeRequest, errorOf, parseResponse } from '../wire.ts';
import { logIn } from './login.ts';
import { MongodbProxy, type ServerRecord } from './proxy.ts';

const unauthorized = 13;

export class MongoReader implements ServerReader, ServerRecord {
  readonly commands: Command[] = [];
  readonly transactions = new Map<string, Command[]>();
  readonly executed = new Set<string>();
  readonly written = new Map<Command, string>();
  readonly #trial: DependencyTrial;
  readonly #access: ServerAccess;
  readonly #settings: MongoSettings;
  readonly #documents: Documents;
  /** By namespace and id, as of the last read. */
  readonly #known = new Map<string, Map<string, string>>();

  constructor(trial: DependencyTrial, access: ServerAccess, settings: MongoSettings) {
    this.#trial = trial;
    this.#access = access;
    this.#settings = settings;
    this.#documents = new Documents(trial, settings.invariants);
  }

  async probe(): Promise<void> {
    const { isreplicaset, ismaster, secondary } = await this.#ask({ isMaster: 1, $db: 'admin' });
    if (isreplicaset && this.#settings.replicaSet)
      await this.#ask({ replSetInitiate: {}, $db: 'admin' });
    if (!ismaster && (!secondary || this.#settings.replicaSet))
      throw new Error(
        'it has no role in its replica set: for a set of one member, use mongodb({ replicaSet })',
      );
  }

  async initialize(): Promise<void> {
    for (const { place, database, command } of this.#settings.steps)
      await this.#ask({ ...command, $db: database ?? this.#access.login.database ?? 'app' }).catch(
        ({ message }) => {
          throw new Error(`${place}: ${message}`);
        },
      );
  }

  session(client: ServerClient): WireSession {
    return sessionOf(this.#trial, client, new MongodbProxy(this.#trial, client, this));
  }

  async read(commits: readonly Commit[], isRecovery: boolean): Promise<void> {
    const writes = commits.flatMap(
      ({ origin }) => (origin as Command).transaction ?? (origin as Command),
    );
    const isWhole = isRecovery || commits.length === 0;
    const namespaces = isWhole
      ? await this.#namespaces()
      : writes.flatMap((one) => this.written.get(one) ?? []);
    const found = new Map<string, Map<string, string>>();
    const expiring = new Set<string>();
    for (const namespace of new Set(namespaces)) {
      const [$db, find] = partsOf(namespace);
      const all = await this.#all({ find, batchSize: 100_000, $db });
      found.set(namespace, new Map(all.map((one) => [jsonOf(one._id), jsonOf(one)])));
      const hasShrunk = [...(this.#known.get(namespace)?.keys() ?? [])].some(
        (id) => !found.get(namespace)!.has(id),
      );
      const isExplained =
        isRecovery || writes.some(({ operation }) => /^(delete|findAnd)/.test(operation));
      if (hasShrunk && !isExplained && (await this.#hasTtl($db, find))) expiring.add(namespace);
    }
    const changes = [...found].flatMap(([namespace, after]) => {
      const before = this.#known.get(namespace) ?? new Map<string, string>();
      this.#known.set(namespace, after);
      return [...new Set([...before.keys(), ...after.keys()])]
        .filter((id) => before.get(id) !== after.get(id))
        .map((id): Change => [namespace, id, after.get(id) ?? null]);
    });
    const own = this.#origin;
    const isExpiry = ([namespace, , text]: Change): boolean =>
      text === null && expiring.has(namespace);
    this.#documents.apply(changes.filter(isExpiry), own, true);
    const byWriter = Map.groupBy(
      changes.filter((one) => !isExpiry(one)),
      ([, id, text]) => writerOf(text ?? id!, commits) ?? own,
    );
    this.#documents.applyAll(byWriter, isRecovery);
  }

  conclude(): void {
    this.#documents.conclude([], this.#origin);
  }

  get #origin(): Commit['origin'] {
    return { machine: this.#trial.name, incarnation: 1, atUs: this.#trial.context.now() };
  }

  async #hasTtl($db: string, listIndexes: string): Promise<boolean> {
    // A collection that was dropped has no list of indexes.
    const indexes = await this.#all({ listIndexes, $db }).catch(() => []);
    return indexes.some((one) => 'expireAfterSeconds' in one);
  }

  async #namespaces(): Promise<string[]> {
    const all = [...this.#known.keys()];
    const { databases } = await this.#ask({ listDatabases: 1, nameOnly: true, $db: 'admin' });
    for (const { name: $db } of databases)
      if (!isSystemDatabase($db))
        for (const { name } of await this.#all({ listCollections: 1, nameOnly: true, $db }))
          if (!name.startsWith('system.')) all.push(`${$db}.${name}`);
    return all.sort();
  }

  async #all(command: Document): Promise<Document[]> {
    let { cursor } = await this.#ask({ ...command, $readPreference: { mode: 'nearest' } });
    const batches: Document[][] = [cursor.firstBatch];
    while (Number(cursor.id) !== 0) {
      const [$db, collection] = partsOf(cursor.ns);
      ({ cursor } = await this.#ask({ getMore: cursor.id, collection, $db }));
      batches.push(cursor.nextBatch);
    }
    return batches.flat();
  }

  async #ask(command: Document): Promise<Document> {
    const { login, line } = this.#access;
    const own = await line('read', (opened) => logIn(opened, login));
    const response = await own.exchange(encodeRequest(command), parseResponse);
    const error = errorOf(response);
    if (Number(response.code) === unauthorized && login.password === undefined)
      throw new LoginError(login, error!);
    if (error !== null) throw new Error(error);
    return response;
  }
}
