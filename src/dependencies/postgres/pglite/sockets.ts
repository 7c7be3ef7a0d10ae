/** The listener of the postmaster, and a byte stream for each backend. */
import type { Micros } from '../../../base/ids.ts';
import type { Stream } from './files.ts';
import type { Kernel, Process } from './kernel.ts';
import { address, listenerFd, postmasterPid } from './layout.ts';

/** The other end of a backend. It is called while PostgreSQL runs, so it must only take notes. */
export interface Client {
  /** What the backend has not read yet. */
  readonly input: Uint8Array[];
  /** No more input will come. */
  readonly hasEnded: boolean;
  /** Set once the postmaster has started it. */
  backend?: Process;
  /** The OID of the database whose name the backend gives as its own; 0 for the real one. */
  readonly alias: number;
  /** It takes no locks on the user's tables. It must only read, and never wait. */
  readonly skipsLocks?: boolean;
  onOutput(bytes: Uint8Array): void;
  onClose(): void;
  /** The virtual time before a plan is executed, or before a transaction that wrote commits. */
  durationUs?(of: 'statement' | 'commit'): Micros;
  /** Only for a transaction that changed or locked a row. */
  onTransactionEnd?(isCommitted: boolean, xid: number): void;
  /** `file` is the relfilenode of a table or an index. */
  onPageChange?(file: number, page: number): void;
}

const [readable, writable] = [1, 4];
const tryAgain = 6;

export class Sockets {
  readonly backlog: Client[] = [];
  readonly byProcess = new WeakMap<Process, Client>();
  readonly #kernel: Kernel;
  /** The client that the postmaster has accepted last. */
  #accepted!: Client;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
  }

  get current(): Client | undefined {
    return this.byProcess.get(this.#kernel.current);
  }

  listen(): void {
    const poll = (): number => (this.backlog.length > 0 ? readable : 0);
    this.#kernel.runtime.FS.createStream({ stream_ops: { poll } }, listenerFd);
  }

  accept(peerAt: number, lengthAt: number): number {
    const kernel = this.#kernel;
    // A sockaddr_in for 127.0.0.1.
    kernel.memory.bytes.fill(0, peerAt, peerAt + 16).set([2, 0, 128, 0, 127, 0, 0, 1], peerAt);
    kernel.memory.setWord(lengthAt, 16);
    const client = this.backlog.shift()!;
    this.#accepted = client;
    const stream_ops: Stream['stream_ops'] = {
      poll: () => writable | (client.input.length > 0 || client.hasEnded ? readable : 0),
      close() {
        if (kernel.current.pid !== postmasterPid || !client.backend) client.onClose();
      },
    };
    return kernel.runtime.FS.createStream({ isClient: true, stream_ops }).fd;
  }

  /** Gives the accepted connection to a new backend. */
  assign(backend: Process): void {
    this.#accepted.backend = backend;
    this.byProcess.set(backend, this.#accepted);
  }

  receive(at: number, most: number): number {
    const { memory } = this.#kernel;
    const { input, hasEnded } = this.current!;
    const bytes = input.shift();
    if (bytes === undefined) {
      memory.setWord(address.errno, hasEnded ? 0 : tryAgain);
      return hasEnded ? 0 : -1;
    }
    if (bytes.length > most) input.unshift(bytes.subarray(most));
    memory.bytes.set(bytes.subarray(0, most), at);
    return Math.min(most, bytes.length);
  }

  send(at: number, length: number): number {
    (this.current ?? this.#accepted).onOutput(this.#kernel.memory.bytes.slice(at, at + length));
    return length;
  }
}
