import { describe, expect, it } from 'vitest';
import { partitionOfKey } from '../../../src/kafka/coordinator/partition-of-key.ts';
import type { Observation } from '../../../src/kafka/observation.ts';
import type { Checker } from '../../../src/kafka-suite/checks/contract.ts';
import { property } from '../../../src/kafka-suite/checks/property.ts';
import { leaderCompleteness } from '../../../src/kafka-suite/checks/replication/properties.ts';
import type { Applicability } from '../../../src/kafka-suite/config/guarantees.ts';
import { History } from '../../../src/kafka-suite/history/history.ts';
import { Check } from './checks-kit.ts';
import {
  appended,
  committed,
  flushed,
  guarantees,
  leaderMark,
  leads,
  propertiesOf,
  Scene,
} from './scenes.ts';
import { Stage, sets, uses } from './stage.ts';

const unclean = 'unclean.leader.election.enable';
const orders = { topic: 'orders', copies: 1, spares: 0, flushed: false, keepsAll: true };
/** The plan allows unclean elections at some time. */
const planned = guarantees({ topics: new Map([['orders', { ...orders, cleanElections: false }]]) });

const elected = (offset: number, leader: number, election: string, partition = 'orders-0') =>
  ({
    ...committed(offset, { leader, leaderEpoch: leader, partitionEpoch: offset, isr: [leader] }),
    ...{ election, partition },
  }) as Observation;

describe('an unclean election', () => {
  /** Node 2 becomes leader without the record that node 1 has committed. */
  const loses = (...between: Observation[]): string[] =>
    new Stage(planned).shows(
      ...[elected(1, 1, 'none'), leads(1, 1, 0), appended(1, 0, 1), leaderMark(1, 1, 1, [1])],
      ...[...between, leads(2, 2, 0)],
    ).found;
  const enabled = sets(2, unclean, 'true');

  it('gives up the committed records if the topic or the cluster allowed it', () => {
    expect(loses(enabled, elected(9, 2, 'unclean'))).toEqual([`${unclean}=true`]);
    expect(loses(sets(2, unclean, 'true', null), elected(9, 2, 'unclean'))).toEqual([
      `${unclean}=true`,
    ]);
  });

  it('is a violation if the setting never took effect, or was undone', () => {
    expect(loses(elected(9, 2, 'unclean'))).toContain('leader-completeness');
    expect(loses(enabled, sets(3, unclean, null), elected(9, 2, 'unclean'))).toContain(
      'leader-completeness',
    );
  });

  it('gives up nothing unless it happens, and nothing in other partitions', () => {
    expect(loses(enabled, elected(9, 2, 'clean'))).toContain('leader-completeness');
    expect(loses(enabled, elected(9, 2, 'unclean', 'orders-1'))).toContain('leader-completeness');
  });

  it('differs from a fall-back to the last known leader, which needs no setting', () => {
    expect(loses(elected(9, 2, 'last-known-leader'))).toEqual([
      'the failure of every in-sync replica',
    ]);
  });

  it('counts a partition as guaranteed only while it is disabled', () => {
    const stage = new Stage(planned).shows(elected(1, 1, 'none'));
    const isGuaranteed = (...changes: Observation[]): boolean =>
      stage
        .shows(...changes)
        .checks.promises.isGuaranteed(leaderCompleteness, { partition: 'orders-0' });
    expect([
      isGuaranteed(),
      isGuaranteed(enabled),
      isGuaranteed(sets(3, unclean, 'false')),
    ]).toEqual([true, false, true]);
  });

  it("in __consumer_offsets concerns only that partition's groups", () => {
    const own = partitionOfKey('billing', 2);
    const isGuaranteed = (index: number): boolean => {
      const topic = '__consumer_offsets';
      const { checks } = new Stage().shows(
        ...[0, 1].map((at) => elected(at, 1, 'none', `${topic}-${at}`)),
        ...[sets(2, unclean, 'true', topic), elected(3, 2, 'unclean', `${topic}-${index}`)],
        sets(4, unclean, 'false', topic),
      );
      const property = { name: 'of-groups', appliesWhen: 'groups-stay' };
      return checks.promises.isGuaranteed(property, { group: 'billing' });
    };
    expect([own, 1 - own].map(isGuaranteed)).toEqual([false, true]);
  });
});

describe('a lost write under acks=1', () => {
  /** The write is sent at 1 ms. */
  const lost = (changeMs: number | null): string[] => {
    const stage = new Stage(guarantees({ acks: 1 })).shows(elected(1, 1, 'none'));
    if (changeMs !== null) stage.wait(changeMs).shows(elected(2, 2, 'clean'));
    const scene = new Scene();
    scene.acked(0);
    return stage.wait(10).ends(scene.history).found;
  };

  it('is allowed only if the leader changed after it was sent', () => {
    expect([5, 0, null].map(lost)).toEqual([['acks=1'], ['acked-not-lost'], ['acked-not-lost']]);
  });
});

describe("a guarantee that an administrator's change gives", () => {
  const led = () => new Stage(planned).shows(elected(1, 1, 'none'), leads(1, 1, 0), uses(1, {}));
  const commitsAlone = [appended(1, 0, 1), leaderMark(1, 1, 1, [1])];

  it('min.insync.replicas applies once the leader has it', () => {
    const raised = () => led().shows(sets(2, 'min.insync.replicas', '2'));
    expect(raised().shows(...commitsAlone).found).toEqual([]);
    expect(raised().shows(uses(1, { minInsyncReplicas: 2 }), ...commitsAlone).found).toEqual([
      'acked-by-min-isr',
    ]);
  });

  it('flush.messages=1 applies to the records appended after it', () => {
    const flushing = uses(1, { flushMessages: 1 });
    const [append, commit] = commitsAlone as [Observation, Observation];
    expect(led().shows(append, flushing, commit).found).toEqual([]);
    expect(led().shows(flushing, append, flushed(1, 1), commit).found).toEqual([]);
    expect(led().shows(flushing, append, commit).found).toEqual(['synced-when-acknowledged']);
  });
});

it('a custom property of the whole cluster keeps the conditions of its guarantee', () => {
  const found = (appliesWhen: Applicability, ...observations: Observation[]): string[] => {
    const own = property({ name: 'own', sentence: 'it broke', appliesWhen, say: () => 'it broke' });
    const check: Checker = (_, report) =>
      report(own, { about: {}, atUs: 1, partition: null, evidence: [{ is: 'text', text: '' }] });
    const checks = new Check([1], guarantees({ acks: 1 }), {
      own: { properties: [own], checkers: [check], invariants: [] },
    });
    for (const one of observations) checks.observe(one, 0);
    return [...propertiesOf(checks.conclude(new History(), () => true, 1)), ...checks.rules];
  };
  const first = elected(1, 1, 'none');
  expect(found('synced-first')).toEqual(['flush.messages>1']);
  expect(found('acknowledged-stays', first)).toEqual(['own']);
  expect(found('acknowledged-stays', first, elected(2, 2, 'clean'))).toEqual(['acks=1']);
});
