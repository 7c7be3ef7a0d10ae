/** What the stream processing scenarios have in common. */
import type { FlowRecord, ScenarioInput } from 'ordeal';

type Field<Name extends keyof ScenarioInput> = NonNullable<ScenarioInput[Name]>;

export const field = (name: string) => (record: FlowRecord) => JSON.parse(record.value)[name];

export const topics = (partitions: number, ...names: string[]): Field<'topics'> =>
  names.map((name) => ({ name, partitions }));

export const cluster: Field<'cluster'> = {
  settings: {
    offsetsTopicNumPartitions: 1,
    transactionStateLogNumPartitions: 1,
    groupInitialRebalanceDelayMs: 300,
    topicDefaults: { minInsyncReplicas: 2 },
  },
};

/**
 * Every plan has a pause beyond the session timeout, and a restart while state is restored, which
 * is too brief for a random fault to hit. The seed adds the other faults.
 */
export const faults: Field<'faults'> = {
  script: [
    { kind: 'pause', target: 'app1', atMs: 8_000, durationMs: 8_000 },
    {
      kind: 'restart',
      target: 'app1',
      atMs: 16_000,
      durationMs: 500,
      when: { event: 'offset-fetch-response', of: 'app1' },
    },
  ],
  random: {
    everyMs: 4_000,
    kinds: ['crash', 'pause', 'restart', 'power-loss'],
    targets: ['app1', 'app2', 'b1', 'b2', 'b3'],
    durationMs: [500, 9_000],
  },
};
