/**
 * The way into a program on a real host: every callback of the port passes here, so that one
 * program of several in a process can be frozen or ended alone. Frozen, its events wait in their
 * order, as for a process that was sent SIGSTOP; shut, none ever runs again.
 */
import type { Disk, DiskFile } from '../host/disk.ts';
import type { Host } from '../host/host.ts';
import type { Connection, ConnectionHandler, Network } from '../host/network.ts';
import type { Timers } from '../host/timers.ts';

type Event = () => void;

export class Gate {
  readonly #waiting: Event[] = [];
  #frozen = false;
  #shut = false;
  #draining = false;

  enter(event: Event): void {
    if (this.#shut) return;
    if (this.#frozen || this.#draining) this.#waiting.push(event);
    else event();
  }

  freeze(): void {
    this.#frozen = true;
  }

  thaw(): void {
    this.#frozen = false;
    if (this.#draining) return;
    this.#draining = true;
    this.#drain();
  }

  shut(): void {
    this.#shut = true;
    this.#waiting.length = 0;
  }

  /** One event a turn, so that the promises of each are done before the next. */
  #drain(): void {
    if (this.#frozen || this.#waiting.length === 0) {
      this.#draining = false;
      return;
    }
    setImmediate(() => {
      if (!this.#frozen) this.#waiting.shift()?.();
      this.#drain();
    });
  }
}

/** The same host, whose callbacks pass the gate. */
export function behind(gate: Gate, host: Host): Host {
  return {
    ...host,
    timers: timersBehind(gate, host.timers),
    network: networkBehind(gate, host.network),
    disk: diskBehind(gate, host.disk),
  };
}

function timersBehind(gate: Gate, timers: Timers): Timers {
  return {
    after(delayUs, callback) {
      let isCancelled = false;
      const timer = timers.after(delayUs, () => gate.enter(() => isCancelled || callback()));
      return {
        cancel() {
          isCancelled = true;
          timer.cancel();
        },
      };
    },
    soon: (callback) => timers.soon(callback),
  };
}

function networkBehind(gate: Gate, network: Network): Network {
  return {
    listen: (port, accept, ready, options) =>
      network.listen(
        port,
        (connection) => acceptBehind(gate, connection, accept),
        (error) => gate.enter(() => ready(error)),
        options,
      ),
    connect: (address, handler, tls) =>
      network.connect(
        address,
        handlerBehind(gate, () => handler),
        tls,
      ),
  };
}

/** While the program is frozen its system still accepts. */
function acceptBehind(
  gate: Gate,
  connection: Connection,
  accept: (connection: Connection) => ConnectionHandler,
): ConnectionHandler {
  let handler: ConnectionHandler | null = null;
  gate.enter(() => {
    handler = accept(connection);
  });
  return handlerBehind(gate, () => handler);
}

function handlerBehind(gate: Gate, handler: () => ConnectionHandler | null): ConnectionHandler {
  return {
    onOpen: () => gate.enter(() => handler()?.onOpen?.()),
    onData: (bytes) => gate.enter(() => handler()?.onData(bytes)),
    onClose: (reason) => gate.enter(() => handler()?.onClose(reason)),
    onDrain: () => gate.enter(() => handler()?.onDrain?.()),
    // Whether there is one decides what becomes of the connection.
    get onEnd() {
      const inner = handler();
      return inner?.onEnd === undefined ? undefined : () => gate.enter(() => inner.onEnd?.());
    },
  } as ConnectionHandler;
}

function diskBehind(gate: Gate, disk: Disk): Disk {
  return {
    open: (path, create) => new FileBehind(gate, disk.open(path, create)),
    exists: (path) => disk.exists(path),
    makeDirectory: (path) => disk.makeDirectory(path),
    list: (path) => disk.list(path),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    syncDirectory: (path) => settledBehind(gate, disk.syncDirectory(path)),
  };
}

class FileBehind implements DiskFile {
  readonly path: string;
  readonly #gate: Gate;
  readonly #file: DiskFile;

  constructor(gate: Gate, file: DiskFile) {
    this.#gate = gate;
    this.#file = file;
    this.path = file.path;
  }

  size = (): number => this.#file.size();
  read = (position: number, length: number, isSentOnce?: boolean): Uint8Array =>
    this.#file.read(position, length, isSentOnce);
  write = (position: number, bytes: Uint8Array): void => this.#file.write(position, bytes);
  truncate = (size: number): void => this.#file.truncate(size);
  sync = (): Promise<void> => settledBehind(this.#gate, this.#file.sync());
  close = (): void => this.#file.close();
}

function settledBehind(gate: Gate, promise: Promise<void>): Promise<void> {
  return new Promise((resolve, reject) => {
    promise.then(
      () => gate.enter(resolve),
      (error: unknown) => gate.enter(() => reject(error)),
    );
  });
}
