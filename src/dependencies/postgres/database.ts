/** One PostgreSQL machine in one trial, through all of its processes. */

import { secondsToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { DiskError } from '../../host/disk.ts';
import type { Host, Program } from '../../host/host.ts';
import type { DependencyTrial, RunningDependency } from '../../services/dependency.ts';
import type { EventOrigin } from '../../services/effects/effects.ts';
import { faultsReaching } from '../../services/faults/reach.ts';
import { DatabaseChecks } from './checks/database-checks.ts';
import { DataDirectory } from './engine/data-directory.ts';
import { Engine, EngineDown } from './engine/engine.ts';
import { imageOf, install } from './engine/image.ts';
import { type Files, startPglite } from './engine/pglite.ts';
import type { SqlEvent } from './events.ts';
import { defaultDatabase } from './init-scripts.ts';
import type { PostgresSettings } from './options.ts';
import { Backend } from './server/backend.ts';
import { Server, type ServerRole } from './server/server.ts';
import { SqlError } from './wire.ts';

/** A request of a transaction's client can fail or be retried for this long after a fault. */
const aftermathUs = secondsToMicros(15);

/** A database of the machine. Each has its own engine and data directory. */
interface Stored {
  readonly name: string;
  readonly image: Files;
  readonly checks: DatabaseChecks;
}

interface Opened {
  readonly server: Server;
  /** Both end all sessions first. */
  finish(): Promise<void>;
  shutDown(): Promise<void>;
}

export class Database implements RunningDependency {
  readonly #trial: DependencyTrial;
  readonly #settings: PostgresSettings;
  readonly #databases: readonly Stored[];
  readonly #port: number;
  readonly #engines: Engine[] = [];
  /** The names under which services have changed rows of the default database. */
  readonly #sharedNames = new Set<string>();
  #running: { host: Host; opened: readonly Opened[] } | null = null;

  static async create(
    trial: DependencyTrial,
    settings: PostgresSettings,
    port: number,
  ): Promise<Database> {
    const field = `machines.${trial.name}`;
    try {
      const names = settings.databases.slice(1).map(({ name }) => name);
      const images: Files[] = [];
      for (const database of settings.databases) images.push(await imageOf(database, names));
      return new Database(trial, settings, images, port);
    } catch (error) {
      throw error instanceof SqlError ? new InvalidInputError(`${field}.${error.message}`) : error;
    }
  }

  constructor(trial: DependencyTrial, settings: PostgresSettings, images: Files[], port: number) {
    this.#trial = trial;
    this.#settings = settings;
    this.#port = port;
    this.#databases = settings.databases.map(({ name, invariants }, at) => {
      const queries = trial.queries.filter(
        ({ database = '' }) => this.#indexOf(database.slice(trial.name.length + 1)) === at,
      );
      return {
        name,
        image: images[at]!,
        checks: new DatabaseChecks({ ...trial, queries }, invariants),
      };
    });
  }

  readonly program: Program = (host) => {
    this.#running = null;
    this.dispose();
    const onFailure = (error: unknown): void => {
      if (!(error instanceof DiskError || error instanceof EngineDown)) throw error;
      host.log('error', `PANIC: ${error.message}`);
      host.exit(1, error.message);
    };
    let stop = (): void => host.exit(0, 'asked to stop');
    this.#start(host, onFailure).then((shutDown) => {
      stop = shutDown;
    }, onFailure);
    return { stop: () => stop() };
  };

  isReady(): boolean {
    return this.#running !== null;
  }

  dispose(): void {
    for (const engine of this.#engines.splice(0)) engine.dispose();
  }

  finish(done: () => void): void {
    const { host, opened } = this.#running!;
    host.timers.after(0, () => void Promise.all(opened.map((one) => one.finish())).then(done));
  }

  #indexOf(database: string): number {
    const at = this.#settings.databases.findIndex(({ name }) => name === database);
    return Math.max(0, at);
  }

  /** Resolves to the function that shuts the process down. */
  async #start(host: Host, onFailure: (error: unknown) => void): Promise<() => void> {
    const opened: Opened[] = [];
    for (const database of this.#databases)
      opened.push(await this.#open(host, database, onFailure));
    const serverOf = (name: string): Server => opened[this.#indexOf(name)]!.server;
    const listener = host.network.listen(
      this.#port,
      (connection) => serverOf(defaultDatabase).accept(connection, serverOf),
      () => {
        this.#running = { host, opened };
      },
    );
    return () => {
      this.#running = null;
      listener.close();
      Promise.all(opened.map((one) => one.shutDown())).then(
        () => host.exit(0, 'asked to stop'),
        onFailure,
      );
    };
  }

  async #open(
    host: Host,
    { name, image, checks }: Stored,
    onFailure: ServerRole['onFailure'],
  ): Promise<Opened> {
    const directory = new DataDirectory(host.disk, `data${this.#indexOf(name) || ''}`);
    const engine = await startEngine(host, name, directory, await directory.open(image));
    this.#engines.push(engine);
    const backend = new Backend(engine, name || 'postgres', (problem) =>
      this.#trial.giveUp(`${this.#trial.name} does not support ${problem} (ORDEAL_UNSUPPORTED)`),
    );
    await directory.flush();
    checks.afterStart(backend);
    const server = new Server(host, backend, directory, {
      ...this.#role(backend, checks),
      onFailure,
    });
    const closeAll = (): Promise<void> => new Promise((closed) => server.closeAll(closed));
    return {
      server,
      finish: () => closeAll().then(() => checks.atEnd(backend)),
      async shutDown() {
        await closeAll();
        engine.shutDown();
        await directory.flush();
      },
    };
  }

  #role(backend: Backend, checks: DatabaseChecks): Omit<ServerRole, 'onFailure'> {
    const { name: database, context, losesCommitResponse } = this.#trial;
    return {
      maxWaitMs: this.#settings.maxWaitMs,
      originOf: this.#trial.originOf,
      onSteps: (origin, { id: connection, database: databaseName }, steps) => {
        const common = { ...origin, atUs: context.now(), database, databaseName, connection };
        const events = steps.map(
          (step): SqlEvent => ({ is: 'sql', ...common, ...step, isAcknowledged: false }),
        );
        for (const event of events) {
          context.effects.add(event);
          if (event.step === 'commit') checks.committed(event);
          if (/^(INSERT|UPDATE|DELETE)/.test(event.result ?? '')) this.#noteSharing(databaseName);
        }
        return () => {
          for (const event of events) event.isAcknowledged = true;
        };
      },
      onIdle: () => checks.betweenTransactions(backend),
      losesCommitResponse: ({ machine }) => losesCommitResponse(machine),
      onStall: (holder, waiter) => this.#stalled(holder, waiter),
    };
  }

  #noteSharing(database: string): void {
    if (this.#indexOf(database) > 0 || this.#sharedNames.has(database)) return;
    const [first] = this.#sharedNames.add(database);
    if (first === database) return;
    const message = `The databases "${first}" and "${database}" shared their tables. To keep them apart, list them in postgres({ databases }).`;
    this.#trial.context.findings.standIn(`${this.#trial.name}/${database}`, message);
  }

  #stalled(holder: EventOrigin, waiter: EventOrigin | null): SqlError {
    const { name, context, giveUp } = this.#trial;
    const last = context.effects
      .of<SqlEvent>('sql')
      .findLast(({ database, machine }) => database === name && machine === holder.machine);
    const transaction = `a transaction of ${holder.machine} (last statement: ${last?.text.replace(/\s+/g, ' ').trim().slice(0, 80)})`;
    const problem =
      waiter === null
        ? `${transaction} waits for an advisory lock of another connection`
        : `${transaction} kept a query of ${waiter.machine} waiting for ${this.#settings.maxWaitMs} ms`;
    if (
      waiter !== null &&
      faultsReaching(context, [holder.machine], holder.atUs - aftermathUs, context.now()).length > 0
    ) {
      const message = `${problem} during a fault, so its connection was closed`;
      context.findings.warnings.add('blocking-transaction-ended', name, message);
    } else {
      const remedy =
        waiter === null
          ? 'Take the lock before BEGIN'
          : "Run a transaction's queries on its own connection and always end it, or raise maxWaitMs";
      giveUp(
        `${name} runs one transaction at a time, and ${problem} (ORDEAL_SERIAL_TRANSACTIONS). ${remedy}`,
      );
    }
    return new SqlError('25P03', `ORDEAL_SERIAL_TRANSACTIONS: ${problem}`);
  }
}

async function startEngine(
  host: Host,
  database: string,
  directory: DataDirectory,
  files: Files,
): Promise<Engine> {
  const random = host.random.stream(`postgres${database}`);
  let [wallMs, nowUs] = [0, 0];
  const started = await startPglite({
    // Two transactions never have the same timestamp, also within one virtual millisecond.
    nowMs() {
      const before = wallMs;
      wallMs = host.clock.wallMs();
      nowUs = Math.max(wallMs * 1000, wallMs < before ? 0 : nowUs + 2);
      return nowUs / 1000;
    },
    fillRandom: (bytes) => bytes.set(bytes.map(() => random.int(256))),
    log: (line) => host.log('info', line),
    prepare(fs) {
      install(fs, files);
      directory.mirror(fs);
    },
  }).catch((cause: unknown) => {
    throw new EngineDown('PostgreSQL cannot start on its files', { cause });
  });
  return new Engine(started);
}
