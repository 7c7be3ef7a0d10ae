/**
 * A replica's way to another log directory of its broker (KIP-113). Its records are copied beside
 * the log that serves, a piece an event. Once the copy has all of them, what was durable is durable
 * there too, and the controller knows the new place, it takes the log's place within one event.
 * Until then the copy stands for nothing: a process that finds it unfinished begins anew.
 */
import type { Uuid } from '../../../base/ids.ts';
import { mark } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import type { Host } from '../../../host/host.ts';
import type { Log } from '../../log/log.ts';
import type { Partition } from '../partition.ts';
import type { Throttle } from '../throttle/throttle.ts';
import type { CopiedReplica, ReplicaStore } from './replica-store.ts';

export interface DirectoryMoveOptions {
  readonly host: Host;
  readonly partition: Partition;
  readonly copy: CopiedReplica;
  /** Shared by all moves of the broker. */
  readonly throttle: Throttle;
  /** Tells the controller; `onTaken` runs when it has taken note. */
  readonly assign: (directory: Uuid, onTaken: () => void) => void;
}

const pieceBytes = 1_048_576;
const throttledUs = msToMicros(100);

export class DirectoryMove {
  readonly #options: DirectoryMoveOptions;
  #isOver = false;

  constructor(options: DirectoryMoveOptions) {
    this.#options = options;
  }

  get target(): ReplicaStore {
    return this.#options.copy.stored.store;
  }

  get log(): Log {
    return this.#options.copy.stored.log;
  }

  /** True once the copy serves; false where the move was given up. Rejects with a DiskError. */
  async run(): Promise<boolean> {
    const { assign, copy } = this.#options;
    await copy.stored.directoryDurable;
    await this.#catchUp();
    if (this.#isOver) return false;
    await new Promise<void>((resolve) => assign(copy.stored.store.id, resolve));
    await this.#catchUp();
    if (this.#isOver) return false;
    this.#isOver = true;
    mark('replica-moved');
    copy.finish(this.#options.partition.log);
    this.#options.partition.moveTo(copy.stored);
    return true;
  }

  /** Lets go of the copy, and leaves it on the disk. */
  giveUp(): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.log.abandon();
  }

  /** Until the copy has all, and of that all that a power loss would leave of the other. */
  async #catchUp(): Promise<void> {
    const { host, partition, throttle } = this.#options;
    while (!this.#isOver) {
      if (throttle.isExceeded && this.log.logEndOffset < partition.log.logEndOffset) {
        await new Promise<void>((resolve) => void host.timers.after(throttledUs, resolve));
      } else if (this.#copyPiece()) {
        await new Promise<void>((resolve) => void host.timers.after(0, resolve));
      } else if (this.log.recoveryPoint < partition.log.recoveryPoint) {
        await this.log.flush();
      } else return;
    }
  }

  /** False where there is nothing to copy. */
  #copyPiece(): boolean {
    const { log } = this.#options.partition;
    const copy = this.log;
    const changedFrom = log.move.takeChangedFrom();
    if (changedFrom < copy.logEndOffset) {
      mark('move-begins-anew');
      copy.truncateTo(changedFrom);
    }
    if (copy.logEndOffset < log.logStartOffset) copy.truncateFullyAndStartAt(log.logStartOffset);
    if (copy.logEndOffset >= log.logEndOffset) return false;
    const piece = log.read(copy.logEndOffset, pieceBytes, log.logEndOffset);
    this.#options.throttle.record(piece.length);
    copy.appendAsFollower(piece);
    return true;
  }
}
