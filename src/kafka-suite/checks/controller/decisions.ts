/**
 * Verifies that the controller fences a broker when its session expires and not before, and
 * responds only after its decisions are committed. It does not verify what it decides, which
 * `broker-requests.ts` does.
 */

import {
  type LeaderEpoch,
  type Micros,
  type NodeId,
  type Offset,
  zeroUuid,
} from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { microsToMs, msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { brokerHeartbeatApi } from '../../../kafka/protocol/apis/63-broker-heartbeat.ts';
import type { Lives } from '../../model/lives.ts';
import type { Moment, MomentOf } from '../../model/node-time.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Finding, Invariant, Report } from '../contract.ts';
import type { CheckContext } from '../definition.ts';
import { type Evidence, eventEvidence } from '../evidence.ts';
import { graceUs, whyLate } from '../liveness/deadline.ts';
import { type Receipt, type Statement, statementEvidence } from '../requests.ts';
import { decidesOnCommitted, fencedBySession } from './properties.ts';

type Heartbeat = Statement<typeof brokerHeartbeatApi>;

/**
 * What the active controller shows by its answers to heartbeats, which come all the time.
 * `fenced-by-session`: it fences who has been silent for a session, and nobody else who has not
 * asked for it (KIP-631). `decides-on-committed`: it answers once all that it had decided before is
 * committed, since its answer may rest on that.
 */
export function controllerStatements(context: CheckContext): Invariant {
  const { logs, lives, timeouts, momentOf, report } = context;
  const tenures = new Map<NodeId, Tenure>();
  /** By node, the offset of the last registration record that it has applied. */
  const applied = new Map<NodeId, Offset>();
  const applies = (seen: Applied): void => tenures.get(seen.observation.node)?.applies(seen);
  return {
    on: {
      'quorum-state': ({ observation: { epoch, node, role } }) => {
        if (role !== 'leader') tenures.delete(node);
        else if (tenures.get(node)?.epoch !== epoch) {
          const sessionUs = msToMicros(timeouts.brokerSessionMs(node));
          tenures.set(
            node,
            new Tenure(epoch, { logs, lives, applied, sessionUs, momentOf, report }),
          );
        }
      },
      'partition-committed': applies,
      'topic-committed': applies,
      'snapshot-loaded': ({ observation: { node, offset } }) => void applied.set(node, offset),
      'broker-committed': (seen) => {
        applied.set(seen.observation.node, seen.observation.offset);
        applies(seen);
      },
    },
    onReceive: {
      BrokerHeartbeat: (receipt) => tenures.get(receipt.node)?.hears(receipt),
      BrokerRegistration: ({ node, request, atUs }) =>
        tenures.get(node)?.touches(request.brokerId, momentOf(node, atUs)),
    },
    onResponse: { BrokerHeartbeat: (statement) => tenures.get(statement.node)?.answers(statement) },
  };
}

type Applied = SeenOf<'partition-committed' | 'topic-committed' | 'broker-committed'>;

interface Given {
  readonly logs: ClusterLogs;
  readonly lives: Lives;
  readonly applied: ReadonlyMap<NodeId, Offset>;
  readonly sessionUs: Micros;
  readonly momentOf: MomentOf;
  readonly report: Report;
}

interface Session {
  /** The latest moment at which the controller can have renewed it. */
  touched: Moment | null;
  /** The newest heartbeat that was answered, as long as the broker has to stay unfenced for it. */
  kept: { readonly heard: Moment; readonly epoch: number; readonly answer: Heartbeat } | null;
  /** The last broker epoch in which it asked to shut down. */
  leavesIn: number;
  /** When it last asked to be fenced, as every broker does while it starts. */
  wantedFenceUs: Micros;
  /** Whether its current silence has been reported as a violation. */
  isReported: boolean;
}

/** One node's time as leader of the quorum. */
class Tenure {
  readonly epoch: LeaderEpoch;
  readonly #given: Given;
  /** When it took each heartbeat up, and where its log ended then. */
  readonly #receipts = new WeakMap<object, { readonly at: Moment; readonly end: Offset }>();
  readonly #sessions = new Map<NodeId, Session>();
  /** Sessions begin anew with each controller: by then they had. */
  #active: Moment | null = null;
  /**
   * An answer that did not wait for these offsets. They may be the quorum's own, and say nothing.
   */
  #early: { readonly from: Offset; readonly to: Offset; readonly by: Evidence } | null = null;

  constructor(epoch: LeaderEpoch, given: Given) {
    this.epoch = epoch;
    this.#given = given;
  }

  hears({ atUs, node, request }: Receipt<typeof brokerHeartbeatApi>): void {
    const at = this.#given.momentOf(node, atUs);
    this.#receipts.set(request, { at, end: this.#metadataOf(node).end });
    this.touches(request.brokerId, at);
    const session = this.#sessionOf(request.brokerId);
    if (request.wantFence) session.wantedFenceUs = atUs;
    if (request.wantShutDown) session.leavesIn = Math.max(session.leavesIn, request.brokerEpoch);
  }

  touches(broker: NodeId, at: Moment): void {
    const session = this.#sessionOf(broker);
    session.touched = at;
    session.isReported = false;
  }

  answers(heartbeat: Heartbeat): void {
    const { answer, node, request } = heartbeat;
    const receipt = this.#receipts.get(request);
    if (receipt === undefined || answer.errorCode !== 0) return noCase;
    this.#active ??= receipt.at;
    const kept = { heard: receipt.at, epoch: request.brokerEpoch, answer: heartbeat };
    this.#sessionOf(request.brokerId).kept = answer.isFenced === false ? kept : null;
    const { highWatermark: from } = this.#metadataOf(node);
    if (heartbeat.atUs > receipt.at.atUs) atRisk(decidesOnCommitted);
    if (from < receipt.end) this.#early = { from, to: receipt.end, by: evidenceOf(heartbeat) };
    for (const broker of this.#given.lives.unfenced)
      this.#checkSilent(broker, receipt.at, this.#active, heartbeat);
  }

  /** The controller applies a record that is committed. */
  applies(seen: Applied): void {
    const { node, offset } = seen.observation;
    const early = this.#early;
    if (early !== null && offset >= early.from && offset < early.to) {
      this.#early = null;
      const evidence = [early.by, eventEvidence(seen)] as const;
      const found = { atUs: seen.atUs, partition: null, evidence };
      this.#given.report(decidesOnCommitted, { about: { node, offset }, ...found });
    }
    if (seen.observation.kind === 'broker-committed')
      this.#checkFenced(seen as SeenOf<'broker-committed'>);
  }

  #checkFenced(seen: SeenOf<'broker-committed'>): void {
    const { broker, brokerEpoch, fenced, node } = seen.observation;
    const session = this.#sessionOf(broker);
    const { kept, leavesIn } = session;
    const now = this.#given.momentOf(node, seen.atUs);
    if (!fenced) {
      this.touches(broker, now);
      return noCase;
    }
    session.kept = null;
    if (kept?.epoch !== brokerEpoch || leavesIn >= brokerEpoch) return noCase;
    if (session.wantedFenceUs >= kept.heard.atUs) return noCase;
    atRisk(fencedBySession);
    const silentUs = now.clockUs - kept.heard.clockUs;
    if (silentUs >= this.#given.sessionUs) return holds;
    const evidence = [evidenceOf(kept.answer), eventEvidence(seen)] as const;
    this.#wrong({ node, broker, fenced }, silentUs, { atUs: seen.atUs, evidence });
  }

  /** All that the controller had decided by `taken` is committed. */
  #checkSilent(broker: NodeId, taken: Moment, active: Moment, heartbeat: Heartbeat): void {
    const session = this.#sessionOf(broker);
    const { touched, isReported } = session;
    const since = touched !== null && touched.atUs > active.atUs ? touched : active;
    const silentUs = taken.atUs - since.atUs;
    const limitUs = this.#given.sessionUs + graceUs;
    if (silentUs <= limitUs || isReported) return holds;
    const { atUs, node } = heartbeat;
    const registered = this.#given.lives.registered(broker)!;
    // A deposed controller has no session for a broker that its successor has unfenced.
    if (registered.observation.offset > (this.#given.applied.get(node) ?? -1)) return noCase;
    const excusedBy = whyLate(since, taken, limitUs);
    session.isReported = excusedBy === null;
    const evidence = [eventEvidence(registered), evidenceOf(heartbeat)] as const;
    this.#wrong({ node, broker, fenced: false }, silentUs, { atUs, evidence, excusedBy });
  }

  #wrong(
    who: { node: NodeId; broker: NodeId; fenced: boolean },
    silentUs: Micros,
    found: Pick<Finding<never>, 'atUs' | 'evidence' | 'excusedBy'>,
  ): void {
    const { report, sessionUs } = this.#given;
    const times = { silentMs: microsToMs(silentUs), sessionMs: microsToMs(sessionUs) };
    report(fencedBySession, { about: { ...who, ...times }, partition: null, ...found });
  }

  #sessionOf(broker: NodeId): Session {
    let session = this.#sessions.get(broker);
    if (session === undefined) {
      session = { touched: null, kept: null, leavesIn: -1, wantedFenceUs: -1, isReported: false };
      this.#sessions.set(broker, session);
    }
    return session;
  }

  #metadataOf(node: NodeId) {
    return this.#given.logs.partition(metadataPartition, zeroUuid).replica(node);
  }
}

const evidenceOf = (heartbeat: Heartbeat): Evidence =>
  statementEvidence('BrokerHeartbeat', heartbeat, { broker: heartbeat.request.brokerId });
