/**
 * Verifies that the controller fences a broker when its session expires and not before, and
 * responds only after its decisions are committed. It does not verify session times more exactly
 * than a drifting clock allows.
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
import type { brokerHeartbeatApi } from '../../../kafka/protocol/apis/63-broker-heartbeat.ts';
import type { Lives } from '../../model/lives.ts';
import { type ClusterLogs, metadataPartition } from '../../model/partition-logs.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Evidence, seenEvidence } from '../evidence.ts';
import { type Receipt, type Statement, statementEvidence } from '../requests.ts';
import { decidesOnCommitted, fencedBySession } from './properties.ts';

type Heartbeat = Statement<typeof brokerHeartbeatApi>;

/**
 * What the active controller shows by its answers to heartbeats, which come all the time.
 * `fenced-by-session`: it fences who has been silent for a session, and nobody else who has not
 * asked for it (KIP-631). `decides-on-committed`: it answers once all that it had decided before is
 * committed, since its answer may rest on that.
 */
export function controllerStatements(
  logs: ClusterLogs,
  lives: Lives,
  sessionMsOf: (node: NodeId) => number,
  report: Report,
): Invariant {
  const tenures = new Map<NodeId, Tenure>();
  const applies = (seen: Applied): void => tenures.get(seen.observation.node)?.applies(seen);
  return {
    on: {
      'quorum-state': ({ observation: { epoch, node, role } }) => {
        if (role !== 'leader') tenures.delete(node);
        else if (tenures.get(node)?.epoch !== epoch) {
          const sessionUs = msToMicros(sessionMsOf(node));
          tenures.set(node, new Tenure(epoch, { logs, lives, sessionUs, report }));
        }
      },
      'partition-committed': applies,
      'topic-committed': applies,
      'broker-committed': applies,
    },
    receipts: {
      BrokerHeartbeat: (receipt) => tenures.get(receipt.node)?.hears(receipt),
      UnregisterBroker: ({ request }) => lives.mayBeUnregistered(request.brokerId),
    },
    statements: { BrokerHeartbeat: (statement) => tenures.get(statement.node)?.answers(statement) },
  };
}

type Applied = SeenOf<'partition-committed' | 'topic-committed' | 'broker-committed'>;

interface Given {
  readonly logs: ClusterLogs;
  readonly lives: Lives;
  readonly sessionUs: Micros;
  readonly report: Report;
}

interface Session {
  heardUs: Micros;
  /** The newest heartbeat that was answered, as long as the broker has to stay unfenced for it. */
  kept: { readonly heardUs: Micros; readonly epoch: number; readonly answer: Heartbeat } | null;
  /** It has asked to be fenced, or to go. */
  leavesIn: number;
  /** How often the controller has gone on though the session was over, and when last. */
  overdue: { times: number; atUs: Micros };
}

/** A clock may run half as fast as it should, or half as fast again. */
const mostDrift = 2;
/** A process that was held up may answer before it looks at its clock, and be held up again. */
const mostOverdue = 3;
const momentUs: Micros = 100_000;

/** One node's time as leader of the quorum. */
class Tenure {
  readonly epoch: LeaderEpoch;
  readonly #given: Given;
  /** When it took each heartbeat up, and where its log ended then. */
  readonly #receipts = new WeakMap<object, { readonly atUs: Micros; readonly end: Offset }>();
  readonly #sessions = new Map<NodeId, Session>();
  /** Sessions begin anew with each controller: by then they had. */
  #activeUs: Micros | null = null;
  /** An answer that did not wait for these offsets. They may be the quorum's own, and say nothing. */
  #early: { readonly from: Offset; readonly to: Offset; readonly by: Evidence } | null = null;

  constructor(epoch: LeaderEpoch, given: Given) {
    this.epoch = epoch;
    this.#given = given;
  }

  hears({ atUs, node, request }: Receipt<typeof brokerHeartbeatApi>): void {
    this.#receipts.set(request, { atUs, end: this.#metadataOf(node).end });
    const session = this.#sessionOf(request.brokerId);
    session.heardUs = atUs;
    if (request.wantFence || request.wantShutDown)
      session.leavesIn = Math.max(session.leavesIn, request.brokerEpoch);
  }

  answers(heartbeat: Heartbeat): void {
    const { answer, node, request } = heartbeat;
    const receipt = this.#receipts.get(request);
    if (receipt === undefined || answer.errorCode !== 0) return;
    this.#activeUs ??= receipt.atUs;
    const kept = { heardUs: receipt.atUs, epoch: request.brokerEpoch, answer: heartbeat };
    this.#sessionOf(request.brokerId).kept = answer.isFenced === false ? kept : null;
    const { highWatermark: from } = this.#metadataOf(node);
    if (heartbeat.atUs > receipt.atUs) atRisk(decidesOnCommitted);
    if (from < receipt.end) this.#early = { from, to: receipt.end, by: evidenceOf(heartbeat) };
    for (const broker of this.#given.lives.unfenced)
      this.#checkSilent(broker, receipt.atUs, this.#activeUs, heartbeat);
  }

  /** The controller applies a record that is committed. */
  applies(seen: Applied): void {
    const { node, offset } = seen.observation;
    const early = this.#early;
    if (early !== null && offset >= early.from && offset < early.to) {
      this.#early = null;
      const evidence = [early.by, seenEvidence(seen)] as const;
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
    if (!fenced) return;
    session.kept = null;
    if (kept?.epoch !== brokerEpoch || leavesIn >= brokerEpoch) return;
    atRisk(fencedBySession);
    const silentUs = seen.atUs - kept.heardUs;
    if (silentUs * mostDrift < this.#given.sessionUs)
      this.#wrong({ node, broker, fenced }, silentUs, seen.atUs, [
        evidenceOf(kept.answer),
        seenEvidence(seen),
      ]);
  }

  /** All that the controller had decided by `takenUs` is committed. */
  #checkSilent(broker: NodeId, takenUs: Micros, activeUs: Micros, heartbeat: Heartbeat): void {
    const session = this.#sessionOf(broker);
    const registered = this.#given.lives.registered(broker)!;
    const silentUs = takenUs - Math.max(activeUs, session.heardUs, registered.atUs);
    const { overdue } = session;
    if (silentUs <= mostDrift * this.#given.sessionUs) overdue.times = 0;
    else if (takenUs >= overdue.atUs + momentUs) {
      overdue.times += 1;
      overdue.atUs = takenUs;
      if (overdue.times !== mostOverdue) return;
      const { atUs, node } = heartbeat;
      this.#wrong({ node, broker, fenced: false }, silentUs, atUs, [
        seenEvidence(registered),
        evidenceOf(heartbeat),
      ]);
    }
  }

  #wrong(
    who: { node: NodeId; broker: NodeId; fenced: boolean },
    silentUs: Micros,
    atUs: Micros,
    evidence: readonly [Evidence, Evidence],
  ): void {
    const { report, sessionUs } = this.#given;
    const times = { silentMs: microsToMs(silentUs), sessionMs: microsToMs(sessionUs) };
    report(fencedBySession, { about: { ...who, ...times }, atUs, partition: null, evidence });
  }

  #sessionOf(broker: NodeId): Session {
    let session = this.#sessions.get(broker);
    if (session === undefined) {
      session = { heardUs: 0, kept: null, leavesIn: -1, overdue: { times: 0, atUs: 0 } };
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
