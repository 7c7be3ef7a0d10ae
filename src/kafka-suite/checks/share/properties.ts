/** Properties of share groups (KIP-932, KIP-1222, KIP-1240). */
import { diagnostic, fromLoss, guarantee } from '../property.ts';

export type OfShareGroup = {
  group: string;
  partition: string | null;
  offset: number | null;
  problem: string;
};

const common = {
  appliesWhen: 'groups-stay',
  follows: fromLoss,
  say: ({ group, partition, offset, problem }: OfShareGroup): string => {
    const place = offset === null ? partition : `offset ${offset} of ${partition}`;
    return `share group ${group}${place === null ? '' : `, ${place}`}: ${problem}`;
  },
} as const;

export const completionFinal = guarantee({
  name: 'share-completion-final',
  ...common,
  headline: 'An accepted record is delivered again',
  sentence: 'a share group got a record again after its acceptance or rejection was confirmed',
  risk: 'a broker confirms the acceptance or rejection of a record',
});

export const nothingSkipped = guarantee({
  name: 'share-nothing-skipped',
  ...common,
  headline: 'A share group skips a record',
  sentence:
    'a record was archived, or the start offset passed it, without an acknowledgement or the ' +
    'delivery limit',
  risk: 'a start offset or a completed record is stored',
});

export const lockExclusive = guarantee({
  name: 'share-lock-exclusive',
  ...common,
  headline: 'Two members hold one record',
  sentence: 'a record was delivered while a member held its lock',
  risk: 'a record is delivered again',
});

export const deliveryCount = guarantee({
  name: 'share-delivery-count',
  ...common,
  headline: 'A delivery count is wrong',
  sentence: 'a delivery count did not increase by one, or exceeded the limit',
  risk: 'a record is delivered to a share group',
});

export const deliversLog = guarantee({
  name: 'share-delivers-log',
  ...common,
  headline: 'A share fetch returns wrong records',
  sentence:
    'acquired records were out of order, missing from the response, not in the committed ' +
    'log, or before the offset reset',
  risk: 'a share fetch acquires records',
});

export const readsCommitted = guarantee({
  name: 'share-reads-committed',
  ...common,
  headline: 'A share group gets uncommitted records',
  sentence: 'a read_committed share group got a record of an open or aborted transaction',
  risk: 'a read_committed share group gets a record of a transaction',
});

export const keepsConsuming = guarantee({
  name: 'share-keeps-consuming',
  ...common,
  dependsOn: 'time',
  headline: 'A share group stops consuming',
  sentence:
    'in a healthy cluster, a share group did not complete a record, or a member or partition ' +
    'stayed unassigned',
  risk: 'a share group has members when the cluster is healthy',
});

export const withinLimits = diagnostic({
  name: 'share-within-limits',
  ...common,
  headline: 'A share fetch exceeds a limit',
  sentence:
    'a share fetch exceeded its record limit or the record locks of a partition, or reported ' +
    'a wrong lock duration',
  risk: 'a share fetch acquires records',
});

export const holderAcknowledges = diagnostic({
  name: 'share-holder-acknowledges',
  ...common,
  headline: 'An acknowledgement gets a wrong response',
  sentence:
    "a broker refused the acknowledgement of a lock's holder, or confirmed that of another member",
  risk: 'a member acknowledges records',
});

export const lockEnds = diagnostic({
  name: 'share-lock-ends',
  ...common,
  dependsOn: 'time',
  headline: 'A lock does not end',
  sentence: 'a record stayed locked after its lock had expired or its share session had ended',
  risk: 'a member does not acknowledge a record',
});

export const leaderStores = diagnostic({
  name: 'share-leader-stores',
  ...common,
  headline: 'A leader does not keep the share state current',
  sentence:
    'a leader delivered without reading the state, confirmed without writing it, or did not ' +
    'move the start offset',
  risk: 'a broker confirms an acknowledgement',
});

export const stateDurable = diagnostic({
  name: 'share-state-durable',
  ...common,
  headline: 'A share coordinator loses state',
  sentence:
    'a share coordinator returned other state than was written, or confirmed a write before ' +
    'it was committed',
  risk: 'the state of a share-partition is read',
});

export const stateFenced = diagnostic({
  name: 'share-state-fenced',
  ...common,
  headline: 'A share coordinator accepts an old epoch',
  sentence: 'a share coordinator accepted a request with an old leader epoch or state epoch',
  risk: 'a request with an old epoch reaches a share coordinator',
});

export const sessionInOrder = diagnostic({
  name: 'share-session-in-order',
  ...common,
  headline: 'A share session is not kept',
  sentence:
    'a broker accepted a wrong session epoch, refused the right one, or delivered a ' +
    'partition outside the session',
  risk: 'a share session continues',
});

export const membership = diagnostic({
  name: 'share-membership',
  ...common,
  headline: 'A share group has wrong members',
  sentence:
    'a coordinator fenced a valid member, kept an invalid or silent one, or gave a wrong ' +
    'epoch or assignment',
  risk: 'a member of a share group sends a heartbeat',
});

export const administered = diagnostic({
  name: 'share-administered',
  ...common,
  headline: 'A share group is administered wrongly',
  sentence: 'the lag of a share group was wrong, or a reset or deletion had a wrong result',
  risk: 'a share group is reset and deleted at the end of a trial',
});
