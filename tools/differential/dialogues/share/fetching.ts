/** Share sessions, and which records a fetch acquires. */

import { zeroUuid } from '../../../../src/base/ids.ts';
import { shareFetchApi } from '../../../../src/kafka/protocol/apis/78-share-fetch.ts';
import { shareAcknowledgeApi } from '../../../../src/kafka/protocol/apis/79-share-acknowledge.ts';
import { acknowledgeType } from '../../../../src/kafka/protocol/share-fields.ts';
import { type Group, type Step, versionsOf } from '../../dialogue.ts';
import { foreignId } from '../vocabulary.ts';
import { later, produce, ShareDialogue, type ShareGroup } from './kit.ts';
import { type Ack, type Fields, outcome, Session } from './session.ts';

const acks: Ack[] = [[0, 2, acknowledgeType.accept]];

const addresses: readonly Fields[] = [
  ...[null, '', 'stranger'].flatMap((text) => [{ groupId: text }, { memberId: text }]),
  { memberId: 'm'.repeat(37) },
  ...[-2, -1, 0, 2].map((shareSessionEpoch) => ({ shareSessionEpoch })),
  ...[foreignId, zeroUuid].map((topicId) => ({ topicId })),
  ...[[], [-1], [0, 9], [0, 0], [1]].map((partitions) => ({ partitions })),
  { topics: [] },
];

const flows: Record<string, (a: Session, s: ShareGroup) => Step[]> = {
  'opened twice': (a) => [a.fetch({ shareSessionEpoch: 0 }), a.acknowledge(...acks)],
  'closed twice': (a) => [a.close(), a.close(), a.fetch()],
  'an epoch twice': (a) => [a.fetch(), a.fetch({ shareSessionEpoch: 1, acks })],
  'a closed connection': (a) => [
    a.fetch({}, { thenCloses: true }),
    a.fetch({}, { on: 'new', ...later }),
  ],
  'another connection': (a) => [
    a.fetch({ acks }, { on: 'new', thenCloses: true }),
    a.fetch({}, later),
  ],
  'a forgotten partition': (a) => [
    a.fetch({ topics: [], forgets: [0] }),
    a.acknowledge(...acks),
    a.close(),
  ],
  'forgotten with acknowledgements': (a) => [a.fetch({ acks, forgets: [0] })],
  'an added partition': (a) => [a.fetch({ partitions: [1] }), a.fetch({ topics: [] })],
  'its member leaves the group': (_, s) => [s.joins('a'), s.leaves('a')],
};

export function shareSessions(): Group {
  const g = new ShareDialogue('sessions');
  const replicated = g.topic('share-replicated', { replicas: [1, 2] }).name;
  for (const v of versionsOf(shareFetchApi)) {
    const opened = (name: string, steps: (a: Session, s: ShareGroup) => Step[]): void =>
      g.reads(name, (s) => {
        const a = new Session(s, v);
        return [s.startsAt(0, [0, 1]), a.fetch({ maxRecords: 3 }), ...steps(a, s), ...outcome(s)];
      });
    for (const fields of addresses) {
      const what = `v${v}: ${JSON.stringify(fields)}`;
      g.reads(`ShareFetch ${what} without a session`, (s) => [
        s.startsAt(0),
        new Session(s, v, s.id).fetch(fields),
      ]);
      for (const api of [shareFetchApi, shareAcknowledgeApi])
        opened(`${api.name} ${what}`, (a) => [
          a.send(api, { acks, ...fields }),
          a.fetch({ topics: [] }),
        ]);
    }
    for (const [what, steps] of Object.entries(flows))
      opened(`Share session v${v}: ${what}`, steps);
    for (const node of [2, 3]) {
      const steps = (s: ShareGroup): Step[] => {
        const a = new Session(s, v);
        const all = [a.fetch(), a.fetch({ acks }), a.acknowledge(...acks), a.close()];
        return [s.startsAt(0), ...all.map((one) => ({ ...one, node }))];
      };
      g.reads(
        `Share session v${v}: at ${node === 2 ? 'a follower' : 'no replica'}`,
        steps,
        replicated,
      );
    }
  }
  return g;
}

const limits: readonly Fields[] = [
  ...[-1, 0, 1, 3, 4].map((maxRecords) => ({ maxRecords })),
  ...[-1, 0, 1, 4].map((batchSize) => ({ batchSize })),
  ...[-1, 0, 1, 250].map((maxBytes) => ({ maxBytes })),
  ...[0, 100_000].map((minBytes) => ({ minBytes })),
];

export function shareAcquisition(): Group {
  const g = new ShareDialogue('acquisition');
  for (const [v, shareAcquireMode] of [
    [1, 0],
    [2, 0],
    [2, 1],
  ] as const) {
    const name = `ShareFetch v${v}: mode ${shareAcquireMode}`;
    for (const limit of limits) {
      g.reads(`${name}, ${JSON.stringify(limit)}`, (s) => {
        const a = new Session(s, v);
        const fetch = (): Step => a.fetch({ shareAcquireMode, ...limit });
        return [
          s.startsAt(0),
          fetch(),
          fetch(),
          a.fetch(),
          a.acknowledge([1, 7, acknowledgeType.release]),
          fetch(),
          ...outcome(s),
        ];
      });
    }
    for (const offset of [1, 5, 9, 99])
      g.reads(`${name}, from offset ${offset}`, (s) => [
        s.startsAt(offset),
        new Session(s, v).fetch({ shareAcquireMode, maxRecords: 3 }),
        ...outcome(s),
      ]);
    g.writes(`${name}, the limit of locks`, (s) => {
      const a = new Session(s, v);
      const fetch = (): Step => a.fetch({ shareAcquireMode, maxRecords: 500 });
      return [
        ...s.sets('partition.max.record.locks', 100),
        ...[60, 60, 60, 60].map((count) => produce(s.topic, count)),
        s.startsAt(0),
        fetch(),
        fetch(),
        a.acknowledge([1, 59, acknowledgeType.accept]),
        fetch(),
        a.acknowledge([0, 0, acknowledgeType.release]),
        fetch(),
        a.acknowledge([0, 0, acknowledgeType.accept]),
        fetch(),
      ];
    });
    g.writes(`${name}, a waiting fetch gets new and released records`, (s) => {
      const [a, b] = [new Session(s, v), new Session(s, v, 'b')];
      const waits = (one: Session): Step =>
        one.fetch({ shareAcquireMode, maxWaitMs: 4_000 }, { held: true });
      return [
        s.startsAt(0),
        waits(a),
        produce(s.topic),
        waits(b),
        a.acknowledge([0, 2, acknowledgeType.release]),
      ];
    });
  }
  g.reads('ShareFetch v2: an unknown mode', (s) => [
    s.startsAt(0),
    new Session(s).fetch({ shareAcquireMode: 2, maxRecords: 1 }),
    ...outcome(s),
  ]);
  return g;
}
