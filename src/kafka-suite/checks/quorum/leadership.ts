/**
 * Verifies that an election needs a majority of pre-votes, and that a leader without a majority
 * resigns. It does not verify how long an election takes.
 */

import { type LeaderEpoch, type Micros, type NodeId, zeroUuid } from '../../../base/ids.ts';
import { atRisk } from '../../../base/mark.ts';
import { msToMicros } from '../../../base/time.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import type { beginQuorumEpochApi } from '../../../kafka/protocol/apis/53-begin-quorum-epoch.ts';
import { metadataTopicId } from '../../../kafka/raft/wire.ts';
import type { Moment, MomentOf } from '../../model/node-time.ts';
import type { SeenOf } from '../../model/seen.ts';
import type { Invariant, Report } from '../contract.ts';
import { type Evidence, eventEvidence } from '../evidence.ts';
import { graceUs } from '../liveness/deadline.ts';
import { processHeldUp } from '../liveness/excuses.ts';
import {
  type Demand,
  demandEvidence,
  type StatedApi,
  type Statement,
  statementEvidence,
} from '../requests.ts';
import { healthyControllerStays, leadsWithMajority, preVoteBeforeElection } from './properties.ts';

export interface QuorumTiming {
  /** The voters by that node's log. */
  readonly votersOf: (node: NodeId) => readonly NodeId[];
  /** `controller.quorum.fetch.timeout.ms`. */
  readonly fetchTimeoutMs: number;
  readonly momentOf: MomentOf;
}

/** That a leader answers the fetches of a node. */
interface Heard {
  /** From when on it does, since the node began or took another role. */
  sinceUs: Micros;
  lastUs: Micros;
}

/** Who told a node that it would elect it, and when the last of them did. */
interface Support {
  readonly voters: Set<NodeId>;
  lastUs: Micros;
}

/** The time of a leader of the quorum in one epoch. */
interface Tenure {
  readonly node: NodeId;
  readonly epoch: LeaderEpoch;
  readonly heard: Map<NodeId, Heard>;
  /** When it was elected, or last changed the voters. */
  sinceUs: Micros;
  /** When it first answered as controller though its time was over; null while it is not. */
  overdueUs: Micros | null;
  /** Its last sign of life as controller. */
  sign: Moment;
}

/**
 * When a controller comes and goes. `pre-vote-before-election`: nobody raises the quorum's epoch
 * whom a majority has not told that it would elect it, and `healthy-controller-stays`: nor while
 * the leader is in touch with so many that no majority can have said so (KIP-996).
 * `leads-with-majority`: who has not heard a majority of voters for longer than its time-outs does
 * not answer or ask as the controller any more (KAFKA-15489).
 */
export function quorumStatements(timing: QuorumTiming, report: Report): Invariant {
  const supports = new Map<NodeId, Support>();
  const roles = new Map<NodeId, string>();
  const tenures = new Map<NodeId, Tenure>();
  const actsAsLeader = (api: StatedApi, statement: Pick<Statement, 'atUs' | 'node'>): void =>
    checkTenure(tenures.get(statement.node), statement.atUs, timing, report, ({ epoch }) =>
      statementEvidence(api, statement, { epoch }),
    );
  return {
    on: {
      'quorum-state': (seen) => {
        const { node, role, epoch } = seen.observation;
        if (role === 'candidate') {
          const support = supports.get(node);
          checkCandidate(seen, support?.voters, timing, report);
          // It stands as soon as its own vote is stored, which a slow disk puts off.
          const decidedUs = support?.lastUs ?? seen.atUs;
          for (const tenure of tenures.values())
            checkHealthy(seen, decidedUs, tenure, timing, report);
        }
        // It may vote for another while it asks, and goes on asking.
        const asksOn = role === 'prospective' && roles.get(node) === role;
        if (role !== 'candidate' && !asksOn) supports.delete(node);
        roles.set(node, role);
        for (const { heard } of tenures.values()) {
          const known = heard.get(node);
          if (known !== undefined) known.sinceUs = seen.atUs;
        }
        if (role !== 'leader') tenures.delete(node);
        else if (tenures.get(node)?.epoch !== epoch) {
          const sign = timing.momentOf(node, seen.atUs);
          const began = { sinceUs: seen.atUs, sign, overdueUs: null };
          tenures.set(node, { node, epoch, heard: new Map(), ...began });
        }
      },
      'voters-appended': ({ atUs, observation }) => restart(tenures.get(observation.node), atUs),
      'batch-appended': (seen) => checkAppend(tenures, seen, timing, report),
    },
    onRequest: { BeginQuorumEpoch: (demand) => checkClaim(tenures, demand, timing, report) },
    onResponse: {
      Vote: ({ node, request, answer, atUs }) => {
        const asked = request.topics[0]?.partitions[0];
        const isGranted = answer.topics[0]?.partitions[0]?.voteGranted === true;
        if (asked?.preVote !== true || !isGranted) return noCase;
        const known = supports.get(asked.replicaId) ?? { voters: new Set(), lastUs: atUs };
        known.voters.add(node);
        known.lastUs = atUs;
        supports.set(asked.replicaId, known);
      },
      Fetch: (statement) => {
        const { node, request, answer, atUs } = statement;
        const { topicId, partitions } = answer.responses[0] ?? {};
        if (topicId !== metadataTopicId || partitions?.[0]?.errorCode !== 0) return noCase;
        hear(tenures.get(node), request.replicaState.replicaId, atUs);
        // Observers stay with whoever answers them as the leader.
        actsAsLeader('Fetch', statement);
      },
      FetchSnapshot: ({ node, request, answer, atUs }) => {
        if (answer.topics[0]?.partitions[0]?.errorCode === 0)
          hear(tenures.get(node), request.replicaId, atUs);
      },
      BrokerHeartbeat: (statement) => {
        if (statement.answer.errorCode === 0) actsAsLeader('BrokerHeartbeat', statement);
      },
    },
  };
}

/** A leader gives a new voter set a whole timeout. */
function restart(tenure: Tenure | undefined, atUs: Micros): void {
  if (tenure !== undefined) tenure.sinceUs = atUs;
}

function hear(tenure: Tenure | undefined, replica: NodeId, atUs: Micros): void {
  const before = tenure?.heard.get(replica);
  if (before !== undefined) before.lastUs = atUs;
  else tenure?.heard.set(replica, { sinceUs: atUs, lastUs: atUs });
}

/** The other voters by the node's log, and how many of them it needs for a majority. */
function othersOf(node: NodeId, timing: QuorumTiming): { others: NodeId[]; needed: number } {
  const voters = timing.votersOf(node);
  const others = voters.filter((voter) => voter !== node);
  return { others, needed: Math.floor(voters.length / 2) + (voters.includes(node) ? 0 : 1) };
}

function checkCandidate(
  seen: SeenOf<'quorum-state'>,
  supporters: ReadonlySet<NodeId> | undefined,
  timing: QuorumTiming,
  report: Report,
): void {
  const { node, epoch } = seen.observation;
  const { others, needed } = othersOf(node, timing);
  const would = [...(supporters ?? [])].filter((voter) => others.includes(voter));
  if (needed > 0) atRisk(preVoteBeforeElection);
  if (would.length >= needed) return holds;
  report(preVoteBeforeElection, {
    about: { node, epoch, would, needed: needed + 1 },
    atUs: seen.atUs,
    partition: null,
    evidence: [eventEvidence(seen)],
  });
}

/**
 * A voter that has heard from its leader refuses for a whole time-out. It has refused whoever
 * stands now, if it was in touch before that one can have asked.
 */
function checkHealthy(
  seen: SeenOf<'quorum-state'>,
  decidedUs: Micros,
  { node: leader, heard }: Tenure,
  timing: QuorumTiming,
  report: Report,
): void {
  const { node, epoch } = seen.observation;
  if (node === leader) return noCase;
  const timeoutUs = msToMicros(timing.fetchTimeoutMs);
  const refuses = (voter: NodeId): boolean => {
    const known = heard.get(voter);
    if (known === undefined) return false;
    return known.lastUs >= decidedUs - timeoutUs / 2 && known.sinceUs <= decidedUs - 3 * timeoutUs;
  };
  const { others: all, needed } = othersOf(node, timing);
  const others = all.filter((voter) => voter !== leader);
  const refusing = others.filter(refuses);
  if (refusing.length > 0) atRisk(healthyControllerStays);
  if (others.length - refusing.length >= needed) return holds;
  report(healthyControllerStays, {
    about: { node, epoch, leader, refusing },
    atUs: seen.atUs,
    partition: null,
    evidence: [eventEvidence(seen)],
  });
}

/**
 * What a leader has heard is known when it answers, half a second later at the latest. A process
 * that was held up may go on before it looks at its clock: it is overdue when it still does later.
 */
function checkTenure(
  tenure: Tenure | undefined,
  atUs: Micros,
  timing: QuorumTiming,
  report: Report,
  evidence: (tenure: Tenure) => Evidence,
): void {
  if (tenure === undefined) return noCase;
  const { node } = tenure;
  const { others, needed } = othersOf(node, timing);
  if (needed === 0) return noCase;
  const heardUs = others
    .map((voter) => Math.max(tenure.heard.get(voter)?.lastUs ?? 0, tenure.sinceUs))
    .sort((a, b) => b - a)[needed - 1]!;
  const timeoutUs = msToMicros(1.5 * timing.fetchTimeoutMs);
  const before = tenure.sign;
  tenure.sign = timing.momentOf(node, atUs);
  if (atUs - heardUs <= timeoutUs + delayUs) {
    tenure.overdueUs = null;
    return holds;
  }
  atRisk(leadsWithMajority);
  const overdueUs = tenure.overdueUs ?? atUs;
  // A process that was held up again has yet to look at its clock.
  const wasHeld = atUs - before.atUs > timeoutUs && tenure.sign.heldUs - before.heldUs > graceUs;
  tenure.overdueUs = wasHeld ? atUs : overdueUs;
  // A fetch that had waited in its process counts from when that goes on, and nobody may be left to
  // have the answer.
  if (atUs - overdueUs < timeoutUs + delayUs) return holds;
  const { epoch } = tenure;
  report(leadsWithMajority, {
    about: { node, epoch, seconds: Math.floor((atUs - heardUs) / 1_000_000) },
    atUs,
    partition: null,
    evidence: [evidence(tenure)],
    excusedBy: wasHeld ? processHeldUp : null,
  });
}

/**
 * A sign of life of who answers nobody: whatever it committed would have to come first. What its
 * broker appends is none: that writes on while the node stores a later election, not yet told.
 */
function checkAppend(
  tenures: ReadonlyMap<NodeId, Tenure>,
  seen: SeenOf<'batch-appended'>,
  timing: QuorumTiming,
  report: Report,
): void {
  const { node, topicId } = seen.observation;
  if (topicId === zeroUuid)
    checkTenure(tenures.get(node), seen.atUs, timing, report, () => eventEvidence(seen));
}

/** Who is cut off from everybody answers nobody, and goes on telling the voters that it leads. */
function checkClaim(
  tenures: ReadonlyMap<NodeId, Tenure>,
  demand: Demand<typeof beginQuorumEpochApi>,
  timing: QuorumTiming,
  report: Report,
): void {
  const tenure = tenures.get(demand.request.topics[0]?.partitions[0]?.leaderId ?? -1);
  checkTenure(tenure, demand.atUs, timing, report, ({ epoch }) =>
    demandEvidence('BeginQuorumEpoch', demand, { epoch }),
  );
}

/** What a message and a timer may take. */
const delayUs: Micros = 600_000;
