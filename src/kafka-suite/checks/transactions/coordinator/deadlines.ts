/**
 * Verifies that a coordinator aborts a timed-out transaction, and removes an expired id, within
 * one cleanup interval. An interval in which the coordinator could not write is excused, and the
 * next one starts afterwards.
 */
import type { Micros, NodeId } from '../../../../base/ids.ts';
import { atRisk } from '../../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../../base/time.ts';
import { holds, noCase } from '../../../../harness/check/exit.ts';
import type { Moment } from '../../../model/node-time.ts';
import type { CheckContext } from '../../definition.ts';
import { eventEvidence } from '../../evidence.ts';
import { whyLate } from '../../liveness/deadline.ts';
import { coordinatorImpaired, directoryFailed } from '../excuses.ts';
import { expiresOnTime, timesOutOnTime } from '../properties.ts';
import type { Leadership, Leaderships } from './leaderships.ts';
import { isPrepared, type State } from './state.ts';

/** The least time between two samples of a node, and the time that it has to run a due timer. */
const stepUs = msToMicros(50);

/** The faults that make an append fail. One that only delays it holds up the process instead. */
const failsWrites = ['full-disk', 'failed-sync', 'failed-directory', 'read-error'];

interface Overdue {
  readonly state: State;
  since: Moment;
  /** Whether the previous sample was past the deadline already. */
  isLate: boolean;
}

export class Deadlines {
  readonly #context: CheckContext;
  readonly #leaderships: Leaderships;
  readonly #overdue = new WeakMap<Leadership, Map<string, Overdue>>();
  readonly #suspended = new WeakSet<Leadership>();
  readonly #sampledUs = new Map<NodeId, Micros>();

  constructor(context: CheckContext, leaderships: Leaderships) {
    this.#context = context;
    this.#leaderships = leaderships;
  }

  /** A log directory of the node has failed, so its current leaderships may be unable to write. */
  suspend(node: NodeId): void {
    for (const leadership of this.#leaderships.of(node).values()) this.#suspended.add(leadership);
  }

  /** Call it when the node shows that its broker is running. */
  sample(node: NodeId, atUs: Micros): void {
    if (atUs - (this.#sampledUs.get(node) ?? 0) < stepUs) return noCase;
    this.#sampledUs.set(node, atUs);
    for (const leadership of this.#leaderships.of(node).values()) {
      if (leadership.states.size === 0) continue; // no case
      const overdue = this.#overdue.get(leadership) ?? new Map<string, Overdue>();
      this.#overdue.set(leadership, overdue);
      for (const [id, state] of leadership.states) {
        const known = overdue.get(id);
        if (this.#overdueMs(node, state) <= 0) overdue.delete(id);
        else if (known?.state === state) this.#check(leadership, known, atUs);
        else overdue.set(id, { state, since: this.#context.momentOf(node, atUs), isLate: false });
      }
    }
  }

  /** By the node's own wall clock. */
  #overdueMs(node: NodeId, state: State): number {
    if (state.status === 'Dead' || isPrepared(state)) return 0;
    const { nodes } = this.#context;
    const dueMs =
      state.status === 'Ongoing'
        ? state.startedMs.max + state.timeoutMs.max
        : state.updatedMs.max + nodes.settings(node).transactionalIdExpirationMs;
    return nodes.wallMs(node).min - dueMs;
  }

  #check(leadership: Leadership, overdue: Overdue, atUs: Micros): void {
    const { nodes, report, momentOf } = this.#context;
    const { node, partition, isrSinceUs, isrSize, unapplied } = leadership;
    const { state, since } = overdue;
    const sinceUs = since.atUs;
    const settings = nodes.settings(node);
    const isOpen = state.status === 'Ongoing';
    const intervalMs = isOpen
      ? settings.transactionAbortTimedOutTransactionCleanupIntervalMs
      : settings.transactionRemoveExpiredTransactionCleanupIntervalMs;
    const wasLate = overdue.isLate;
    const fromUs = Math.max(sinceUs, isrSinceUs + this.#leaderships.heldUs);
    overdue.isLate = atUs - fromUs > msToMicros(intervalMs) + stepUs;
    // An append that is not applied yet may be the one that is due.
    if (!wasLate || !overdue.isLate || unapplied > 0) return holds;
    overdue.since = momentOf(node, atUs);
    const topic = this.#context.logs.find(partition)?.replicas.get(node)?.settings;
    const isImpaired =
      isrSize < (topic?.minInsyncReplicas ?? settings.transactionStateLogMinIsr) ||
      nodes.wasAffected(node, sinceUs, atUs, failsWrites);
    const excusedBy =
      whyLate(since, overdue.since, fromUs - sinceUs + msToMicros(intervalMs) + stepUs) ??
      (this.#suspended.has(leadership) ? directoryFailed : null) ??
      (isImpaired ? coordinatorImpaired : null);
    const property = isOpen ? timesOutOnTime : expiresOnTime;
    const { transactionalId } = state.seen.observation;
    const ms = Math.round(Math.max(this.#overdueMs(node, state), microsToMs(atUs - sinceUs)));
    if (excusedBy === null) atRisk(property, { partition });
    report(property, {
      ...{ about: { transactionalId, is: 'late', ms }, atUs, partition },
      evidence: [eventEvidence(state.seen)],
      excusedBy,
    });
  }
}
