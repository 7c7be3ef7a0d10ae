/** What the coordinators have decided and told partition leaders, by producer id and epoch. */
import type { Micros } from '../../../../base/ids.ts';
import { noCase } from '../../../../harness/check/exit.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { SeenOf } from '../../../model/seen.ts';
import type { Exchange } from './model.ts';
import type { Identity } from './requests.ts';
import { isPrepared, type State } from './state.ts';

/** A coordinator confirmed to a leader that a partition is in an open transaction. */
export interface Confirmation {
  readonly atUs: Micros;
  readonly protocol: 1 | 2;
}

const refusals: readonly number[] = [
  errorCode.producerFenced,
  errorCode.invalidProducerIdMapping,
  errorCode.transactionAbortable,
];

const keyOf = ({ producerId, producerEpoch }: Identity): string => `${producerId}/${producerEpoch}`;

export class Decisions {
  readonly #highestEpochs = new Map<number, number>();
  /** By marker and coordinator epoch, the latest prepared state. */
  readonly #prepared = new Map<string, State>();
  readonly #secondProtocolCommits = new Set<string>();
  readonly #confirmed = new Map<string, Confirmation>();
  readonly #refused = new Set<string>();

  /** `seen` is later than `state.seen` if a coordinator loaded the state. */
  observed(state: State, { observation }: SeenOf<'transaction'>): void {
    const { producerId, producerEpoch, status } = state;
    const highest = this.#highestEpochs.get(producerId) ?? -1;
    this.#highestEpochs.set(producerId, Math.max(highest, producerEpoch));
    if (!isPrepared(state)) return noCase;
    this.#prepared.set(`${keyOf(state)}/${observation.leaderEpoch}`, state);
    if (status === 'PrepareCommit' && state.protocol === 2)
      this.#secondProtocolCommits.add(keyOf(state));
    // After a downgrade, a transaction of protocol 1 ends in the same epoch.
    else if (state.protocol !== 2) this.#secondProtocolCommits.delete(keyOf(state));
  }

  responded({ request, results }: Exchange, atUs: Micros): void {
    const { action, protocol, partitions } = request;
    if (action !== 'verify' && (action !== 'add' || protocol !== 2)) return noCase;
    for (const [index, { code }] of results!.entries()) {
      if (refusals.includes(code)) this.#refused.add(keyOf(request));
      else if (code === errorCode.none)
        this.#confirmed.set(`${keyOf(request)}/${partitions[index]}`, { atUs, protocol });
    }
  }

  prepared(marker: Identity, coordinatorEpoch: number): State | undefined {
    return this.#prepared.get(`${keyOf(marker)}/${coordinatorEpoch}`);
  }

  /** Such a marker has the epoch of the producer's next transaction. */
  isSecondProtocolCommit(marker: Identity): boolean {
    return this.#secondProtocolCommits.has(keyOf(marker));
  }

  lastConfirmation(producer: Identity, partition: string): Confirmation | undefined {
    return this.#confirmed.get(`${keyOf(producer)}/${partition}`);
  }

  /** Whether a newer epoch exists, or a coordinator has rejected this one to a leader. */
  mayBeRejected(producer: Identity): boolean {
    const highest = this.#highestEpochs.get(producer.producerId) ?? Infinity;
    return highest > producer.producerEpoch || this.#refused.has(keyOf(producer));
  }
}
