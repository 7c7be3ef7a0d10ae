/**
 * Verifies that JoinGroup, SyncGroup and heartbeat messages agree with the group's log. It does not
 * verify how long a response takes.
 */
import { atRisk } from '../../../base/mark.ts';
import { holds, noCase } from '../../../harness/check/exit.ts';
import { decodeSubscription } from '../../../kafka/client/group/consumer-protocol.ts';
import type { joinGroupApi } from '../../../kafka/protocol/apis/11-join-group.ts';
import { errorCode } from '../../../kafka/protocol/errors.ts';
import type { Invariant, Report } from '../contract.ts';
import { eventEvidence } from '../evidence.ts';
import { demandEvidence, type StatedApi, type Statement, statementEvidence } from '../requests.ts';
import {
  assignedAsJoined,
  ownedPartitionsMatchGeneration,
  respondsAfterReplication,
  staleRequestsFenced,
} from './properties.ts';

export const groupStatements = (report: Report): Invariant[] => [
  memberships(report),
  generations(report),
  claims(report),
];

type Membership = { readonly group: string; readonly memberId: string; readonly epoch: number };

/**
 * `responds-after-replication`: who is told its assignment stands in a replicated record, of that
 * generation or epoch at least. `stale-requests-fenced`: epoch 0 is how a fenced member comes back
 * (KIP-848).
 */
function memberships(report: Report): Invariant {
  /** By member and group, the highest generation or epoch that was ever replicated. */
  const kept = new Map<string, number>();
  const keptOf = ({ group, memberId }: Membership) => kept.get(`${memberId} ${group}`) ?? -1;
  const keep = (one: Membership): void =>
    void kept.set(`${one.memberId} ${one.group}`, Math.max(one.epoch, keptOf(one)));
  const check = (
    api: StatedApi,
    said: Pick<Statement, 'atUs' | 'node'>,
    told: Membership,
  ): void => {
    atRisk(respondsAfterReplication);
    if (keptOf(told) >= told.epoch) return holds;
    const what = `${told.memberId} in epoch ${told.epoch} of group ${told.group}`;
    report(respondsAfterReplication, {
      about: { node: said.node, api, what },
      atUs: said.atUs,
      partition: null,
      evidence: [statementEvidence(api, said, told)],
    });
  };
  return {
    on: {
      'member-assigned': ({ observation }) => keep(observation),
      'group-generation'({ observation: { generation: epoch, group, members } }) {
        for (const memberId of members) keep({ group, memberId, epoch });
      },
    },
    onResponse: {
      SyncGroup(said) {
        const { groupId: group, memberId, generationId: epoch } = said.request;
        if (said.answer.errorCode === errorCode.none)
          check('SyncGroup', said, { group, memberId, epoch });
      },
      ConsumerGroupHeartbeat(said) {
        const { answer, atUs, node, request } = said;
        const { groupId: group } = request;
        const memberId = answer.memberId ?? request.memberId;
        const told = { group, memberId, epoch: answer.memberEpoch };
        if (answer.errorCode === errorCode.none) check('ConsumerGroupHeartbeat', said, told);
        if (request.memberEpoch !== 0) return noCase;
        if (keptOf(told) > 0) atRisk(staleRequestsFenced);
        if (answer.errorCode !== errorCode.fencedMemberEpoch) return holds;
        const says = { group, memberId, error: 'FENCED_MEMBER_EPOCH' };
        const evidence = [statementEvidence('ConsumerGroupHeartbeat', said, says)] as const;
        report(staleRequestsFenced, {
          about: { node, group, memberId },
          atUs,
          partition: null,
          evidence,
        });
      },
    },
  };
}

/** `assigned-as-joined`: the first record of a generation has whom its leader was told of. */
function generations(report: Report): Invariant {
  /** Both by node and group: the last answer to a leader, and the last generation replicated. */
  const joins = new Map<string, Statement<typeof joinGroupApi>>();
  const stored = new Map<string, number>();
  /** Generations and members. A group that is made anew counts anew, while its records may lag. */
  const told = new Set<string>();
  return {
    onResponse: {
      JoinGroup(said) {
        const { generationId, members } = said.answer;
        if (members.length > 0) joins.set(`${said.node} ${said.request.groupId}`, said);
        for (const { memberId } of members) told.add(`${generationId} ${memberId}`);
      },
    },
    on: {
      // The number of a generation that was not stored may be given out again.
      'groups-loaded': () => joins.clear(),
      'group-epoch': ({ observation: { group, node } }) => void joins.delete(`${node} ${group}`),
      'group-generation'(seen) {
        const { found, generation, group, members, node } = seen.observation;
        const key = `${node} ${group}`;
        const isFirst = !found && stored.get(key) !== generation;
        stored.set(key, generation);
        const join = joins.get(key);
        if (!isFirst || join?.answer.generationId !== generation) return noCase;
        atRisk(assignedAsJoined);
        const memberId = members.find((member) => !told.has(`${generation} ${member}`));
        if (memberId === undefined) return holds;
        const says = { group, generation, members: join.answer.members.map((one) => one.memberId) };
        report(assignedAsJoined, {
          about: { group, generation, memberId },
          atUs: seen.atUs,
          partition: null,
          evidence: [statementEvidence('JoinGroup', join, says), eventEvidence(seen)],
        });
      },
    },
  };
}

/**
 * `owned-partitions-match-generation`: of two claims a leader believes that of the later generation
 * (KIP-792).
 */
function claims(report: Report): Invariant {
  const given = new Set<string>();
  return {
    onResponse: {
      SyncGroup({ answer, request: { generationId, groupId, memberId } }) {
        if (answer.errorCode === errorCode.none)
          given.add(`${generationId} ${memberId} ${groupId}`);
      },
    },
    onRequest: {
      JoinGroup(demand) {
        const {
          groupId: group,
          memberId,
          protocols: [first],
        } = demand.request;
        if (demand.request.protocolType !== 'consumer' || memberId === '' || first === undefined)
          return noCase;
        const { generation, ownedPartitions } = decodeSubscription(first.metadata);
        if (generation < 0 || ownedPartitions.length === 0) return noCase;
        atRisk(ownedPartitionsMatchGeneration);
        if (given.has(`${generation} ${memberId} ${group}`)) return holds;
        const about = { group, memberId, generation };
        const evidence = [demandEvidence('JoinGroup', demand, about)] as const;
        report(ownedPartitionsMatchGeneration, {
          about,
          atUs: demand.atUs,
          partition: null,
          evidence,
        });
      },
    },
  };
}
