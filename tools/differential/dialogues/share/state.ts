/** The share coordinator's APIs, which brokers call. */

import { findCoordinatorApi } from '../../../../src/kafka/protocol/apis/10-find-coordinator.ts';
import { initializeShareGroupStateApi } from '../../../../src/kafka/protocol/apis/83-initialize-share-group-state.ts';
import { readShareGroupStateApi } from '../../../../src/kafka/protocol/apis/84-read-share-group-state.ts';
import { writeShareGroupStateApi } from '../../../../src/kafka/protocol/apis/85-write-share-group-state.ts';
import { deleteShareGroupStateApi } from '../../../../src/kafka/protocol/apis/86-delete-share-group-state.ts';
import { readShareGroupStateSummaryApi } from '../../../../src/kafka/protocol/apis/87-read-share-group-state-summary.ts';
import { deliveryState } from '../../../../src/kafka/protocol/share-fields.ts';
import { type Group, type Scene, type Step, versionsOf } from '../../dialogue.ts';
import { foreignId } from '../vocabulary.ts';
import { ShareDialogue, type ShareGroup } from './kit.ts';

const initialize = initializeShareGroupStateApi;
const read = readShareGroupStateApi;
const write = writeShareGroupStateApi;
const summary = readShareGroupStateSummaryApi;
const { available, acknowledged, archived } = deliveryState;

const range = (
  firstOffset: number,
  lastOffset: number,
  deliveryState: number,
  deliveryCount: number,
): object => ({ stateBatches: [{ firstOffset, lastOffset, deliveryState, deliveryCount }] });

/** The state has state epoch 5, leader epoch 3, start offset 2, and a batch of offsets 4–8. */
const stored = (s: ShareGroup): Step[] => [
  s.state(initialize, { startOffset: 2 }),
  s.state(read, { leaderEpoch: 3 }),
  s.state(write, {
    leaderEpoch: 3,
    startOffset: 2,
    deliveryCompleteCount: 0,
    ...range(4, 8, available, 2),
  }),
];
const shown = (s: ShareGroup): Step[] => [s.state(summary), s.state(read, { leaderEpoch: 9 })];

const variants: Record<string, readonly object[]> = {
  stateEpoch: [-2, -1, 4, 5, 6].map((stateEpoch) => ({ stateEpoch })),
  leaderEpoch: [-2, -1, 2, 4].map((leaderEpoch) => ({ leaderEpoch })),
  startOffset: [-2, 0, 2, 6, 20].map((startOffset) => ({ startOffset })),
  stateBatches: [
    range(5, 6, acknowledged, 2),
    range(5, 6, acknowledged, 1),
    range(0, 5, archived, 3),
    range(9, 9, available, 2),
    range(11, 12, available, 2),
    range(4, 8, available, 1),
    { startOffset: 2, deliveryCompleteCount: 4 },
  ],
};

const apis = [
  [initialize, 'stateEpoch', 'startOffset'],
  [read, 'leaderEpoch'],
  [write, 'stateEpoch', 'leaderEpoch', 'startOffset', 'stateBatches'],
  [deleteShareGroupStateApi],
  [summary, 'leaderEpoch'],
] as const;

export function shareState(): Group {
  const g = new ShareDialogue('state');
  for (const [api, ...names] of apis) {
    for (const version of versionsOf(api)) {
      const name = `${api.name} v${version}`;
      const asks = (what: string, one: (s: ShareGroup) => Step): void =>
        g.reads(`${name}: ${what}`, (s) => [...stored(s), { ...one(s), version }, ...shown(s)]);
      const epochs = { leaderEpoch: 3, stateEpoch: api === initialize ? 6 : 5 };
      for (const fields of names.flatMap((field) => variants[field]!))
        asks(JSON.stringify(fields), (s) => s.state(api, { ...epochs, ...fields }));
      asks('ordinary', (s) => s.state(api, epochs));
      asks('at another node', (s) => ({ ...s.state(api), elsewhere: true }));
      asks('no group id', (s) => s.state(api, {}, { groupId: '' }));
      asks('no topics', (s) => s.state(api, {}, { topics: [] }));
      asks('no partitions', (s) =>
        s.state(api, {}, ({ id }: Scene) => ({
          topics: [{ topicId: id(s.topic), partitions: [] }],
        })),
      );
      asks('an unknown topic', (s) => ({
        ...s.state(api, { topicId: foreignId }),
        stateOf: () => `${s.id}:${foreignId}:0`,
      }));
      for (const partition of [-1, 9])
        asks(`partition ${partition}`, (s) => ({
          ...s.state(api, { partition }),
          stateOf: ({ id }) => `${s.id}:${id(s.topic)}:${partition}`,
        }));
      g.reads(`${name}: no state`, (s) => [{ ...s.state(api), version }, ...shown(s)]);
    }
  }
  for (const key of [`a:b:${foreignId}:0`, `:${foreignId}:0`, `g:${foreignId}:x`, 'g:x:0'])
    g.ask(findCoordinatorApi, 6, `type 2, ${key}`, { keyType: 2, coordinatorKeys: [key] });
  return g;
}
