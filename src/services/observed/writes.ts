/**
 * The acknowledged writes of services outside topics and SQL tables, recorded where they take
 * effect. A flow can end in any of them. A write stays here when it is overwritten or consumed.
 */

import { getOrCreate } from '../../base/collections.ts';
import type { Entry } from './entry.ts';

export interface Write extends Entry {
  /** A key, or the path of a file or of a URL. A flow end selects its writes by this name. */
  readonly name: string;
  /** The HTTP method, or a dependency's type of data. */
  readonly type?: string | undefined;
  /** The working directory of the real process that wrote the file. */
  readonly cwd?: string;
  /** The same write under the earlier name of its file. */
  readonly renamedFrom?: Write;
  /** A crash or a power loss destroyed it while it was still stored. */
  isLost?: boolean;
}

/** Whether a write removed a key or left an empty file. Neither is an output of a flow. */
export const lacksValue = ({ type }: Write): boolean => type === 'deleted' || type === 'empty';

export const isRead = ({ record, type }: Write): boolean =>
  record.topic !== undefined && ['GET', 'HEAD', 'OPTIONS'].includes(type!);

/** A `stub` or `service` store is named by its URL origin, such as `http://bank`. */
export type StoreKind = 'dependency' | 'stub' | 'service' | 'files';

const mostMebibytes = 64;
const bytesPerWrite = 200;

type OnWrite = (store: Store, write: Write) => void;

export class Store {
  readonly kind: StoreKind;
  readonly name: string;
  readonly writes: Write[] = [];
  /** Why `writes` is incomplete; null if it is complete. */
  problem: string | null = null;
  /** Set if a connection to the server became unreadable, so that `writes` may be incomplete. */
  unread?: string;
  readonly #onWrite: OnWrite | undefined;
  #bytesLeft: number;

  constructor(kind: StoreKind, name: string, onWrite?: OnWrite) {
    this.kind = kind;
    this.name = name;
    this.#onWrite = onWrite;
    // The observed history keeps the calls to stubs anyway.
    this.#bytesLeft = kind === 'stub' ? Infinity : mostMebibytes << 20;
  }

  get isFull(): boolean {
    return this.#bytesLeft < 0;
  }

  add(write: Write): void {
    this.#bytesLeft -= write.name.length + write.record.value.length + bytesPerWrite;
    if (!this.isFull) {
      this.writes.push(write);
      this.#onWrite?.(this, write);
    } else
      this.problem = `services wrote more than ${mostMebibytes} MiB to ${this.name}, which is more than a trial records: lower the load`;
  }
}

export class WriteLog {
  readonly stores = new Map<string, Store>();
  /** By machine and path, the writes that a file holds now. A rename moves them to the new path. */
  readonly inFiles = new Map<string, Map<string, Write[]>>();
  /** Appends a write to the table of effects. Set it before the first store is used. */
  onWrite?: OnWrite;

  of(kind: StoreKind, name: string = kind): Store {
    return getOrCreate(this.stores, `${kind} ${name}`, () => new Store(kind, name, this.onWrite));
  }
}
