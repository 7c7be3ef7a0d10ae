/**
 * Inserts the rows of one entry of `load`, in order and on one connection. A row that the database
 * has rejected is sent again. A row whose outcome is unknown is not, so none is inserted twice.
 * Flows read their inputs from the database, so only a committed row is an input.
 */

import type { Micros } from '../../base/ids.ts';
import { secondsToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { Address } from '../../host/network.ts';
import type { ServerLogin } from '../servers/login.ts';
import { LocalLine } from '../servers/own-line.ts';
import { type Input, type LoadState, type Pace, pace, userInput } from './pace.ts';
import type { Insert, Row, RowClient } from './row-client.ts';

export interface RowContext {
  /** A seeded number in [0, 1). */
  random(): number;
  /** The virtual wall clock, in milliseconds since 1970. */
  readonly nowMs: number;
}

/** `n` counts from 0. Returning nothing ends the load. */
export type MakeRow = (n: number, context: RowContext) => Row | null | undefined;

export interface RowLoadRole {
  readonly state: LoadState;
  /** The entry of `load`. */
  readonly index: number;
  readonly noun: 'row' | 'document';
  readonly table: string;
  readonly make: MakeRow;
  readonly perSecond: number;
  readonly total: number;
  /** How long the load is planned to run. */
  readonly seconds: number;
  readonly client: RowClient;
  readonly address: Address;
  /** Throws while the database of the rows is not known. */
  login(): ServerLogin;
  now(): Micros;
  isPaused(): boolean;
}

interface Queued {
  readonly n: number;
  readonly value: string;
  readonly insert: Insert;
}

const retryAfterUs = secondsToMicros(1);
/**
 * Faults begin after the first row, or after this many failed inserts. The limit is needed because
 * a service with a `late-start` fault creates its table only after the faults have begun.
 */
const mostTriesBeforeFaults = 60;
/** When the load has ended, the database may still be starting. */
const leastTriesAtEnd = 10;
/** A database that cannot keep up slows the load. */
const mostQueued = 1_000;
/** Detects a lost server. A timeout for queries would leave sessions that still wait for a lock. */
const timeouts = {
  keepAlive: { idleUs: secondsToMicros(5), intervalUs: secondsToMicros(1), probes: 5 },
  userTimeoutUs: secondsToMicros(10),
};

export class RowLoad {
  readonly #host: Host;
  readonly #role: RowLoadRole;
  readonly #pace: Pace;
  readonly #queue: Queued[] = [];
  #line: LocalLine | undefined;
  #login: ServerLogin | undefined;
  #hasInserted = false;

  constructor(host: Host, role: RowLoadRole) {
    const { index, noun, table } = role;
    this.#host = host;
    this.#role = role;
    this.#pace = {
      ...role,
      field: noun,
      isQueued: true,
      isPaused: () => role.isPaused() || this.#queue.length >= (this.#hasInserted ? mostQueued : 1),
      problemOf: (n, error) =>
        `load.${index}.${noun}: ${noun} ${n} was not inserted into ${table}: ${String(error)}`,
    };
  }

  start(): void {
    pace(this.#host, this.#pace, (n, nowMs) => this.#inputOf(n, nowMs));
  }

  #inputOf(n: number, nowMs: number): Input | null {
    const { state, index, table, make, client, perSecond, total, seconds } = this.#role;
    const contents = this.#host.random.stream(`contents/${index}`);
    const row = userInput(this.#pace, n, () => make(n, { random: () => contents.next(), nowMs }));
    if (row === undefined || row === null) return null;
    if (typeof row !== 'object' || 'then' in row || Array.isArray(row))
      throw new Error('expected an object, such as { id: n }, and no promise or list');
    const value = JSON.stringify(row, (_, one) => (typeof one === 'bigint' ? String(one) : one));
    const insert = client.insertOf(table, row, { serial: index * 0x1_0000_0000 + n, nowMs });
    return {
      key: null,
      send: () => {
        state.count(index, value.length, Math.min(total, perSecond * seconds));
        state.pending++;
        if (this.#queue.push({ n, value, insert }) === 1) void this.#drain();
      },
    };
  }

  async #drain(): Promise<void> {
    const { state } = this.#role;
    for (let next = this.#queue[0]; next !== undefined; next = this.#queue[0]) {
      const error = await this.#insert(next);
      state.pending -= this.#queue.splice(0, error === null ? 1 : Infinity).length;
      if (error !== null) state.problem ??= this.#pace.problemOf(next.n, new Error(error));
    }
  }

  /** Returns the last error if the row has been rejected until the end of the load. */
  async #insert(queued: Queued): Promise<string | null> {
    const { state } = this.#role;
    let holdsFaults = queued.n === 0;
    if (holdsFaults) state.settingUp++;
    for (let tries = 1; ; tries++) {
      const error = await this.#attempt(queued);
      if (holdsFaults && (error === null || tries === mostTriesBeforeFaults)) {
        holdsFaults = false;
        state.settingUp--;
      }
      if (error === null || (state.isFinished && tries >= leastTriesAtEnd)) return error;
      await new Promise<void>((wake) => this.#host.timers.after(retryAfterUs, wake));
    }
  }

  /** Returns null if the row may be stored, and otherwise why it is not. */
  async #attempt({ value, insert }: Queued): Promise<string | null> {
    const { state, client, login, now, noun } = this.#role;
    let sentUs: Micros | undefined;
    try {
      if (this.#line?.isClosed !== false) {
        this.#login ??= login();
        this.#line = this.#connect();
        await client.logIn(this.#line, this.#login);
      }
      sentUs = now();
      const error = await insert(this.#line, this.#login!);
      const remedy = `Correct the ${noun}, or the init script or migration of its table`;
      if (error !== null) return `${error}. ${remedy}`;
      this.#hasInserted = true;
      state.rows.push({ sentUs, atUs: now(), value });
      return null;
    } catch (error) {
      this.#line?.close();
      return sentUs === undefined ? (error as Error).message : null;
    }
  }

  #connect(): LocalLine {
    const { address } = this.#role;
    return new LocalLine(address.port, ({ write, close }) => {
      const connection = this.#host.network.connect(address, { onData: write, onClose: close });
      connection.setTimeouts?.(timeouts);
      return {
        onData: (bytes) => connection.write(Uint8Array.from(bytes)),
        onClose: () => connection.close(),
      };
    });
  }
}
