/** The offsets and settings of share groups, transactions, and deleted records. */

import { deleteTopicsApi } from '../../../../src/kafka/protocol/apis/20-delete-topics.ts';
import { deleteRecordsApi } from '../../../../src/kafka/protocol/apis/21-delete-records.ts';
import { describeShareGroupOffsetsApi } from '../../../../src/kafka/protocol/apis/90-describe-share-group-offsets.ts';
import { acknowledgeType } from '../../../../src/kafka/protocol/share-fields.ts';
import { type Group, type Step, step, versionsOf } from '../../dialogue.ts';
import { Asked } from '../26-transactions.ts';
import { later, produce, ShareDialogue, type ShareGroup } from './kit.ts';
import { outcome, Session } from './session.ts';

const { accept } = acknowledgeType;
const absent = { topicName: 'absent', partitions: [{ partitionIndex: 0, startOffset: 1 }] };

const changes: Record<string, (s: ShareGroup) => Step[]> = {
  altered: (s) => [s.startsAt(1)],
  'altered to −1': (s) => [s.startsAt(-1)],
  'altered to −2': (s) => [s.startsAt(-2)],
  'altered with unknown partitions': (s) => [s.startsAt(1, [0, 9])],
  'altered with partition −1': (s) => [s.startsAt(1, [-1])],
  'altered without partitions': (s) => [s.startsAt(1, []), s.startsAt(1, [], { topics: [] })],
  'altered for an unknown topic': (s) => [s.startsAt(1, [], { topics: [absent] })],
  'changed without a group id': (s) => [
    s.startsAt(1, [0], { groupId: '' }),
    s.deletesOffsets([s.topic], ''),
  ],
  'changed with a member': (s) => [s.joins('b'), s.startsAt(1), s.deletesOffsets(), s.deleted()],
  'deleted twice': (s) => [s.deletesOffsets(), s.deletesOffsets()],
  'deleted with an unknown topic': (s) => [s.deletesOffsets(['absent', s.topic])],
  'deleted without topics': (s) => [s.deletesOffsets([])],
  'deleted before a join': (s) => [s.deletesOffsets(), ...s.stable()],
  'deleted with the group': (s) => [s.deleted()],
  'deleted with the group, and altered': (s) => [s.deleted(), s.startsAt(1)],
};

export function shareOffsets(): Group {
  const g = new ShareDialogue('offsets');
  const consumed = (s: ShareGroup): Step[] => {
    const a = new Session(s);
    return [
      s.startsAt(0, [0, 1]),
      a.fetch(),
      a.acknowledge([0, 2, accept], [5, 6, accept]),
      // Kafka's leader caches the state until the group's last connection closes.
      { ...a.close(), thenCloses: true },
      { ...s.offsets(), ...later },
    ];
  };
  for (const [what, steps] of Object.entries(changes))
    g.reads(`Share offsets: ${what}`, (s) => [
      ...consumed(s),
      ...steps(s),
      s.described(),
      ...outcome(s),
    ]);
  const lists = [
    null,
    [],
    [{ topicName: 'absent', partitions: [0] }],
    ...[[], [0, 1], [0, 9], [-1]].map((partitions) => [{ topicName: g.nine, partitions }]),
  ];
  for (const version of versionsOf(describeShareGroupOffsetsApi)) {
    for (const topics of lists) {
      g.reads(`DescribeShareGroupOffsets v${version}: ${JSON.stringify(topics)}`, (s) => {
        const described = { ...s.offsets(topics), version, patienceMs: 4_000 };
        return [described, ...consumed(s), described];
      });
    }
    for (const groups of [[], [{ groupId: '', topics: null }]])
      g.ask(
        describeShareGroupOffsetsApi,
        version,
        `groups ${JSON.stringify(groups)}`,
        { groups },
        { coordinatorOf: '' },
      );
  }
  const meanwhile: Record<string, (s: ShareGroup) => Step> = {
    'offsets are altered': (s) => s.startsAt(1),
    'the group is deleted': (s) => s.deleted(),
    'the topic is deleted': (s) =>
      step(deleteTopicsApi, 5, { topicNames: [s.topic], timeoutMs: 5_000 }),
    'records are deleted': (s) => {
      const topics = [{ name: s.topic, partitions: [{ partitionIndex: 0, offset: 4 }] }];
      return step(deleteRecordsApi, 2, { topics, timeoutMs: 5_000 });
    },
  };
  for (const [what, change] of Object.entries(meanwhile)) {
    g.writes(`Share session: ${what}`, (s) => {
      const a = new Session(s);
      return [
        produce(s.topic),
        produce(s.topic),
        s.startsAt(0),
        a.fetch({ maxRecords: 3 }),
        change(s),
        { ...a.acknowledge([0, 2, accept]), ...later },
        a.fetch(),
        a.fetch(),
        s.offsets(),
      ];
    });
  }
  return g;
}

const settings: Record<string, readonly (string | number)[]> = {
  'session.timeout.ms': [44_999, 45_000, 60_000, 60_001],
  'heartbeat.interval.ms': [4_999, 5_000, 15_000, 15_001],
  'record.lock.duration.ms': [14_999, 15_000, 60_000, 60_001],
  'delivery.count.limit': [1, 2, 10, 11],
  'partition.max.record.locks': [99, 100, 4_000, 4_001],
  'renew.acknowledge.enable': ['TRUE'],
  'isolation.level': ['READ_COMMITTED'],
  'auto.offset.reset': ['none', 'EARLIEST', 'by_duration', 'by_duration:-PT1H', 'by_duration:P1M'],
};

export function shareSettings(): Group {
  const g = new ShareDialogue('settings');
  for (const [key, values] of Object.entries(settings))
    for (const value of [...values, '', 'x'])
      g.reads(`share.${key}=${value}`, (s) => s.sets(key, value));
  // The records are an hour old.
  for (const reset of ['earliest', 'latest', 'by_duration:P1DT1.5S', 'by_duration:PT1M'])
    g.reads(`share.auto.offset.reset=${reset}`, (s) => [
      ...s.sets('auto.offset.reset', reset),
      ...s.stable(),
      new Session(s).fetch(),
      ...outcome(s),
    ]);
  for (const level of ['read_committed', 'read_uncommitted']) {
    for (const commits of [true, false]) {
      for (const isEarly of [true, false]) {
        const when = `${isEarly ? 'before and after' : 'after'} ${commits ? 'a commit' : 'an abort'}`;
        g.writes(`share.isolation.level=${level}: a fetch ${when}`, (s) => {
          const [a, transaction] = [new Session(s), new Asked(s.id)];
          return [
            ...s.sets('isolation.level', level),
            s.startsAt(0),
            transaction.init(),
            produce(s.topic),
            transaction.produce(0, 0, 12, s.topic),
            produce(s.topic),
            ...(isEarly ? [a.fetch()] : []),
            transaction.end(commits),
            a.fetch({}, later),
            a.acknowledge([0, 2, accept], [4, 6, accept]),
            ...outcome(s),
          ];
        });
      }
    }
  }
  return g;
}
