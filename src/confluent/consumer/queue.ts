/**
 * librdkafka's consumer queue: callbacks, errors, records and ends of partitions, which the
 * application takes by polling.
 */
import type { Timer } from '../../host/timers.ts';
import type { Consumer } from '../../kafka/client/consume/consumer.ts';
import type { ConsumedRecord } from '../../kafka/client/consume/consumer-types.ts';
import type { OffsetToCommit } from '../../kafka/client/group/offset-requests.ts';
import type { Site } from '../bridge.ts';
import type { Session } from '../connection/session.ts';
import type { Assignment } from './assignment.ts';

export type Item =
  | { readonly is: 'record'; readonly record: ConsumedRecord }
  | { readonly is: 'end'; readonly at: OffsetToCommit }
  | { readonly is: 'error'; readonly code: number };

/** One thread of the addon that takes items until it has enough, or none comes in time. */
export interface Poll {
  readonly site: Site;
  /** How long to wait for the next item. */
  timeoutMs: number;
  /** Returns whether it wants more. */
  accept(item: Item): boolean;
  end(): void;
}

export interface QueueParts {
  readonly session: Session;
  readonly reader: Consumer;
  readonly assignment: Assignment;
  readonly isRebalancing: () => boolean;
  readonly polls: (isPolling: boolean) => void;
}

/** More than an application would look at. */
const mostErrors = 1000;

export class ConsumerQueue {
  readonly #parts: QueueParts;
  readonly #errors: number[] = [];
  readonly #polls = new Map<Poll, Timer | null>();
  #isDue = false;
  #watchesReader = false;
  /** `queue_non_empty_cb` is called once each time that the queue stops being empty. */
  #wasEmpty = true;
  #isClosed = false;

  constructor(parts: QueueParts) {
    this.#parts = parts;
  }

  addError(code: number): void {
    if (this.#errors.length < mostErrors) this.#errors.push(code);
    this.changed();
  }

  /** Something may have arrived. */
  changed(): void {
    if (this.#isDue) return;
    this.#isDue = true;
    this.#parts.session.bridge.host.timers.after(0, () => {
      this.#isDue = false;
      if (this.#isClosed) this.#parts.session.serveEvents();
      else this.#serve();
    });
  }

  poll(poll: Poll): void {
    this.#polls.set(poll, null);
    if (this.#polls.size === 1) this.#parts.polls(true);
    this.#serve();
  }

  /** Ends all polls. From now on, callbacks run without one. */
  close(): void {
    this.#isClosed = true;
    for (const poll of [...this.#polls.keys()]) this.#end(poll);
    this.#parts.polls(true);
    this.changed();
  }

  #serve(): void {
    const { session, reader } = this.#parts;
    for (const poll of [...this.#polls.keys()]) this.#feed(poll);
    const isEmpty = this.#isEmpty();
    if (this.#wasEmpty && !isEmpty) session.dispatch('queue_non_empty_cb');
    this.#wasEmpty = isEmpty;
    if (this.#watchesReader || reader.hasRecords) return;
    this.#watchesReader = true;
    reader.waitForRecords(() => {
      this.#watchesReader = false;
      this.changed();
    });
  }

  #feed(poll: Poll): void {
    for (let item = this.#next(poll); item !== null; item = this.#next(poll)) {
      this.#polls.get(poll)?.cancel();
      this.#polls.set(poll, null);
      if (poll.accept(item)) continue;
      this.#end(poll);
      return;
    }
    if (this.#polls.get(poll) !== null) return;
    // At least 1 ms, so that a loop of polls without a timeout lets virtual time pass quickly.
    const timeoutMs = poll.timeoutMs < 0 ? -1 : Math.max(1, poll.timeoutMs);
    this.#polls.set(
      poll,
      this.#parts.session.bridge.timeout(timeoutMs, () => this.#end(poll)),
    );
  }

  #end(poll: Poll): void {
    this.#polls.get(poll)?.cancel();
    this.#polls.delete(poll);
    if (this.#polls.size === 0) this.#parts.polls(false);
    poll.end();
  }

  #next({ site }: Poll): Item | null {
    const { session, assignment, isRebalancing } = this.#parts;
    const code = this.#errors.shift();
    if (code !== undefined) return { is: 'error', code };
    session.serveEvents();
    if (isRebalancing()) return null;
    const record = assignment.take(site);
    if (record !== null) return { is: 'record', record };
    const at = this.#atEnd();
    if (at === null) return null;
    assignment.get(at)!.endReportedAt = at.offset;
    return { is: 'end', at };
  }

  #atEnd(): OffsetToCommit | null {
    const { session, assignment } = this.#parts;
    return session.settings.global.values['enable.partition.eof'] ? assignment.atEnd() : null;
  }

  #isEmpty(): boolean {
    const { session, reader, isRebalancing } = this.#parts;
    if (this.#errors.length > 0 || session.hasEvents) return false;
    return isRebalancing() || (!reader.hasRecords && this.#atEnd() === null);
  }
}
