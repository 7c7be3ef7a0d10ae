/**
 * A proxy in front of one process of a real server whose protocol is known. After a commit, it
 * holds all traffic of services until Ordeal has read the server's data. So Ordeal sees a row
 * before any service can act on it, and before its commit is acknowledged.
 */

import { joinBytes } from '../../base/bytes.ts';
import { msToMicros } from '../../base/time.ts';
import type { Host } from '../../host/host.ts';
import type { Connection, ConnectionHandler } from '../../host/network.ts';
import type { DependencyTrial } from '../context/dependency.ts';
import { intercepted, type Link } from '../effects/intercept.ts';
import { LocalLine } from '../servers/own-line.ts';
import type {
  Commit,
  OwnLine,
  ServerAccess,
  ServerReader,
  WireSession,
} from '../servers/reader.ts';

export interface FrontParts {
  readonly trial: DependencyTrial;
  readonly reader: ServerReader;
  readonly port: number;
  /** The commits whose changes Ordeal has not read yet. Kept across restarts of the server. */
  readonly commits: Commit[];
  initialize(): Promise<void>;
}

const probesEveryUs = 100_000;
/**
 * Before Ordeal reads the server's data, it waits up to `settlesWithinUs` for requests in flight,
 * so that it knows of their commits. It checks on them every `stepUs`.
 */
const [settlesWithinUs, stepUs] = [5_000, 250];
/**
 * The longest time that the proxy pauses client traffic while Ordeal reads the server's data.
 * Without a limit, that read could wait forever for a lock that a paused client holds.
 */
const holdsForUs = 1_000_000;
/**
 * How often Ordeal reads the server's data even without a commit. This finds changes that no
 * request shows, such as those made by a stored function or by replication.
 */
const readsEveryUs = 2_000_000;

export class Front {
  /**
   * The network, disk and timer APIs to run the server with. They route the connections to its port
   * through this proxy.
   */
  readonly host: Host;
  whyNotReady: string | null = 'it does not listen';
  readonly #parts: FrontParts;
  readonly #lines = new Map<string, LocalLine>();
  readonly #sessions = new Set<WireSession>();
  #accept: ((connection: Connection) => ConnectionHandler) | undefined;
  /** The traffic that is paused while Ordeal reads the server's data. Null at other times. */
  #held: (() => void)[] | null = null;
  #reading = Promise.resolve();
  #isStopping = false;

  constructor(host: Host, parts: FrontParts) {
    this.#parts = parts;
    const inner = intercepted(host, [
      { accept: (next, connection) => this.#stage(next, connection) },
    ]);
    const listen: Host['network']['listen'] = (port, accept, ready) => {
      if (port !== parts.port) return host.network.listen(port, accept, ready);
      if (this.#accept === undefined) host.timers.after(0, () => void this.#run());
      this.#accept = accept;
      return inner.network.listen(port, accept, ready);
    };
    this.host = { ...inner, network: { ...inner.network, listen } };
  }

  readonly line: ServerAccess['line'] = async (name, logIn): Promise<OwnLine> => {
    if (this.#isStopping) throw new Error('the server is stopping');
    const known = this.#lines.get(name);
    if (known?.isClosed === false) return known;
    const line = new LocalLine(this.#parts.port, this.#accept!);
    this.#lines.set(name, line);
    await logIn?.(line).catch((error) => {
      line.close();
      throw error;
    });
    return line;
  };

  /** Closes Ordeal's own connections, because a server may wait for them before it exits. */
  stop(): void {
    this.#isStopping = true;
    for (const line of this.#lines.values()) line.close();
  }

  /** Reads the server's changed data for the trial's checks. Calls queue, and run one at a time. */
  read(isRecovery = false): Promise<void> {
    const { reader, commits } = this.#parts;
    const done = this.#reading.then(async () => {
      const known = [...commits];
      await reader.read(known, isRecovery);
      commits.splice(0, known.length);
    });
    // The next read makes up for a failed one. Only the last read must succeed.
    this.#reading = done.catch(() => {});
    return done;
  }

  async #run(): Promise<void> {
    while (this.whyNotReady !== null) {
      try {
        await this.#parts.reader.probe();
        await this.#parts.initialize();
        await this.read(true);
        this.whyNotReady = null;
      } catch (error) {
        this.whyNotReady = (error as Error).message;
        await this.#sleep(probesEveryUs);
      }
    }
    for (;;) {
      await this.#sleep(readsEveryUs);
      await this.#hold();
    }
  }

  #sleep(forUs: number): Promise<void> {
    return new Promise((wake) => this.host.timers.after(forUs, wake));
  }

  async #hold(): Promise<void> {
    if (this.#held !== null) return;
    const held: (() => void)[] = [];
    const release = (): void => {
      if (this.#held === held) this.#held = null;
      for (const step of held.splice(0)) step();
    };
    this.#held = held;
    const limit = this.host.timers.after(holdsForUs, release);
    const isBusy = (): boolean => [...this.#sessions].some((one) => one.isBusy);
    await this.#reading;
    for (let leftUs = settlesWithinUs; leftUs > 0 && isBusy(); leftUs -= stepUs)
      await this.#sleep(stepUs);
    const succeeds = (): Promise<boolean> =>
      this.read().then(
        () => true,
        () => false,
      );
    while ((await succeeds()) && this.#parts.commits.length > 0 && this.#held === held);
    limit.cancel();
    release();
  }

  #pass(step: () => void): void {
    if (this.#held === null) step();
    else this.#held.push(step);
  }

  #stage(next: Link, { peer }: Connection): Partial<Link> {
    const { trial, reader, commits } = this.#parts;
    const { timers, random } = this.host;
    const machine = peer.split(':')[0]!;
    // Other servers, such as replicas, bypass the proxy.
    if (trial.context.declared.has(machine)) return {};
    if (this.whyNotReady !== null) {
      timers.after(0, next.reset);
      return { onData() {}, write: () => true };
    }
    const onSent: (() => void)[] = [];
    /** The requests queued while an injected fault delays a commit. Null if none is delayed. */
    let delayed: Uint8Array[] | null = null;
    let isOpen = true;
    const respond = (bytes: Uint8Array): void => {
      const acts = onSent.splice(0);
      this.#pass(() => {
        if (!isOpen) return;
        if (bytes.length > 0) next.write(bytes);
        for (const act of acts) act();
      });
    };
    const session = reader.session({
      peer,
      respond,
      onSent: (act) => onSent.push(act),
      beforeCommit() {
        const delayMs = delayed ? 0 : trial.commitDelayMs?.(machine, random.stream('commits'));
        if (!delayMs) return;
        delayed = [];
        timers.after(msToMicros(delayMs), () => {
          next.onData(joinBytes(delayed!));
          delayed = null;
        });
      },
      committed: (commit) => {
        commits.push(commit);
        void this.#hold();
        if (!isOpen || !trial.losesCommitResponse(machine)) return;
        isOpen = false;
        next.reset();
      },
    });
    this.#sessions.add(session);
    // Passes on a client's disconnect, but first waits a while for the response to a pending write.
    // That response shows whether the client's last transaction committed.
    const end = (act: () => void, leftUs = holdsForUs): void => {
      if (session.isBusy && leftUs > 0)
        timers.after(settlesWithinUs, () => end(act, leftUs - settlesWithinUs));
      else {
        this.#sessions.delete(session);
        act();
      }
    };
    return {
      onData: (bytes) =>
        this.#pass(() => {
          const parts = session.request(Buffer.from(bytes));
          if (delayed) delayed.push(...parts);
          else if (parts.length > 0) next.onData(joinBytes(parts));
        }),
      write(bytes) {
        respond(joinBytes(session.response(Buffer.from(bytes))));
        return true;
      },
      onEnd: () => this.#pass(() => end(next.onEnd)),
      onClose: (reason) => {
        isOpen = false;
        this.#pass(() => end(() => next.onClose(reason)));
      },
      endWriting: () => this.#pass(next.endWriting),
      close: () => this.#pass(next.close),
    };
  }
}
