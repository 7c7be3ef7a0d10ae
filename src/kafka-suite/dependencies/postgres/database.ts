/** One PostgreSQL machine in one trial, through all of its processes. */
import { secondsToMicros } from '../../../base/time.ts';
import { InvalidInputError } from '../../../harness/scenario/input-error.ts';
import { DiskError } from '../../../host/disk.ts';
import type { Host, Program } from '../../../host/host.ts';
import type { EventOrigin, SqlEvent } from '../../history/observed.ts';
import type { DependencyTrial, RunningDependency } from '../dependency.ts';
import { peerVersion } from '../packages.ts';
import { DatabaseChecks } from './checks/database-checks.ts';
import { DataDirectory } from './engine/data-directory.ts';
import { Engine, EngineDown } from './engine/engine.ts';
import { imageOf, install } from './engine/image.ts';
import { type Files, pglitePackage, startPglite } from './engine/pglite.ts';
import type { PostgresSettings } from './options.ts';
import { Backend } from './server/backend.ts';
import { Server, type ServerRole } from './server/server.ts';
import { SqlError } from './wire.ts';

/** The hooks rely on the layout of this build. */
const pgliteVersion = '0.6.4';
/** A request of a transaction's client can fail or be retried for this long after a fault. */
const aftermathUs = secondsToMicros(15);

export class Database implements RunningDependency {
  readonly #trial: DependencyTrial;
  readonly #settings: PostgresSettings;
  readonly #image: Files;
  readonly #port: number;
  readonly #checks: DatabaseChecks;
  #engine: Engine | null = null;
  #running: { host: Host; server: Server; backend: Backend } | null = null;

  static async create(
    trial: DependencyTrial,
    settings: PostgresSettings,
    port: number,
  ): Promise<Database> {
    const field = `machines.${trial.name}`;
    if (peerVersion(pglitePackage) !== pgliteVersion)
      throw new InvalidInputError(
        `${field}: postgres() needs another version of PGlite: run npm install --save-dev ${pglitePackage}@${pgliteVersion}`,
      );
    try {
      return new Database(trial, settings, await imageOf(settings.scripts), port);
    } catch (error) {
      throw error instanceof SqlError ? new InvalidInputError(`${field}.${error.message}`) : error;
    }
  }

  constructor(trial: DependencyTrial, settings: PostgresSettings, image: Files, port: number) {
    this.#trial = trial;
    this.#settings = settings;
    this.#image = image;
    this.#port = port;
    this.#checks = new DatabaseChecks(trial, settings.invariants);
  }

  readonly program: Program = (host) => {
    this.#running = null;
    this.#engine?.dispose();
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
    this.#engine?.dispose();
  }

  finish(done: () => void): void {
    const { host, server, backend } = this.#running!;
    host.timers.after(0, () =>
      server.closeAll(() => {
        this.#checks.atEnd(backend);
        done();
      }),
    );
  }

  /** Resolves to the function that shuts the process down. */
  async #start(host: Host, onFailure: (error: unknown) => void): Promise<() => void> {
    const directory = new DataDirectory(host.disk);
    const engine = await startEngine(host, directory, await directory.open(this.#image));
    this.#engine = engine;
    const backend = new Backend(engine, (problem) =>
      this.#trial.giveUp(`${this.#trial.name} does not support ${problem} (ORDEAL_UNSUPPORTED)`),
    );
    await directory.flush();
    this.#checks.afterStart(backend);
    const server = new Server(host, backend, directory, { ...this.#role(backend), onFailure });
    const listener = host.network.listen(this.#port, server.accept.bind(server), () => {
      this.#running = { host, server, backend };
    });
    return () => {
      this.#running = null;
      listener.close();
      server.closeAll(async () => {
        engine.shutDown();
        await directory.flush();
        host.exit(0, 'asked to stop');
      });
    };
  }

  #role(backend: Backend): Omit<ServerRole, 'onFailure'> {
    const { name: database, context, losesCommitResponse } = this.#trial;
    return {
      maxWaitMs: this.#settings.maxWaitMs,
      originOf: (peer) => context.observer.originOfPeer(peer),
      onSteps: (origin, connection, steps) => {
        const common = { ...origin, atUs: context.now(), database, connection };
        const events = steps.map(
          (step): SqlEvent => ({ is: 'sql', ...common, ...step, isAcknowledged: false }),
        );
        for (const event of events) {
          context.observer.recorder.add(event);
          if (event.step === 'commit') this.#checks.committed(event);
        }
        return () => {
          for (const event of events) event.isAcknowledged = true;
        };
      },
      onIdle: () => this.#checks.betweenTransactions(backend),
      losesCommitResponse: ({ machine }) => losesCommitResponse(machine),
      onStall: (holder, waiter) => this.#stalled(holder, waiter),
    };
  }

  #stalled(holder: EventOrigin, waiter: EventOrigin | null): SqlError {
    const { name, context, giveUp } = this.#trial;
    const last = context.history.observed.of('sql').findLast(({ database }) => database === name);
    const transaction = `a transaction of ${holder.machine} (last statement: ${last?.text.slice(0, 80)})`;
    const problem =
      waiter === null
        ? `${transaction} waits for an advisory lock of another connection`
        : `${transaction} kept a query of ${waiter.machine} waiting for ${this.#settings.maxWaitMs} ms`;
    if (
      waiter !== null &&
      context.disturbances(holder.atUs - aftermathUs, context.now()).length > 0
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

async function startEngine(host: Host, directory: DataDirectory, files: Files): Promise<Engine> {
  const random = host.random.stream('postgres');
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
