/** One PostgreSQL machine in one trial, through all of its processes. */

import { msToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { DiskError } from '../../host/disk.ts';
import type { Host, Program } from '../../host/host.ts';
import type { DependencyTrial, RunningDependency } from '../../services/context/dependency.ts';
import { isReal } from '../../services/machines/real/tls.ts';
import type { SqlEvent } from '../sql/events.ts';
import { recordSql } from '../sql/sql-calls.ts';
import { DatabaseChecks } from './checks/database-checks.ts';
import { changesCatalog } from './checks/tables.ts';
import { stackDepthExceeded } from './engine/connection.ts';
import { DataDirectory } from './engine/data-directory.ts';
import { imageOf, install } from './engine/image.ts';
import { defaultDatabase } from './init-scripts.ts';
import type { PostgresSettings } from './options.ts';
import { EngineDown, EngineLimit } from './pglite/errors.ts';
import type { Files } from './pglite/files.ts';
import { signal } from './pglite/kernel.ts';
import { type Engine, type StartOptions, startEngine } from './pglite/postmaster.ts';
import { Inspectors } from './server/inspectors.ts';
import { Server, type ServerRole } from './server/server.ts';
import type { Session } from './server/session.ts';
import { SqlError } from './wire.ts';

/** PostgreSQL's default. Ordeal's own connections are added to it. */
const mostConnections = 100;

export class Database implements RunningDependency {
  readonly #trial: DependencyTrial;
  readonly #listed: readonly string[];
  readonly #image: Files;
  readonly #port: number;
  readonly #checks = new Map<string, DatabaseChecks>();
  /** The names under which services have changed rows of the default database. */
  readonly #sharedNames = new Set<string>();
  #transactions = 0;
  #engine: Engine | null = null;
  #running: { finish(done: () => void): void; stop(): void } | null = null;

  static async create(
    trial: DependencyTrial,
    settings: PostgresSettings,
    port: number,
  ): Promise<Database> {
    const field = `machines.${trial.name}`;
    try {
      return new Database(trial, settings, await imageOf(settings, trial.startMs), port);
    } catch (error) {
      throw error instanceof SqlError ? new InvalidInputError(`${field}.${error.message}`) : error;
    }
  }

  constructor(trial: DependencyTrial, settings: PostgresSettings, image: Files, port: number) {
    this.#trial = trial;
    this.#listed = settings.listed;
    this.#image = image;
    this.#port = port;
    for (const key of [defaultDatabase, ...settings.listed]) {
      const queries = trial.queries.filter(
        ({ database = '' }) => this.#keyOf(database.slice(trial.name.length + 1)) === key,
      );
      const invariants = settings.invariants.get(key) ?? [];
      this.#checks.set(key, new DatabaseChecks({ ...trial, queries }, invariants));
    }
  }

  readonly program: Program = (host) => {
    this.#running = null;
    this.dispose();
    this.#start(host).catch((error) => this.#fail(host, error));
    return { stop: () => (this.#running ? this.#running.stop() : host.exit(0, 'asked to stop')) };
  };

  isReady(): boolean {
    return this.#running !== null;
  }

  dispose(): void {
    this.#engine?.kernel.memory.dispose();
    this.#engine = null;
  }

  finish(done: () => void): void {
    this.#running!.finish(done);
  }

  #keyOf(database: string): string {
    return this.#listed.includes(database) ? database : defaultDatabase;
  }

  #fail(host: Host, error: unknown): void {
    if (error instanceof EngineLimit) this.#giveUp(error);
    else if (!(error instanceof DiskError || error instanceof EngineDown)) throw error;
    host.log('error', `PANIC: ${error.message}`);
    host.exit(1, error.message);
  }

  #giveUp({ message }: EngineLimit): void {
    this.#trial.giveUp(`${this.#trial.name} reached the limit ${message}`);
  }

  async #start(host: Host): Promise<void> {
    const directory = new DataDirectory(host.disk, 'data');
    const files = await directory.open(this.#image);
    const engine = await startEngine({
      ...surroundingsOf(host, this.#trial),
      maxConnections: mostConnections + this.#checks.size + 1,
      prepare(fs) {
        install(fs, files);
        directory.mirror(fs);
      },
    });
    this.#engine = engine;
    await directory.flush();
    if (!engine.kernel.processes.has(engine.postmaster.pid))
      throw new EngineDown('PostgreSQL cannot start on its files');
    const inspectors = new Inspectors(engine, this.#listed);
    for (const [key, checks] of this.#checks) checks.update(inspectors.reader(key), null);
    this.#findLostCommits(inspectors);
    const server = new Server(host, engine, directory, this.#role(host, inspectors));
    const closeAll = (then: () => void): void => {
      listener.close();
      server.closeAll(then);
    };
    const finish = (done: () => void): void => {
      for (const [key, checks] of this.#checks) checks.conclude(inspectors.reader(key));
      done();
    };
    const stop = (): void => {
      this.#running = null;
      closeAll(() => engine.postmaster.signals.add(signal.INT));
    };
    const listener = host.network.listen(
      this.#port,
      (connection) => server.accept(connection),
      () => {
        this.#running = {
          stop,
          finish: (done) => host.timers.after(0, () => closeAll(() => finish(done))),
        };
      },
    );
  }

  /** Recovery replays a prefix of the log, so only the newest commits can be missing. */
  #findLostCommits(inspectors: Inspectors): void {
    const { name, context } = this.#trial;
    for (const event of context.effects.of<SqlEvent>('sql').reverse()) {
      const { database, step, xid, isLost } = event;
      if (database !== name || step !== 'commit' || isLost) continue;
      const isPast = `'${xid}' < pg_snapshot_xmax(pg_current_snapshot())`;
      const rows = inspectors
        .reader(defaultDatabase)
        .query(`select pg_xact_status('${xid}') where ${isPast}`);
      if (rows[0]?.[0] === 'committed') return;
      event.isLost = true;
    }
  }

  #role(host: Host, inspectors: Inspectors): ServerRole {
    const { name, context, originOf, losesCommitResponse, commitDelayMs } = this.#trial;
    const random = host.random.stream('backends');
    return {
      random,
      originOf,
      losesCommitResponse,
      now: () => context.now(),
      nextTransaction: () => ++this.#transactions,
      keepsRows: () => context.effects.traffic.bytesLeft >= 0,
      commitDelayUs: (client) => msToMicros(commitDelayMs?.(client, random) ?? 0),
      isReal: (client) => isReal(context, client),
      logIn: (user, database) => inspectors.logIn(user, database),
      blockersOf: (pid) => inspectors.blockersOf(pid),
      record: (session) => this.#record(session),
      afterCommit: ({ committed, database }) => {
        const key = this.#keyOf(database!);
        for (const changed of committed.splice(0)) {
          if (changesCatalog(changed)) inspectors.forgetLogins();
          this.#checks.get(key)!.update(inspectors.reader(key), changed);
        }
      },
      onAbandoned({ machine }) {
        const message = `${machine} lost a connection during a transaction, which ${name} rolled back after at most 10 s. A real server needs idle_in_transaction_session_timeout or TCP keepalive for that`;
        context.findings.warnings.add('blocking-transaction-ended', name, message);
      },
      onExit: () =>
        this.#running
          ? host.exit(1, 'a process of PostgreSQL crashed')
          : host.exit(0, 'asked to stop'),
      onFailure: (error) => this.#fail(host, error),
    };
  }

  #record(session: Session): SqlEvent[] {
    const { name: database, context, giveUp } = this.#trial;
    const [databaseName, connection] = [session.database!, session.backend!.pid];
    return session.log.take().map((step) => {
      const event: SqlEvent = {
        is: 'sql',
        ...step,
        database,
        databaseName,
        connection,
        isAcknowledged: false,
      };
      recordSql(context, event);
      if (event.step === 'commit') this.#checks.get(this.#keyOf(databaseName))!.committed(event);
      if (/^(INSERT|UPDATE|DELETE)/.test(event.result ?? '')) this.#noteSharing(databaseName);
      if (event.error?.startsWith(stackDepthExceeded))
        this.#giveUp(new EngineLimit('ORDEAL_POSTGRES_STACK'));
      if (/^\s*drop\s+database\b/i.test(event.result ?? event.text))
        giveUp(
          `${database} does not support DROP DATABASE: drop its tables or schemas (ORDEAL_UNSUPPORTED)`,
        );
      return event;
    });
  }

  #noteSharing(database: string): void {
    if (this.#listed.includes(database) || this.#sharedNames.has(database)) return;
    const [first] = this.#sharedNames.add(database);
    if (first === database) return;
    const message = `The databases "${first}" and "${database}" shared their tables. To keep them apart, list them in postgres({ databases }).`;
    this.#trial.context.findings.standIn(`${this.#trial.name}/${database}`, message);
  }
}

function surroundingsOf(
  host: Host,
  trial: DependencyTrial,
): Omit<StartOptions, 'prepare' | 'maxConnections'> {
  const random = host.random.stream('postgres');
  let [wallMs, nowUs] = [0, 0];
  return {
    monotonicUs: () => host.clock.monotonicUs(),
    // Two transactions never have the same timestamp, also within one virtual millisecond.
    nowMs() {
      const before = wallMs;
      wallMs = trial.storedMs?.(host.clock.wallMs()) ?? host.clock.wallMs();
      nowUs = Math.max(wallMs * 1000, wallMs < before ? 0 : nowUs + 2);
      return nowUs / 1000;
    },
    fillRandom: (bytes) => bytes.set(bytes.map(() => random.int(256))),
    log: (line) => host.log('info', line),
  };
}
