/**
 * Runs the processes of PostgreSQL on a simulated host. The seed chooses among those that are
 * ready. After each has run, nothing else runs until the disk has synced and the checks have read,
 * so no backend sees a commit before it is durable.
 */
import type { Micros } from '../../../base/ids.ts';
import { secondsToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../../host/network.ts';
import type { Timer } from '../../../host/timers.ts';
import type { EventOrigin } from '../../../services/observed/effects.ts';
import type { SqlEvent } from '../../sql/events.ts';
import type { DataDirectory } from '../engine/data-directory.ts';
import type { Process } from '../pglite/kernel.ts';
import type { Engine } from '../pglite/postmaster.ts';
import { Session, type SessionRole } from './session.ts';

export interface ServerRole extends SessionRole {
  originOf(peer: string): EventOrigin;
  /** Adds the new steps of a session to the history, before the disk has synced. */
  record(session: Session): SqlEvent[];
  /** The disk has synced. */
  afterCommit(session: Session): void;
  losesCommitResponse(client: string): boolean;
  /** The backends that keep this one from getting a lock. */
  blockersOf(pid: number): number[];
  /** A client is gone without a word, and has left a transaction open. */
  onAbandoned(session: Session): void;
  onExit(): void;
  onFailure(error: unknown): void;
}

const keepAliveUs = secondsToMicros(5);

export class Server {
  readonly #host: Host;
  readonly #engine: Engine;
  readonly #directory: DataDirectory;
  readonly #role: ServerRole;
  readonly #sessions = new Set<Session>();
  /** What has happened on the network. It waits here while the disk syncs. */
  readonly #events: (() => void)[] = [];
  #isServing = false;
  #timer: { readonly atUs: Micros; readonly timer: Timer } | null = null;
  #onClosed: (() => void) | null = null;

  constructor(host: Host, engine: Engine, directory: DataDirectory, role: ServerRole) {
    this.#host = host;
    this.#engine = engine;
    this.#directory = directory;
    this.#role = role;
    this.#keepAlive([]);
  }

  accept(connection: Connection): ConnectionHandler {
    const session = new Session(connection, this.#role);
    this.#sessions.add(session);
    return {
      onData: (bytes) => {
        const origin = this.#role.originOf(connection.peer);
        this.#handle(() => {
          if (session.receive(bytes, origin)) this.#engine.sockets.backlog.push(session);
        });
      },
      onClose: () => this.#handle(() => session.end()),
    };
  }

  /** Terminates all sessions, and calls `then` when their backends have exited. */
  closeAll(then: () => void): void {
    this.#handle(() => {
      this.#onClosed = then;
      for (const session of this.#sessions) session.terminate();
    });
  }

  #handle(event: () => void): void {
    this.#events.push(event);
    if (!this.#isServing) this.#serve().catch(this.#role.onFailure);
  }

  async #serve(): Promise<void> {
    const { kernel, sockets, postmaster } = this.#engine;
    this.#isServing = true;
    for (let next = this.#next(); next !== undefined; next = this.#next()) {
      kernel.run(next);
      const session = sockets.byProcess.get(next);
      if (session instanceof Session) session.unacknowledged.push(...this.#role.record(session));
      await this.#directory.flush();
      if (session instanceof Session) this.#afterTurn(session, next);
    }
    if (!kernel.processes.has(postmaster.pid)) return this.#role.onExit();
    this.#isServing = false;
    const atUs = kernel.nextTimerUs;
    if (atUs === this.#timer?.atUs) return;
    this.#timer?.timer.cancel();
    const timer = this.#host.timers.after(Math.max(0, Math.ceil(atUs - kernel.nowUs())), () =>
      this.#handle(() => {
        this.#timer = null;
      }),
    );
    this.#timer = { atUs, timer };
  }

  #next(): Process | undefined {
    const { kernel } = this.#engine;
    for (const event of this.#events.splice(0)) event();
    for (const session of this.#sessions) {
      if (!session.isOver) continue;
      session.respond();
      session.connection.close();
      this.#sessions.delete(session);
    }
    if (this.#sessions.size === 0) {
      this.#onClosed?.();
      this.#onClosed = null;
    }
    const ready = [...kernel.processes.values()].filter((one) => kernel.isReady(one));
    return ready[ready.length > 1 ? this.#role.random.int(ready.length) : 0];
  }

  #afterTurn(session: Session, { pid, wait }: Process): void {
    const role = this.#role;
    if (session.committed.length > 0) {
      role.afterCommit(session);
      if (role.losesCommitResponse(session.machine)) session.reset();
    }
    session.respond();
    if (session.isOver || wait?.on !== 'other' || !session.log.takesWait) return;
    const pids = role.blockersOf(pid);
    const blockers = [...this.#sessions].filter(({ backend }) => pids.includes(backend?.pid ?? 0));
    if (blockers.length > 0) session.log.waitsFor(blockers.map(({ log }) => log.transaction));
  }

  /** Stands for TCP keepalive: a client that was gone at two probes in a row loses its locks. */
  #keepAlive(silent: readonly Session[]): void {
    const gone = [...this.#sessions].filter((one) => one.connection.isHalfOpen && !one.hasEnded);
    for (const session of gone.filter((one) => silent.includes(one))) {
      if (session.log.isInBlock) this.#role.onAbandoned(session);
      session.connection.reset();
    }
    this.#host.timers.after(keepAliveUs, () => this.#keepAlive(gone));
  }
}
