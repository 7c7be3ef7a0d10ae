/**
 * Records when transactions begin and end. The coordinator's state says when; the requests that
 * led to it say which process did it.
 */

import type { Micros, ProducerEpoch, ProducerId } from '../../base/ids.ts';
import type { TransactionObservation } from '../../kafka/observation.ts';
import type { InitProducerIdRequest } from '../../kafka/protocol/apis/22-init-producer-id.ts';
import type { EventOrigin } from '../../services/observed/effects.ts';
import type { TransactionEvent } from './observed.ts';
import type { ClientRequest, Recorder, RequestHandlers } from './recorder.ts';

export interface ObservedTransaction {
  readonly begin: TransactionEvent;
  readonly producerId: ProducerId;
  readonly producerEpoch: ProducerEpoch;
  readonly timeoutMs: number;
  end: TransactionEvent | null;
}

/** The latest requests for one transactional id. */
interface Requests {
  timeoutMs: number;
  writer?: EventOrigin;
  ender?: EventOrigin;
  initializedUs: Micros;
}

type OfTransaction = ClientRequest<{ readonly transactionalId?: string | null }>;

export class TransactionObserver implements RequestHandlers {
  /** In order of their beginnings. */
  readonly all: ObservedTransaction[] = [];
  readonly #recorder: Recorder;
  readonly #open = new Map<string, ObservedTransaction>();
  readonly #requests = new Map<string, Requests>();

  constructor(recorder: Recorder) {
    this.#recorder = recorder;
  }

  get open(): ObservedTransaction[] {
    return [...this.#open.values()];
  }

  readonly #writes = (request: OfTransaction): void =>
    this.#note(request, { writer: request.origin });

  readonly onRequest = {
    AddPartitionsToTxn: this.#writes,
    AddOffsetsToTxn: this.#writes,
    TxnOffsetCommit: this.#writes,
    Produce: this.#writes,
    EndTxn: (request: OfTransaction): void => this.#note(request, { ender: request.origin }),
    InitProducerId: (request: ClientRequest<InitProducerIdRequest>): void => {
      const timeoutMs = request.body.transactionTimeoutMs;
      this.#note(request, { timeoutMs, initializedUs: this.#recorder.now });
    },
  };

  /** Takes the newest state of a transactional id. */
  observe({ transactionalId, status, producerId, producerEpoch }: TransactionObservation): void {
    const requests = this.#requests.get(transactionalId);
    const open = this.#open.get(transactionalId);
    if (requests?.writer === undefined || (status === 'Ongoing') === (open !== undefined)) return;
    const common = { is: 'transaction', atUs: this.#recorder.now, transactionalId } as const;
    if (open === undefined) {
      const begin: TransactionEvent = { ...requests.writer, ...common, step: 'begin' };
      const begun = { begin, producerId, producerEpoch, timeoutMs: requests.timeoutMs, end: null };
      this.all.push(begun);
      this.#open.set(transactionalId, begun);
      this.#recorder.add(begin);
      return;
    }
    const { machine, incarnation, atUs: beganUs } = open.begin;
    const ender = (requests.ender?.atUs ?? -1) >= beganUs ? requests.ender : undefined;
    const unasked = requests.initializedUs >= beganUs ? 'fenced' : 'timeout';
    const aborted = ender === undefined ? unasked : 'abort';
    const step = status.endsWith('Commit') ? 'commit' : aborted;
    open.end = { ...(ender ?? { machine, incarnation }), ...common, step };
    this.#open.delete(transactionalId);
    this.#recorder.add(open.end);
  }

  #note({ body: { transactionalId } }: OfTransaction, change: Partial<Requests>): void {
    if (transactionalId === undefined || transactionalId === null) return;
    const before = this.#requests.get(transactionalId) ?? { timeoutMs: 0, initializedUs: -1 };
    this.#requests.set(transactionalId, Object.assign(before, change));
  }
}
