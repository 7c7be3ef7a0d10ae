/**
 * Follows each transactional id through the coordinators' events, and relates its changes and
 * responses to the requests that the coordinators received. It reports nothing.
 */
import type { NodeId } from '../../../../base/ids.ts';
import { errorCode } from '../../../../kafka/protocol/errors.ts';
import type { RpcMessage } from '../../../model/events.ts';
import type { SeenOf } from '../../../model/seen.ts';
import type { Leadership, Leaderships } from './leaderships.ts';
import { type CoordinatorRequest, type Result, requestsIn, resultsIn } from './requests.ts';
import { bareState, type Change, canCause, derive, isUnchanged, type State } from './state.ts';

/** A request with what its node knew until it responded. */
export interface Exchange {
  readonly request: CoordinatorRequest;
  /** The state at its arrival (null if the id was unknown), and each later one. */
  readonly states: (State | null)[];
  /** Whether the node had a write in progress at some time. */
  wasWriting: boolean;
  /** Null until the response. */
  results: readonly Result[] | null;
}

interface Id {
  state: State | null;
  leaderEpoch: number;
  /** The requests whose effect may still show. */
  readonly open: Set<Exchange>;
  /** Those of them that will get no further response. */
  readonly abandoned: Set<Exchange>;
}

/** After any other result, the request's record may be in the log and not applied yet. */
const final: readonly number[] = [
  errorCode.none,
  errorCode.concurrentTransactions,
  errorCode.coordinatorLoadInProgress,
  errorCode.producerFenced,
  errorCode.invalidProducerEpoch,
  errorCode.invalidProducerIdMapping,
  errorCode.invalidTxnState,
  errorCode.transactionAbortable,
];

export class CoordinatorModel {
  readonly #leaderships: Leaderships;
  readonly #ids = new Map<string, Id>();
  readonly #byBody = new WeakMap<object, Exchange[]>();

  constructor(leaderships: Leaderships) {
    this.#leaderships = leaderships;
  }

  received(message: RpcMessage): void {
    const exchanges = requestsIn(message).map((request): Exchange => {
      const { node, transactionalId } = request;
      const led = this.#ledBy(node, transactionalId);
      const state = led.map(({ states }) => states.get(transactionalId)).find(Boolean) ?? null;
      const { open, abandoned } = this.#id(transactionalId);
      // An earlier request can hold the id before its record is in the log.
      const isHeld = [...open].some((one) => one.request.node === node && !abandoned.has(one));
      const wasWriting =
        isHeld || led.some((one) => this.#leaderships.isWriting(one, request.atUs));
      return { request, states: [state], wasWriting, results: null };
    });
    for (const one of exchanges) this.#id(one.request.transactionalId).open.add(one);
    this.#byBody.set(message.request as object, exchanges);
  }

  responded(message: RpcMessage): readonly Exchange[] {
    const exchanges = this.#byBody.get(message.request as object) ?? [];
    for (const [index, one] of exchanges.entries()) {
      const { node, atUs, transactionalId } = one.request;
      one.results = resultsIn(message, index);
      one.wasWriting ||=
        this.#leaderships.hasAppendedSince(node, atUs) ||
        this.#ledBy(node, transactionalId).some((led) =>
          this.#leaderships.isWriting(led, message.atUs),
        );
      const { open, abandoned } = this.#id(transactionalId);
      if (one.results.some(({ code }) => !final.includes(code))) abandoned.add(one);
      else open.delete(one);
    }
    return exchanges;
  }

  restarted(node: NodeId): void {
    this.#leaderships.of(node).clear();
    for (const { open, abandoned } of this.#ids.values())
      for (const one of open) if (one.request.node === node) abandoned.add(one);
  }

  /** `change` is null for the first state, a reloaded one, and one of a deposed coordinator. */
  observed(seen: SeenOf<'transaction'>): { state: State; change: Change | null } {
    const { node, coordinator, leaderEpoch, transactionalId } = seen.observation;
    const id = this.#id(transactionalId);
    const isDeposed = leaderEpoch < id.leaderEpoch;
    const change = isDeposed ? null : this.#advance(id, bareState(seen));
    const state = isDeposed ? bareState(seen) : id.state!;
    const leadership = this.#leaderships.of(node).get(coordinator);
    if (leadership?.leaderEpoch === leaderEpoch) {
      leadership.states.set(transactionalId, state);
      // A coordinator appends nothing before it has shown all that it loaded.
      leadership.unapplied = Math.max(0, leadership.unapplied - 1);
    }
    for (const one of id.open) if (one.request.node === node) one.states.push(state);
    return { state, change };
  }

  #advance(id: Id, bare: State): Change | null {
    const { state: before, open, abandoned } = id;
    const { coordinator, leaderEpoch } = bare.seen.observation;
    id.leaderEpoch = leaderEpoch;
    if (before !== null && isUnchanged(before, bare)) return null;
    const causes = [...open].map((one) => one.request).filter((one) => canCause(one, before, bare));
    for (const one of abandoned) open.delete(one);
    abandoned.clear();
    // A timeout or an expiry can have come before any of the requests.
    const needsRequest = bare.status === 'Ongoing' || bare.status === 'PrepareCommit';
    const fromUs = Math.max(before?.seen.atUs ?? 0, needsRequest ? (causes[0]?.atUs ?? 0) : 0);
    const { wallMs, expirableUntilMs } = this.#leaderships.clocksSince(coordinator, fromUs);
    id.state = derive(before, bare, causes, wallMs);
    return before && { before, now: id.state, causes, expirableUntilMs };
  }

  /** The leaderships of the node that can have the id. */
  #ledBy(node: NodeId, transactionalId: string): Leadership[] {
    const own = this.#id(transactionalId).state?.seen.observation.coordinator;
    const all = [...this.#leaderships.of(node).values()];
    return all.filter(({ partition }) => partition === (own ?? partition));
  }

  #id(transactionalId: string): Id {
    let id = this.#ids.get(transactionalId);
    if (id === undefined) {
      id = { state: null, leaderEpoch: -1, open: new Set(), abandoned: new Set() };
      this.#ids.set(transactionalId, id);
    }
    return id;
  }
}
