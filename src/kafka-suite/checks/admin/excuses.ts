/** The excuses of this subject's checks. */
import type { Excuse } from '../../../harness/check/excuse.ts';

export const lookupByDeposedLeader: Excuse = {
  name: 'lookup-by-deposed-leader',
  reason:
    'A deposed leader that has not learned of its successor answers from its own log, as in ' +
    'Kafka.',
  scope:
    'Lookups while such a leader exists, for records acknowledged after its successor ' +
    'started.',
};

export const lookupAfterTopicDeletion: Excuse = {
  name: 'lookup-after-topic-deletion',
  reason:
    'ListOffsets names a topic without its id, so the response may be about a later topic of ' +
    'that name.',
  scope: 'Records of a topic whose deletion was committed before the lookup completed.',
};

export const replicasUndetermined: Excuse = {
  name: 'replicas-undetermined',
  reason: 'The replicas of the partition do not follow from the operations.',
  scope:
    'A partition whose reassignment may have been cancelled, whose first one has no known ' +
    'outcome, or whose topic may have been created again, until a later reassignment settles ' +
    'it.',
};
