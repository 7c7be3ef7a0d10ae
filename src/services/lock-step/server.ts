/**
 * A machine whose requests a real server handles. The event that delivers a request blocks until
 * the server has responded or waits for a lock, so virtual time stands still meanwhile. A crash
 * ends the connections and transactions, and keeps all committed data.
 */

import { InvalidInputError } from '../../harness/scenario/input-error.ts';
import { Inconclusive } from '../../harness/system.ts';
import type { Host, Program } from '../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../host/network.ts';
import { wallEpochMs } from '../../sim/clock.ts';
import type { DependencyTrial, RunningDependency } from '../context/dependency.ts';
import { ServerError } from '../context/real-server.ts';
import type { Recording, Responses } from '../context/recording.ts';

/** A connection of a service. It has one request in progress at a time. */
export interface Client {
  readonly peer: string;
  readonly isOpen: boolean;
  /** Ends the current request. `onSent` is not called if the connection or the machine ends first. */
  respond(bytes: Uint8Array | null, onSent?: () => void): void;
  close(): void;
  reset(): void;
}

export interface Conversation {
  /** The length of the first request; null while it is incomplete. */
  lengthOf(bytes: Buffer): number | null;
  handle(request: Buffer): void;
  /** `hasVanished`: the client's machine is gone without closing the connection. */
  close(hasVanished: boolean): void;
}

const tickUs = 1_000_000;
const ticksPerKeepalive = 10;

export abstract class LockStepServer<Driver> implements RunningDependency {
  protected readonly trial: DependencyTrial;
  protected readonly recording: Recording<Driver>;
  protected host!: Host;
  readonly #port: number;
  #isReady = false;
  #hasFailed = false;

  constructor(trial: DependencyTrial, recording: Recording<Driver>, port: number) {
    this.trial = trial;
    this.recording = recording;
    this.#port = port;
  }

  /** Removes the data of earlier trials and runs the init scripts. Returns the server's name. */
  protected abstract reset(): string;
  /** Called at each start of the machine. Ends what its previous process left open. */
  protected abstract recover(): void;
  protected abstract accept(client: Client): Conversation;
  /** Called every virtual second, for timeouts. */
  protected tick(): void {}
  protected abstract conclude(): void;

  /** Call it once, outside any event. Throws InvalidInputError or Inconclusive. */
  open(notice: string): this {
    const { name, context } = this.trial;
    try {
      context.findings.standIn(name, `${this.reset()} ${notice}`);
      return this;
    } catch (error) {
      this.dispose();
      if (error instanceof ServerError) throw new Inconclusive(`${name}: ${error.message}`);
      if (!(error instanceof InvalidInputError)) throw error;
      throw new InvalidInputError(`machines.${name}: ${error.message}`);
    }
  }

  readonly program: Program = (host) => {
    this.host = host;
    this.#isReady = false;
    this.attempt(() => this.recover());
    const open = new Map<Connection, Conversation>();
    const tick = (count: number): void => {
      for (const [connection, conversation] of count % ticksPerKeepalive === 0 ? open : []) {
        if (!connection.isHalfOpen) continue;
        open.delete(connection);
        this.attempt(() => conversation.close(true));
        connection.reset();
      }
      this.attempt(() => this.tick());
      host.timers.after(tickUs, () => tick(count + 1));
    };
    tick(1);
    const onListening = (): void => {
      this.#isReady = true;
    };
    host.network.listen(this.#port, (connection) => this.#serve(connection, open), onListening);
    return { stop: () => host.exit(0, 'asked to stop') };
  };

  get responses(): Responses | null {
    return this.recording.responses;
  }

  /** Init scripts run before the machine has a clock. */
  protected get wallMs(): number {
    return this.host?.clock.wallMs() ?? this.trial.startMs ?? wallEpochMs;
  }

  isReady(): boolean {
    return this.#isReady;
  }

  finish(done: () => void): void {
    this.host.timers.after(0, () => {
      this.attempt(() => {
        this.recover();
        this.conclude();
      });
      done();
    });
  }

  dispose(): void {
    this.recording.dispose();
  }

  /** Anything that can reach the real server in an event goes through here. */
  protected attempt(act: () => void): void {
    try {
      if (!this.#hasFailed) act();
    } catch (error) {
      if (!(error instanceof ServerError || error instanceof InvalidInputError)) throw error;
      this.#hasFailed = true;
      this.trial.giveUp(`${this.trial.name}: ${error.message}`);
    }
  }

  /** For what the server computes from its own clock or chance. */
  protected warnOfChance(what: string): void {
    const { name, context } = this.trial;
    const message = `${name} computes ${what} outside the simulation, so two runs of a seed can differ`;
    context.findings.warnings.add('server-not-deterministic', name, message, 1, what);
  }

  #serve(connection: Connection, open: Map<Connection, Conversation>): ConnectionHandler {
    const { timers } = this.host;
    const random = this.host.random.stream('responses');
    let unread = Buffer.alloc(0);
    let unfinished = 0;
    const next = (): void =>
      this.attempt(() => {
        const length = unfinished > 0 || !client.isOpen ? null : conversation.lengthOf(unread);
        if (length === null) return;
        const request = unread.subarray(0, length);
        [unread, unfinished] = [unread.subarray(length), 1];
        conversation.handle(request);
      });
    const client: Client = {
      peer: connection.peer,
      get isOpen() {
        return open.has(connection);
      },
      respond(bytes, onSent) {
        unfinished = 1;
        timers.after(bytes === null ? 0 : 200 + random.int(2_000), () => {
          if (!client.isOpen) return;
          if (bytes !== null) connection.write(new Uint8Array(bytes));
          onSent?.();
          unfinished = 0;
          next();
        });
      },
      close: () => connection.close(),
      reset: () => connection.reset(),
    };
    const conversation = this.accept(client);
    open.set(connection, conversation);
    return {
      onData(bytes) {
        unread = Buffer.concat([unread, bytes]);
        next();
      },
      onClose: () => open.delete(connection) && this.attempt(() => conversation.close(false)),
    };
  }
}
