/** The intentional differences of share groups. `src/kafka/coordinator/README.md` has the design. */
import type { Explanation } from './explained.ts';

const intentional: readonly Omit<Explanation, 'standing'>[] = [
  {
    what: 'Epochs after AlterShareGroupOffsets',
    why:
      'Ordeal raises the group and state epochs, which fences leaders that hold the old state. ' +
      'Apache changes neither epoch.',
    cases: /^Share offsets: altered/,
    path: /\.(group|state)Epoch$/,
    apache: /^1$/,
    ours: /^2$/,
  },
  {
    what: 'A share session outlives a reset or the deletion of its group',
    why:
      'Ordeal’s leader drops the old state at its next write. Apache’s leader keeps delivering ' +
      'from the old state, and after a reset also confirms acknowledgements.',
    cases: /^Share session: (offsets are altered|the group is deleted)$/,
    path: /^step [678] /,
  },
  {
    what: 'InitializeShareGroupState with the current state epoch',
    why: 'Ordeal treats it as a duplicate. Apache erases the state.',
    cases: /^InitializeShareGroupState v0: {"stateEpoch":5}$/,
    path: /^step [56] /,
  },
  {
    what: 'WriteShareGroupState with a higher state epoch',
    why: 'Ordeal returns FENCED_STATE_EPOCH. Apache accepts the write.',
    cases: /^WriteShareGroupState v\d: {"stateEpoch":6}$/,
    ours: /^124$/,
  },
  {
    what: 'Reading or writing the share state of an unknown partition',
    why:
      'Ordeal returns UNKNOWN_TOPIC_OR_PARTITION, as in the other state APIs. Apache returns ' +
      'INVALID_REQUEST.',
    cases: /^(Read|Write)ShareGroupState v\d: (an unknown topic|partition 9)$/,
    apache: /^42$/,
    ours: /^3$/,
  },
  {
    what: '`retention.bytes` of `__share_group_state`',
    why: 'Ordeal sets it to −1, so that a broker’s default cannot delete state.',
    path: /__share_group_state\]\.configs\[retention\.bytes\]\.configSource$/,
  },
  {
    what: 'The first start offset of a share group',
    why: 'Ordeal stores it before it delivers a record. Apache reports −1 until its first write.',
    cases: /^share\.auto\.offset\.reset=/,
    path: /\.(startOffset|lag)$/,
    apache: /^-1$/,
  },
  {
    what: 'An offset reset `by_duration` when all records are older than the duration',
    why: 'Ordeal starts at the end of the log. Apache returns OFFSET_NOT_AVAILABLE.',
    cases: /=by_duration:PT1M$/,
    apache: /^78$/,
    ours: /^0$/,
  },
  {
    what: 'New partitions of a share group’s topic',
    why:
      'Ordeal raises the group epoch once, when the partitions can be assigned. Apache also ' +
      'raises it earlier, when they appear.',
    cases: /^A share member gets new partitions$/,
    path: /(member|group|assignment)Epoch$/,
  },
  {
    what: 'Ranges of acquired records',
    why:
      'The offsets and delivery counts are the same. Ordeal joins adjacent offsets into one ' +
      'range, where Apache repeats the ranges of their first delivery. Apache also adds an ' +
      'empty range if the request’s `batchSize` is below 1.',
    cases: /^ShareFetch v\d: mode \d, (?!{"batchSize":[1-9])/,
    path: /\.acquiredRecords\[/,
  },
  {
    what: 'An aborted batch between acquired records',
    why: 'Ordeal leaves it out. Apache sends it without acquiring it.',
    cases: /=read_committed: a fetch after an abort$/,
    path: /\.records\[batch [1-3]\]/,
  },
  {
    what: 'A new partition of a share session, without records',
    why: 'Ordeal lists it in the first response. Apache does so once it has read the partition.',
    cases:
      /^Share(Fetch| session) v\d: (an added partition|{"partitions":\[1\]}|mode \d, {"max(Records|Bytes)":0})$/,
    path: /^step [234] ShareFetch\.responses\[[^\]]*\](\.partitions\[1\])?$/,
  },
  {
    what: 'ShareFetch after DeleteRecords',
    why: 'Ordeal delivers the remaining records at once, and Apache in the next fetch.',
    cases: /^Share session: records are deleted$/,
    path: /^step [78] ShareFetch\.responses\[[^\]]*\]$/,
  },
  {
    what: 'ShareFetch of a deleted topic',
    why:
      'Ordeal returns UNKNOWN_TOPIC_ID, as in ShareAcknowledge. Apache returns ' +
      'UNKNOWN_TOPIC_OR_PARTITION.',
    cases: /^Share session: the topic is deleted$/,
    apache: /^3$/,
    ours: /^100$/,
  },
  {
    what: 'Acknowledging a negative offset, or the same records in two entries of a request',
    why:
      'Ordeal rejects the partition’s acknowledgements. Apache ignores the negative offset, and' +
      ' the first of the two entries.',
    cases: /^Share\w+ v\d: (acknowledges a negative offset|{"partitions":\[0,0\]})$/,
    path: /^step 3 .*rrorCode$|\.(stateBatches\[\]|lag)$/,
  },
  {
    what: 'ShareFetch with an unknown mode, negative `maxBytes`, or a new partition twice',
    why:
      'Ordeal returns INVALID_REQUEST for the unknown mode, and no records for negative ' +
      '`maxBytes`. It lists a repeated partition once. Apache fails with UNKNOWN_SERVER_ERROR ' +
      'in all three cases.',
    cases: /^ShareFetch .*(an unknown mode|{"maxBytes":-1}|\[0,0\]} without a session)$/,
    path: /^step [236] /,
  },
  {
    what: 'Share offsets of an unknown partition, or of an empty list of partitions',
    why:
      'Ordeal responds for each partition. Apache fails with UNKNOWN_SERVER_ERROR, or does not ' +
      'respond in time.',
    cases: /^DescribeShareGroupOffsets .*"partitions":\[(|-1|0,9)\]|altered with partition −1$/,
    path: /^step ([17] |6 Alter)/,
  },
  {
    what: 'The lag of a start offset of −2',
    why: 'Ordeal returns −1 (unknown). Apache counts from −2.',
    cases: /^Share offsets: altered to −2$|^Initialize.*"startOffset":-2/,
    path: /\.(lag|deliveryCompleteCount)$/,
    ours: /^-1$/,
  },
  {
    what: 'AlterShareGroupOffsets of a topic that the user is not authorized for',
    why: 'Ordeal does not reveal the topic’s id.',
    cases: /^AlterShareGroupOffsets.* writer/,
    path: /\.topicId$/,
    ours: /^zero$/,
  },
];

export const shareExplanations: readonly Explanation[] = intentional.map((one) => ({
  ...one,
  standing: 'better',
}));
