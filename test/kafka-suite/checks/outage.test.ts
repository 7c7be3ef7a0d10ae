import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Finding } from '../../../src/kafka-suite/checks/contract.ts';
import { whyDisrupted } from '../../../src/kafka-suite/checks/liveness/disrupted-topics.ts';
import { reportOverdue } from '../../../src/kafka-suite/checks/liveness/limp.ts';
import { whyLoud } from '../../../src/kafka-suite/checks/liveness/stays-quiet.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { ClusterView } from '../../../src/kafka-suite/model/cluster-view.ts';
import type { Experiment } from '../../../src/trial/run/experiment.ts';
import { committed, guarantees, topicId } from './scenes.ts';
import { Stage, sets } from './stage.ts';

const state = (offset: number, election = 'none') =>
  ({
    ...committed(offset, { leader: 1, leaderEpoch: offset, partitionEpoch: offset, isr: [1] }),
    election,
  }) as Observation;

/** The topic exists from time 0, and the changes happen at 1 s. */
function clusterAfter(...changes: Observation[]) {
  const { checks } = new Stage()
    .shows(state(1))
    .wait(1_000)
    .shows(...changes);
  const view = new ClusterView();
  for (const one of [state(1), ...changes]) view.observe(one);
  return { view, model: checks.model, guarantees: guarantees() };
}

describe('a send to a healthy cluster may fail', () => {
  const why = (...changes: Observation[]) =>
    [0, 1e6].map((atUs) => whyDisrupted(clusterAfter(...changes), 'orders', atUs)?.name);

  it('after the deletion of its topic', () => {
    const deletion = { kind: 'topic-committed', node: 1, offset: 2, topic: 'orders' } as const;
    expect(why({ ...deletion, topicId, deleted: true })).toEqual([undefined, 'topic-gone']);
  });

  it('after an unclean election, and not because one is possible', () => {
    const enabled = sets(2, 'unclean.leader.election.enable', 'true');
    expect(why(enabled, state(3, 'unclean'))).toEqual([undefined, 'producer-state-lost']);
    expect(why(enabled)).toEqual([undefined, undefined]);
  });
});

it('a deleted topic excuses only the requests of clients that ask for it', () => {
  const why = (machine: string, api: string, isGone = true) =>
    whyLoud({ machine, api }, ['b1'], isGone)?.name;
  expect(why('c1', 'Metadata')).toBe('topic-gone');
  expect([why('c1', 'Metadata', false), why('c1', 'Heartbeat'), why('b1', 'Fetch')]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
});

describe('available-when-degraded', () => {
  /** One of three brokers is down from 10 s on. A send without an end is still pending. */
  function overdue(
    sends: [producer: number, seconds: number, end?: number][],
    ...changes: Observation[]
  ) {
    const history = new History();
    const to = { incarnation: 0, topic: 'orders', key: null, acks: 'all' } as const;
    for (const [producer, at, end] of sends) {
      history.invokeSend({ ...to, producer, invokedUs: at * 1e6 });
      if (end) Object.assign(history.sends.at(-1), { outcome: 'ok', completedUs: end * 1e6 });
    }
    const found: string[] = [];
    const experiment = {
      ...{ ...clusterAfter(...changes), history, world: { now: 30e6 }, times: { healingUs: 2e6 } },
      cluster: { topology: { brokers: ['b1', 'b2', 'b3'] } },
      report: ({ name }: { name: string }, { excusedBy }: Finding<never>) =>
        found.push(excusedBy?.name ?? name),
    };
    reportOverdue(experiment as unknown as Experiment, ['b1'], 10e6, 20e6);
    return found;
  }

  it('excuses only the producer that has a backlog', () => {
    const excuse = 'backlog-before-outage';
    expect(
      overdue([
        [1, 1],
        [1, 11],
        [2, 11],
      ]),
    ).toEqual([excuse, excuse, 'available-when-degraded']);
  });

  it.each([
    [15, 25, 'backlog-before-outage'],
    [15, 16, 'available-when-degraded'],
    [9, 25, 'available-when-degraded'],
  ])('with a backlog until %d s and a last acknowledgement at %d s gives %s', (old, last, name) => {
    expect(
      overdue([
        [1, 1, old],
        [1, 8, last],
        [1, 12],
      ]),
    ).toEqual([name]);
  });

  it('goes by the current min.insync.replicas', () => {
    const raised = sets(2, 'min.insync.replicas', '3');
    expect(overdue([[1, 11]], raised)).toEqual([]);
    expect(overdue([[1, 11]], raised, sets(3, 'min.insync.replicas', '2'))).toEqual([
      'available-when-degraded',
    ]);
  });
});
