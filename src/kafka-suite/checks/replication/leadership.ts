/**
 * Verifies the ISR proposals of one leader of a partition in one epoch, for `isr-timing.ts`. It
 * does not verify a leader while one of its proposals is pending.
 */
import type { Micros, NodeId, Offset } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { Moment } from '../../model/node-time.ts';
import type { PartitionLogs } from '../../model/partition-logs.ts';
import type { ReplicaLog } from '../../model/replica-log.ts';
import type { ClusterEvent, SeenOf } from '../../model/seen.ts';
import type { CheckContext } from '../definition.ts';
import { eventEvidence } from '../evidence.ts';
import { graceUs, whyLate } from '../liveness/deadline.ts';
import { ifDamaged } from '../storage/excuses.ts';
import { caughtUpRejoins, isrShrinksInTime } from './properties.ts';

/** Kafka proposes it with the fetch itself. This leaves room for a broker that takes longer. */
const rejoinWithinUs: Micros = 1_000_000;

export class Leadership {
  readonly #context: CheckContext;
  readonly #logs: PartitionLogs;
  readonly #log: ReplicaLog;
  readonly #lagUs: Micros;
  /** The last change of the ISR or of the proposal. */
  #changed: ClusterEvent;
  #isr: readonly NodeId[];
  #isProposing = false;
  /** When each follower was certainly caught up. */
  readonly #caughtUp = new Map<NodeId, Moment>();
  /** Members that have lacked the records below `end` since `at`. */
  readonly #lagging = new Map<NodeId, { readonly end: Offset; readonly at: Moment }>();
  /** Since when followers outside the ISR could have been added. */
  readonly #joinable = new Map<NodeId, Micros>();

  constructor(seen: SeenOf<'leader-started'>, context: CheckContext) {
    const { node, partition, topicId, isr } = seen.observation;
    this.#context = context;
    this.#logs = context.logs.partition(partition, topicId);
    this.#log = this.#logs.replica(node);
    this.#lagUs = msToMicros(context.timeouts.replicaLagMs(node));
    this.#changed = seen;
    this.#isr = isr;
    for (const member of isr) this.#caughtUp.set(member, context.momentOf(node, seen.atUs));
  }

  get end(): Offset {
    return this.#log.end;
  }

  isrChanged(seen: SeenOf<'isr-changed'>): void {
    const { committedIsr, proposedIsr } = seen.observation;
    this.#changed = seen;
    this.#isr = committedIsr;
    this.#isProposing = proposedIsr !== undefined;
    this.#lagging.clear();
    this.#joinable.clear();
    if (proposedIsr === undefined) return noCase;
    if (proposedIsr.length > committedIsr.length) atRisk(caughtUpRejoins);
    const now = this.#context.momentOf(this.#log.node, seen.atUs);
    for (const follower of committedIsr.filter((node) => !proposedIsr.includes(node))) {
      atRisk(isrShrinksInTime);
      const lagUs = now.clockUs - (this.#caughtUp.get(follower)?.clockUs ?? -Infinity);
      if (lagUs < this.#lagUs - graceUs)
        this.#context.report(isrShrinksInTime, this.#finding(follower, true, lagUs, now));
    }
  }

  /** The leader accepted a fetch at its log end. `mayJoin`: the follower's broker was eligible. */
  caughtUp(follower: NodeId, at: Moment, mayJoin: boolean): void {
    if (at.clockUs > (this.#caughtUp.get(follower)?.clockUs ?? -1))
      this.#caughtUp.set(follower, at);
    const isSettled = !this.#isProposing && at.atUs > this.#changed.atUs;
    if (!mayJoin || !isSettled || this.#isr.includes(follower)) {
      this.#joinable.delete(follower);
      return noCase;
    }
    const sinceUs = this.#joinable.get(follower) ?? at.atUs;
    this.#joinable.set(follower, sinceUs);
    if (at.atUs - sinceUs <= rejoinWithinUs) return holds;
    const { partition, node } = this.#log;
    this.#context.report(caughtUpRejoins, {
      about: { partition, node, follower, ms: microsToMs(at.atUs - sinceUs) },
      atUs: at.atUs,
      partition,
      evidence: [eventEvidence(this.#changed)],
    });
  }

  /** A leader looks for lagging followers twice per lag time, and has one proposal at a time. */
  checkLag(atUs: Micros): void {
    if (this.#isProposing || this.#logs.isDeleted) return noCase;
    const { node, end } = this.#log;
    const now = this.#context.momentOf(node, atUs);
    const limitUs = 1.5 * this.#lagUs + graceUs;
    for (const follower of this.#isr) {
      const replica = this.#logs.replicas.get(follower);
      const reached = replica === undefined ? Infinity : Math.max(replica.highestEnd, replica.end);
      const lagging = this.#lagging.get(follower);
      if (lagging === undefined || reached >= lagging.end) {
        if (reached < end) this.#lagging.set(follower, { end, at: now });
        else this.#lagging.delete(follower);
        continue; // holds
      }
      atRisk(isrShrinksInTime);
      if (atUs - lagging.at.atUs <= limitUs) continue; // holds
      this.#log.noteDamage(this.#context.logs.storage);
      this.#context.report(isrShrinksInTime, {
        ...this.#finding(follower, false, atUs - lagging.at.atUs, now),
        excusedBy: whyLate(lagging.at, now, limitUs) ?? ifDamaged(this.#log),
      });
    }
  }

  #finding(follower: NodeId, removed: boolean, lagUs: Micros, { atUs }: Moment) {
    const { partition, node } = this.#log;
    const times = { ms: microsToMs(lagUs), lagMs: microsToMs(this.#lagUs) };
    const evidence = [eventEvidence(this.#changed)] as const;
    return { about: { partition, node, follower, removed, ...times }, atUs, partition, evidence };
  }
}
