/** One MySQL machine in one trial. It accepts any login, which the real server never sees. */
import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { isReal } from '../../services/commands/tls.ts';
import type { DependencyTrial } from '../../services/dependency.ts';
import type { EventOrigin } from '../../services/effects/effects.ts';
import { ServerError, type ServerProgram } from '../../services/lock-step/real-server.ts';
import { Recording } from '../../services/lock-step/recording.ts';
import { type Client, type Conversation, LockStepServer } from '../../services/lock-step/server.ts';
import { type Completion, MysqlDriver } from './driver.ts';
import { defaultDatabase, type MysqlSettings, port } from './options.ts';
import { endsTransaction, errorPacket, errors, hasResponse, lockTimeout } from './protocol.ts';
import { Session, type Statement, verbOf } from './session.ts';
import { Watches } from './watches.ts';
import { command, greeting, lengthOf, ok, packet, query, readLogin } from './wire.ts';

/** No thread of the real server has such an id, so a client's KILL hits nothing. */
const firstId = 1_000_000_000;
const ofChance = /\b(uuid(_short)?|sysdate|random_bytes|connection_id)\s*\(/i;
const setsLockTimeout =
  /^(\s*set\s+(?:session\s+|@@(?:session\.)?)?innodb_lock_wait_timeout\s*=\s*)(\d+)/i;
/** Setting the clock would change what these return. */
const readsDiagnostics = /^\s*show\s+(warnings|errors)|\brow_count\s*\(/i;

export class MysqlServer extends LockStepServer<MysqlDriver> {
  readonly #settings: MysqlSettings;
  readonly #watches: Watches;
  /** Those that have logged in. */
  readonly #sessions = new Map<number, Session>();
  /** Those that services have used. */
  readonly #databases: string[] = [];
  #version = '';
  #ids = firstId;
  #transactions = 0;

  constructor(trial: DependencyTrial, settings: MysqlSettings, program: ServerProgram) {
    super(trial, new Recording(trial, program, (server) => new MysqlDriver(server)), port);
    this.#settings = settings;
    this.#watches = new Watches(trial, this.recording, settings.invariants);
  }

  protected reset(): string {
    this.#version = this.recording.step('reset', '', (driver) => driver.reset());
    const { steps } = this.#settings;
    // Statements of one script share a session, as long as they stay in one database.
    for (let [from, to] = [0, 1]; to <= steps.length; to++) {
      if (steps[to]?.database === steps[from]!.database) continue;
      const part = steps.slice(from, to);
      const failures = this.#initialize(part[0]!.database ?? defaultDatabase, part);
      const at = failures.findIndex((one) => one !== null);
      if (at >= 0) throw new InvalidInputError(`${part[at]!.place}: ${failures[at]}`);
      from = to;
    }
    const [number] = /[\d.]+/.exec(this.#version.replace(/^5\.5\.5-/, ''))!;
    return `${this.#version.includes('MariaDB') ? 'MariaDB' : 'MySQL'} ${number}`;
  }

  protected recover(): void {
    this.#close([...this.#sessions.values()]);
  }

  protected accept(client: Client): Conversation {
    const { context, originOf, name } = this.trial;
    const session = new Session(++this.#ids, client, this.trial, () => ++this.#transactions);
    const { machine } = originOf(client.peer);
    client.respond(greeting(this.#version, session.id, !isReal(context, machine)));
    return {
      lengthOf,
      handle: (request) =>
        this.#sessions.has(session.id)
          ? this.#handle(session, request)
          : this.#logIn(session, request),
      close: (hasVanished) => {
        if (hasVanished && session.isInTransaction) {
          const message = `${machine} lost a connection during a transaction, which ${name} rolled back after at most 10 s. A real server needs wait_timeout or TCP keepalive for that`;
          context.findings.warnings.add('blocking-transaction-ended', name, message);
        }
        if (this.#sessions.has(session.id)) this.#close([session]);
      },
    };
  }

  protected tick(): void {
    for (const { id, running, lockTimeoutS } of this.#sessions.values()) {
      if (
        running === null ||
        running.sinceUs + secondsToMicros(lockTimeoutS) > this.trial.context.now()
      )
        continue;
      running.hasTimedOut = true;
      this.#complete(
        this.recording.step('a lock timeout', `${id}`, (driver) => driver.interrupt(id)),
      );
    }
  }

  protected conclude(): void {
    this.#update();
    this.#watches.conclude();
  }

  get #seconds(): number {
    return this.wallMs / 1000;
  }

  #update(
    origin: EventOrigin = {
      machine: this.trial.name,
      incarnation: 1,
      atUs: this.trial.context.now(),
    },
  ): void {
    const named = this.#settings.steps.map(({ database }) => database ?? defaultDatabase);
    // A service may log in without a database, and name it in each statement.
    this.#watches.update(
      this.#databases.length > 0 ? this.#databases : [...new Set(named)].slice(-1),
      origin,
      this.#seconds,
    );
  }

  #initialize(database: string, steps: MysqlSettings['steps']): (string | null)[] {
    const [statements, seconds] = [steps.map((one) => one.command), this.#seconds];
    for (const sql of statements) this.#noteChance(sql);
    return this.recording.step('init', `${database} ${statements}`, (driver) =>
      driver.initialize(database, statements, seconds),
    );
  }

  /** A database exists as soon as a service asks for it. */
  #use(session: Session, database: string): void {
    session.database = database;
    if (database === '' || this.#databases.includes(database)) return;
    const { steps, databases } = this.#settings;
    const hasOwn =
      database === defaultDatabase ||
      database in databases ||
      steps.some((one) => one.database === database);
    // They have run without an error once, so one can fail only on what it names explicitly.
    this.#initialize(database, hasOwn ? [] : steps.filter((one) => one.database === null));
    this.#databases.push(database);
    this.#update();
  }

  #logIn(session: Session, request: Buffer): void {
    const { id, client } = session;
    const login = readLogin(request);
    if (login !== null) {
      this.#use(session, login.database);
      const seed = this.host.random.stream('rand').int(1 << 30);
      this.recording.step('login', JSON.stringify([id, login, seed]), (driver) =>
        driver.logIn(id, login, seed),
      );
      this.#sessions.set(id, session);
    }
    client.respond(login && ok(request[3]! + 1));
  }

  #handle(session: Session, given: Buffer): void {
    const injected = given[4] === command.fail ? given.readUInt16LE(5) : undefined;
    const request = injected === undefined ? given : packet(0, given.subarray(7));
    const kind = request[4]!;
    if (kind === command.quit) {
      session.client.close();
      return;
    }
    if (
      !Object.values<number>(command).includes(kind) ||
      (kind === command.execute && request[9]! & 1) ||
      request.length > 0xff_ffff
    )
      throw new ServerError(
        `cursors, COM_CHANGE_USER, replication and requests of 16 MiB are not supported (command ${kind}, ORDEAL_UNSUPPORTED)`,
      );
    const statement = session.statementOf(request);
    const used =
      kind === command.use
        ? request.toString('utf8', 5)
        : /^\s*use\s+`?([^`\s;]+)/i.exec(statement?.text ?? '')?.[1];
    if (used !== undefined) this.#use(session, used);
    const { commitDelayMs, originOf } = this.trial;
    const isCommit = session.hasWritten && verbOf(statement?.text ?? '') === 'COMMIT';
    const delayMs =
      isCommit &&
      commitDelayMs?.(originOf(session.client.peer).machine, this.host.random.stream('commits'));
    const run = (): void => this.#run(session, request, statement, injected);
    if (delayMs)
      this.host.timers.after(msToMicros(delayMs), () => session.client.isOpen && this.attempt(run));
    else run();
  }

  #run(
    session: Session,
    given: Buffer,
    statement: Statement | null,
    injected: number | undefined,
  ): void {
    const { id, client } = session;
    const { site, atUs: startedUs, machine } = this.trial.originOf(client.peer);
    const text = statement?.text ?? '';
    this.#noteChance(text);
    const timeout = setsLockTimeout.exec(text);
    if (timeout !== null) session.lockTimeoutS = Number(timeout[2]);
    let request = timeout === null ? given : query(text.replace(setsLockTimeout, '$1default'));
    if (injected !== undefined) request = query(endsTransaction(injected) ? 'rollback' : 'do 0');
    const onEnd = (real: Completion): void => {
      const code = session.running!.hasTimedOut && real.error ? lockTimeout : injected;
      session.running = null;
      const completion =
        code === undefined ? real : { ...real, error: { code, text: errors[code]! } };
      const response =
        code === undefined ? Buffer.from(real.response, 'latin1') : errorPacket(code);
      if (given[4] === command.prepare) session.onPrepared(given, response);
      if (given[4] === command.reset)
        Object.assign(session, { hasWritten: false, isInTransaction: false });
      // A statement that cannot be prepared fails without being executed.
      const ran =
        given[4] === command.prepare && real.error
          ? { text: given.toString('utf8', 5), parameters: [] }
          : statement;
      const more = {
        startedUs,
        ...(site && { site }),
        ...(injected !== undefined && { isInjected: true }),
      };
      const events = ran === null ? [] : session.record(ran, completion, more);
      const commit = events.find(({ step }) => step === 'commit');
      if (commit !== undefined) this.#update(commit);
      if (commit !== undefined && this.trial.losesCommitResponse(machine)) client.reset();
      else
        client.respond(response, () => {
          for (const event of events) event.isAcknowledged = true;
        });
    };
    if (hasResponse(given[4]!)) session.running = { sinceUs: startedUs, hasTimedOut: false, onEnd };
    else client.respond(null);
    const seconds = statement === null || readsDiagnostics.test(text) ? null : this.#seconds;
    this.#complete(
      this.recording.step(
        text.slice(0, 60),
        `${id} ${seconds} ${request.toString('latin1')}`,
        (driver) => driver.run(id, request, seconds),
      ),
    );
  }

  #noteChance(sql: string): void {
    const name = ofChance.exec(sql)?.[1];
    if (name !== undefined) this.warnOfChance(`${name.toUpperCase()}()`);
  }

  #complete(completions: readonly Completion[]): void {
    for (const one of completions) this.#sessions.get(one.id)!.running!.onEnd(one);
  }

  #close(sessions: readonly Session[]): void {
    const ids = sessions.map(({ id }) => id);
    for (const session of sessions) {
      if (session.hasWritten) session.end('rollback');
      this.#sessions.delete(session.id);
    }
    this.#complete(this.recording.step('close', ids.join(), (driver) => driver.close(ids)));
  }
}
