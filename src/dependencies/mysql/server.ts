/** One MySQL machine in one trial. It accepts any login, which the real server never sees. */

import { msToMicros, secondsToMicros } from '../../base/time.ts';
import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import type { DependencyTrial } from '../../services/context/dependency.ts';
import { ServerError, type ServerProgram } from '../../services/context/real-server.ts';
import { Recording } from '../../services/context/recording.ts';
import { type Client, type Conversation, LockStepServer } from '../../services/lock-step/server.ts';
import { isReal } from '../../services/machines/real/tls.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import { deadlineOf } from './deadline.ts';
import { type Completion, MysqlDriver } from './driver.ts';
import { formerInit, formerInterrupt, formerLogin, formerStatement } from './former-requests.ts';
import type { WaitKind } from './locks.ts';
import { defaultDatabase, type MysqlSettings, port } from './options.ts';
import { describe, type Statement, statementOf } from './prepared.ts';
import {
  commitFailed,
  endsTransaction,
  errors,
  hasResponse,
  interrupted,
  withError,
} from './protocol.ts';
import { Session } from './session.ts';
import { verbOf } from './text.ts';
import { endlessS, namesTimeout, ownTimeoutOf, withoutScale } from './timeouts.ts';
import { Watches } from './watches.ts';
import { command, greeting, lengthOf, ok, packet, query, readLogin } from './wire.ts';

/** No thread of the real server has such an id. */
const firstId = 1_000_000_000;
const ofChance = /\b(uuid(_short)?|sysdate|random_bytes|connection_id)\s*\(/i;
const kills = /^\s*kill\s+(?:(query)\s+|connection\s+)?'?(\d+|\?)'?[\s;]*$/i;
/** Setting the clock would change what these return. */
const readsDiagnostics =
  /^\s*(show\s+(warnings|errors|count)|get\s)|\brow_count\s*\(|@@\S*_count\b/i;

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

  get databasesInUse(): readonly string[] {
    return this.#databases;
  }

  protected reset(): string {
    this.#version = this.recording.step('reset', '', (driver) => driver.setUp.reset());
    const { steps } = this.#settings;
    const failures = steps.length === 0 ? [] : this.#initialize(defaultDatabase, steps);
    const at = failures.findIndex((one) => one !== null);
    if (at >= 0) throw new InvalidInputError(`${steps[at]!.place}: ${failures[at]}`);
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
    const placed = steps.map((one) => [one.database ?? database, one.command] as const);
    const request = `${database} ${statements}`;
    this.recording.merge('init', formerInit(steps, database), request);
    return this.recording.step('init', request, ({ setUp }) => {
      if (steps.length > 0) return setUp.run(placed, seconds);
      setUp.create(database);
      return [];
    });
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
      const key = JSON.stringify([id, login, seed]);
      this.recording.merge('login', [JSON.stringify([id, formerLogin(login), seed])], key);
      this.recording.step('login', key, (driver) => driver.logIn(id, login, seed));
      this.#sessions.set(id, session);
    }
    client.respond(login && ok(request[3]! + 1));
  }

  #handle(session: Session, given: Buffer): void {
    let injected = given[4] === command.fail ? given.readUInt16LE(5) : undefined;
    if (injected === commitFailed && !session.hasWritten) injected = interrupted;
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
    const statement = statementOf(request, session.statements.of(request));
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
    isRepeated = false,
  ): void {
    const { id, client } = session;
    const { site, atUs: startedUs, machine } = this.trial.originOf(client.peer);
    const text = statement?.text ?? '';
    this.#noteChance(text);
    const hasText = given[4] === command.query || given[4] === command.prepare;
    const timeout = ownTimeoutOf(
      hasText ? given.toString('latin1', 5) : text,
      statement?.parameters ?? [],
      this.#version,
    );
    let request =
      timeout && hasText ? packet(0, [given[4]!], Buffer.from(timeout.sql, 'latin1')) : given;
    const seconds = statement === null || readsDiagnostics.test(text) ? null : this.#seconds;
    const [label, former] = [text.slice(0, 60), formerStatement(given, text)];
    const keyOf = (one: Buffer): string => `${id} ${seconds} ${one.toString('latin1')}`;
    // A KILL that the stored run passed on to the real server ended no session.
    const isPassedOn = (): boolean => this.recording.expects(label, keyOf(given));
    if (injected !== undefined) request = query(endsTransaction(injected) ? 'rollback' : 'do 0');
    else if (kills.test(text) && !isPassedOn() && this.#kill(statement!)) request = query('do 0');
    else if (former.request !== request)
      this.recording.merge(label, [keyOf(former.request)], keyOf(request));
    if (!this.#sessions.has(id)) return;
    const onEnd = (real: Completion, releasers: readonly Session[]): void => {
      const { outcome } = session.running!;
      session.running = null;
      session.timeouts =
        real.timeouts ?? (injected === undefined ? former.timeouts : null) ?? session.timeouts;
      if (outcome === 'repeat') {
        this.#run(session, given, statement, undefined, true);
        return;
      }
      const code = injected ?? (real.error && outcome);
      const completion =
        code === undefined ? real : { ...real, error: { code, text: errors[code]! } };
      let response: Buffer = Buffer.from(real.response, 'latin1');
      if (timeout?.isScaled) response = withoutScale(response);
      if (code !== undefined) response = withError(response, code);
      if (given[4] === command.prepare) describe(session.statements.add(given), response);
      if (given[4] === command.reset)
        Object.assign(session, { hasWritten: false, isInTransaction: false });
      // A statement that cannot be prepared fails without being executed.
      const ran =
        given[4] === command.prepare && real.error
          ? { text: given.toString('utf8', 5), parameters: [] }
          : statement;
      const hasWaited = releasers[0] !== session && !timeout?.isScaled;
      const more = {
        startedUs,
        ...(hasWaited && {
          wait: { fromUs: startedUs, blockers: releasers.map((one) => one.transaction) },
        }),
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
    if (hasResponse(given[4]!)) session.running = { sinceUs: startedUs, text, timeout, onEnd };
    else client.respond(null);
    const stretch = isRepeated ? 0 : Math.ceil(endlessS / (timeout?.seconds ?? 1)) || 1;
    const factor = timeout?.isScaled ? stretch : undefined;
    this.#complete(
      this.recording.step(label, keyOf(request), (driver) =>
        driver.run(id, request, { seconds, text, factor }),
      ),
      [session],
    );
    this.#watchWait(session);
  }

  /** Ends a waiting statement at its deadline. It asks each second, because a wait can change. */
  #watchWait(session: Session, known?: WaitKind): void {
    const { id, running, timeouts } = session;
    if (running === null) return;
    const leftUs = deadlineOf(running, timeouts, known).atUs - this.trial.context.now();
    const check = (): void => {
      if (session.running !== running || !this.#sessions.has(id)) return;
      const kind = this.recording.ownStep('a wait', `${id}`, (one) => one.waitOf(id)) ?? 'row';
      const { atUs, outcome } = deadlineOf(running, timeouts, kind);
      if (namesTimeout(running.text) || (kind === 'name' && !running.timeout?.isScaled)) {
        this.warnOfChance(`the timeout of a ${verbOf(running.text)} statement`);
        const ended = this.recording.ownStep('real time', `${id}`, (one) => one.waitFor(id, 1_000));
        this.#complete(ended ?? []);
      } else if (
        atUs <= this.trial.context.now() &&
        !this.recording.replaysWithout('a wait', `${id}`)
      ) {
        running.outcome = outcome;
        this.#interrupt(session);
      }
      if (session.running === running) this.#watchWait(session, kind);
    };
    const secondUs = secondsToMicros(1);
    this.host.timers.after(leftUs > 0 ? Math.min(leftUs, secondUs) : secondUs, () =>
      this.attempt(check),
    );
  }

  /** Ends the waits that a stored run of 0.7.0 ended at this second. */
  protected override tick(): void {
    for (const session of this.#sessions.values()) {
      const { id, running, timeouts } = session;
      if (running === null || !this.recording.replaysWithout('a wait', `${id}`)) continue;
      const { atUs, outcome } = deadlineOf(running, timeouts, 'row');
      if (atUs > this.trial.context.now()) continue;
      running.outcome = outcome;
      this.#interrupt(session, formerInterrupt);
    }
  }

  #interrupt({ id }: Session, label = 'an interrupt'): void {
    this.#complete(this.recording.step(label, `${id}`, (one) => one.interrupt(id)));
  }

  /** Carries out a KILL, by the id of the greeting or of `CONNECTION_ID()`. False for all else. */
  #kill({ text, parameters }: Statement): boolean {
    const [, onlyQuery, written] = kills.exec(text) ?? [];
    if (written === undefined) return false;
    const id = Number(written === '?' ? parameters[0] : written);
    const target =
      this.#sessions.get(id) ??
      this.#sessions.get(this.recording.step('KILL', `${id}`, (one) => one.idOf(id))!);
    if (target === undefined) return false;
    if (!onlyQuery) {
      this.#close([target]);
      target.client.close();
    } else if (target.running !== null) this.#interrupt(target);
    return true;
  }

  #noteChance(sql: string): void {
    const name = ofChance.exec(sql)?.[1];
    if (name !== undefined) this.warnOfChance(`${name.toUpperCase()}()`);
  }

  #complete(completions: readonly Completion[], releasers: readonly Session[] = []): void {
    for (const one of completions) this.#sessions.get(one.id)!.running!.onEnd(one, releasers);
  }

  #close(sessions: readonly Session[]): void {
    const ids = sessions.map(({ id }) => id);
    for (const session of sessions) {
      if (session.hasWritten) session.end('rollback');
      this.#sessions.delete(session.id);
    }
    this.#complete(
      this.recording.step('close', ids.join(), (driver) => driver.close(ids)),
      sessions,
    );
  }
}
