/**
 * Accepts connections and gives them the backend in turn, oldest request first. A session keeps the
 * backend until its transaction ends. A response leaves when the request's syncs have finished.
 */

import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../../host/network.ts';
import type { Timer } from '../../../host/timers.ts';
import type { EventOrigin } from '../../../services/effects/effects.ts';
import type { DataDirectory } from '../engine/data-directory.ts';
import type { Message } from '../wire.ts';
import { errorResponse, messageOf, readyForQuery, SqlError, stringsOf, typeOf } from '../wire.ts';
import type { Backend, Executed } from './backend.ts';
import { type Request, Session } from './session.ts';
import type { Step } from './statement-log.ts';

export interface ServerRole {
  /** How long an idle transaction may keep another session waiting. */
  readonly maxWaitMs: number;
  originOf(peer: string): EventOrigin;
  /** Called before the disk has synced. The returned function is called if a response is sent. */
  onSteps(origin: EventOrigin, session: Session, steps: readonly Step[]): () => void;
  /** No transaction is open, and the disk has synced. */
  onIdle(): void;
  losesCommitResponse(origin: EventOrigin): boolean;
  /** Only the single backend keeps `waiter` waiting. Returns the error that ends `holder`. */
  onStall(holder: EventOrigin, waiter: EventOrigin | null): SqlError;
  onFailure(error: unknown): void;
}

const mostConnections = 100;

export class Server {
  readonly #host: Host;
  readonly #backend: Backend;
  readonly #directory: DataDirectory;
  readonly #role: ServerRole;
  readonly #sessions = new Set<Session>();
  readonly #lockWaiters = new Set<Session>();
  #connections = 0;
  #isServing = false;
  #releases = 0;
  /** The last request of the session that owns the backend. */
  #holder!: EventOrigin;
  #timers: { idle?: Timer; stall?: Timer } = {};
  #onClosed: (() => unknown) | null = null;

  constructor(host: Host, backend: Backend, directory: DataDirectory, role: ServerRole) {
    this.#host = host;
    this.#backend = backend;
    this.#directory = directory;
    this.#role = role;
  }

  /** After its start-up packet, a session moves to the server of its database. */
  accept(connection: Connection, serverOf: (database: string) => Server): ConnectionHandler {
    const session = new Session(100 + this.#connections++, connection);
    this.#sessions.add(session);
    let server: Server = this;
    const onStartUp = (): void => {
      server = serverOf(session.database);
      this.#sessions.delete(session);
      server.#sessions.add(session);
      if (server.#sessions.size > mostConnections)
        throw new SqlError('53300', 'sorry, too many clients already');
      const greeting = server.#backend.settings.greeting(session);
      session.send([
        messageOf('R', 0),
        ...greeting,
        messageOf('K', session.id, 0),
        readyForQuery('I'),
      ]);
    };
    return {
      onData: (bytes) => {
        if (session.hasEnded) return;
        const origin = this.#role.originOf(connection.peer);
        this.#orEnd(session, () => session.receive(bytes, origin, onStartUp));
        server.#wake();
      },
      onClose: () => {
        session.hasEnded = true;
        server.#wake();
      },
    };
  }

  /** Ends all sessions. Calls `then` when no transaction is open. */
  closeAll(then: () => unknown): void {
    const error = new SqlError('57P01', 'terminating connection due to administrator command');
    this.#onClosed = then;
    for (const session of [...this.#sessions]) this.#end(session, error);
    this.#wake();
  }

  #orEnd<T>(session: Session, act: () => T): T | undefined {
    try {
      return act();
    } catch (error) {
      if (!(error instanceof SqlError)) throw error;
      this.#end(session, error);
      return undefined;
    }
  }

  /** Without an error, the connection is reset. */
  #end(session: Session, error: SqlError | null): void {
    if (error === null) session.connection.reset();
    else session.send([errorResponse('FATAL', error)]);
    session.connection.close();
    session.requests.length = 0;
    session.hasEnded = true;
  }

  #wake(): void {
    if (!this.#isServing) this.#serve().catch(this.#role.onFailure);
  }

  async #serve(): Promise<void> {
    this.#isServing = true;
    for (let session = this.#next(); session !== undefined; session = this.#next())
      await this.#turn(session, session.requests[0]!);
    const onClosed = this.#onClosed;
    this.#onClosed = null;
    if (onClosed !== null) await onClosed();
    this.#isServing = false;
    this.#watchOwner();
  }

  get #waiting(): Session[] {
    return [...this.#sessions]
      .filter(({ requests, isBlocked }) => requests.length > 0 && !isBlocked)
      .sort((a, b) => a.requests[0]!.origin.atUs - b.requests[0]!.origin.atUs);
  }

  #next(): Session | undefined {
    const backend = this.#backend;
    for (const session of this.#sessions) {
      if (!session.hasEnded || (session.requests.length > 0 && !session.isBlocked)) continue;
      this.#sessions.delete(session);
      session.connection.close();
      backend.locks.releaseAll(session);
      if (backend.owner !== session) continue;
      this.#cancelTimers();
      this.#role.onSteps(this.#holder, session, backend.abort());
      this.#role.onIdle();
    }
    if (this.#releases !== backend.locks.releases) {
      this.#releases = backend.locks.releases;
      for (const session of this.#lockWaiters) session.isBlocked = false;
      this.#lockWaiters.clear();
    }
    return this.#waiting.find((one) => backend.owner === null || backend.owner === one);
  }

  async #turn(session: Session, request: Request): Promise<void> {
    const { origin, messages } = request;
    this.#cancelTimers();
    this.#holder = origin;
    const executed = this.#orEnd(session, () => this.#backend.execute(session, messages));
    if (executed === undefined) return;
    const hasCommitted = executed.steps.some(({ step }) => step === 'commit');
    if (executed.needsLock) {
      if (!hasCommitted && !this.#backend.isInBlock) return this.#waitForLock(session, request);
      this.#end(session, this.#role.onStall(origin, null));
    }
    session.requests.shift();
    const onResponse = this.#role.onSteps(origin, session, executed.steps);
    await this.#directory.flush();
    if (this.#backend.owner === null) this.#role.onIdle();
    if (hasCommitted && this.#role.losesCommitResponse(origin)) this.#end(session, null);
    if (!session.hasEnded) onResponse();
    this.#respond(session, executed);
  }

  #respond(session: Session, { responses, sleptMs }: Executed): void {
    const own: Message[] = [];
    for (const message of responses) {
      if (typeOf(message) !== 'A') {
        own.push(message);
        continue;
      }
      const [channel, payload] = stringsOf(message, 2, 9) as [string, string];
      for (const one of this.#sessions)
        if (one.channels.has(channel)) one.send([messageOf('A', session.id, channel, payload)]);
    }
    session.isBlocked = sleptMs > 0;
    if (sleptMs === 0) session.send(own);
    else
      this.#after(sleptMs, () => {
        session.send(own);
        session.isBlocked = false;
      });
  }

  /** The request runs again after each release of a lock. */
  #waitForLock(session: Session, request: Request): void {
    this.#backend.abort();
    session.isBlocked = true;
    this.#lockWaiters.add(session);
    for (const [kind, code] of Object.entries({ lock: '55P03', statement: '57014' })) {
      const limitMs = Number(this.#backend.engine.setting(`${kind}_timeout`));
      if (limitMs === 0) continue;
      this.#after(limitMs, () => {
        if (session.requests[0] !== request) return;
        const error = new SqlError(code, `canceling statement due to ${kind} timeout`);
        session.requests.shift();
        session.isBlocked = false;
        this.#lockWaiters.delete(session);
        session.send([errorResponse('ERROR', error), readyForQuery('I')]);
      });
    }
  }

  #watchOwner(): void {
    const { owner, engine } = this.#backend;
    if (owner === null || owner.isBlocked) return;
    const idleMs = Number(engine.setting('idle_in_transaction_session_timeout'));
    const timedOut = 'terminating connection due to idle-in-transaction timeout';
    if (idleMs > 0)
      this.#timers.idle ??= this.#after(idleMs, () =>
        this.#end(owner, new SqlError('25P03', timedOut)),
      );
    const waiter = this.#waiting[0]?.requests[0]?.origin;
    if (waiter !== undefined)
      this.#timers.stall ??= this.#after(this.#role.maxWaitMs, () =>
        this.#end(owner, this.#role.onStall(this.#holder, waiter)),
      );
  }

  #cancelTimers(): void {
    for (const timer of Object.values(this.#timers)) timer.cancel();
    this.#timers = {};
  }

  #after(ms: number, act: () => void): Timer {
    return this.#host.timers.after(Math.ceil(msToMicros(ms)), () => {
      act();
      this.#wake();
    });
  }
}
