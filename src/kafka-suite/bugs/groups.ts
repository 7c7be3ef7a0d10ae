/** Historical bugs of coordinators of groups: what is kept, who may commit, who has what. */
import { type ClassicRules, kafkaClassicRules } from '../../kafka/group/classic/rules.ts';
import { except, merged } from '../../kafka/group/consumer/partitions.ts';
import { kafkaConsumerRules } from '../../kafka/group/consumer/rules.ts';
import { kafkaGroupRules } from '../../kafka/group/rules.ts';
import { errorCode } from '../../kafka/protocol/errors.ts';
import type { HistoricalBug } from './historical-bug.ts';

const keeps = 'a committed offset is kept until it expires or is deleted';
const oneOwner = 'a partition has one owner in a group';

export const kafka5600: HistoricalBug = {
  id: 'KAFKA-5600',
  until: '0.11.0.1',
  sentence: 'A coordinator stops loading at its high watermark, which may lag behind.',
  promise: keeps,
  rules: { group: { loadEnd: ({ highWatermark }) => highWatermark } },
};

export const kip211: HistoricalBug = {
  id: 'KIP-211',
  until: '2.1',
  sentence: 'Offsets expire by commit time, although their group is still consuming.',
  promise: keeps,
  rules: {
    group: {
      offsetExpires: (age) => kafkaGroupRules.offsetExpires({ ...age, group: 'simple' }),
    },
  },
};

export const kafka8069: HistoricalBug = {
  id: 'KAFKA-8069',
  until: '2.2',
  sentence: 'An offset without an explicit expiry time is treated as expired.',
  promise: keeps,
  rules: {
    group: {
      offsetExpires: (age) =>
        kafkaGroupRules.offsetExpires({
          ...age,
          expireTimestamp: Math.max(0, age.expireTimestamp),
        }),
    },
  },
};

export const kafka13636: HistoricalBug = {
  id: 'KAFKA-13636',
  until: '2.8.2',
  sentence: 'Offsets expire while their group rebalances.',
  promise: keeps,
  rules: {
    group: {
      offsetExpires: (age) => {
        const group = age.group === 'rebalancing' ? 'simple' : age.group;
        return kafkaGroupRules.offsetExpires({ ...age, group });
      },
    },
  },
};

export const kafka4362: HistoricalBug = {
  id: 'KAFKA-4362',
  until: '0.10.1',
  sentence: 'A broker keeps coordinating groups after it loses leadership of their partition.',
  promise: oneOwner,
  rules: { group: { coordinates: () => true } },
};

export const redpanda4900: HistoricalBug = {
  id: 'Redpanda-4900',
  until: 'Redpanda',
  sentence:
    "A group's deletion is not written to the log, so the next coordinator restores the group.",
  promise: 'a deleted group is gone',
  rules: { group: { deletionIsPersisted: () => false } },
};

export const kafka10284: HistoricalBug = {
  id: 'KAFKA-10284',
  until: '2.6.1',
  sentence: 'The new member id of a restarted static member is not persisted.',
  promise: 'a restarted static member keeps its membership',
  rules: { classic: { replacementIsPersisted: () => false } },
};

export const kafka9801: HistoricalBug = {
  id: 'KAFKA-9801',
  until: '2.5',
  sentence:
    'A static member restarts while the leader assigns to its old member id, and gets no ' +
    'partitions.',
  promise: 'every partition has an owner',
  rules: {
    classic: {
      replacementRebalances: (state, protocolChanges) => state === 'Stable' && protocolChanges,
    },
  },
};

const anyCommit: ClassicRules['checkCommit'] = (question, rules) =>
  question.state === 'Dead' ? kafkaClassicRules.checkCommit(question, rules) : errorCode.none;

export const staleCommit: HistoricalBug = {
  id: 'stale-generation-commit',
  until: 'synthetic',
  sentence: 'A member of an earlier generation rewinds the offsets that its successors committed.',
  promise: 'only the owner of a partition commits its offset',
  rules: { classic: { checkCommit: anyCommit } },
};

export const kafka7196: HistoricalBug = {
  id: 'KAFKA-7196',
  until: '2.1',
  sentence: 'The session of a member that has left expires and triggers a needless rebalance.',
  promise: 'a group with stable membership does not rebalance',
  rules: { classic: { sessionEndsWithMembership: () => false } },
  unseen: {
    why: 'a needless rebalance violates no property: every member continues where it was',
    test: 'test/kafka/group/classic/rules.test.ts',
  },
};

export const kafka16147: HistoricalBug = {
  id: 'KAFKA-16147',
  until: '4.0',
  sentence:
    'A partition that a member was told to revoke and then gets back counts as free, and ' +
    'another member gets it too.',
  promise: oneOwner,
  rules: {
    consumer: {
      released: (before, after) =>
        merged(except(before.assigned, merged(after.assigned, after.revoking)), before.revoking),
    },
  },
};

export const kafka19233: HistoricalBug = {
  id: 'KAFKA-19233',
  until: '4.2',
  sentence: 'A fenced member cannot rejoin with epoch 0.',
  promise: 'every subscribed member gets an assignment',
  rules: {
    consumer: {
      checkEpoch: (question) =>
        question.claimed === 0 && question.current.epoch > 0
          ? errorCode.fencedMemberEpoch
          : kafkaConsumerRules.checkEpoch(question),
    },
  },
};

export const kafka20442: HistoricalBug = {
  id: 'KAFKA-20442',
  until: '4.3',
  sentence: 'An empty group keeps a group epoch that its assignment epoch never reaches.',
  promise: 'a stable group has assigned all partitions',
  rules: { consumer: { emptyAssignmentEpoch: (_, assignmentEpoch) => assignmentEpoch } },
  unseen: {
    why: 'the next join bumps the epoch and reassigns; only a description of the empty group shows it',
    test: 'test/kafka/group/consumer/rules.test.ts',
  },
};

export const kafka20066: HistoricalBug = {
  id: 'KAFKA-20066',
  until: '4.3',
  sentence: 'A member whose epoch is being bumped cannot commit until it learns the new epoch.',
  promise: 'the owner of a partition can commit its offset',
  rules: {
    consumer: {
      checkCommit: ({ claimed, current }) =>
        claimed === current ? errorCode.none : errorCode.staleMemberEpoch,
    },
  },
  unseen: {
    why: 'the rejected commit is retried after the next heartbeat and then accepted',
    test: 'test/kafka/group/consumer/rules.test.ts',
  },
};
