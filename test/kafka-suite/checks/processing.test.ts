import { describe, expect, it } from 'vitest';
import {
  type GroupGuarantees,
  type Guarantees,
  isPromised,
} from '../../../src/kafka-suite/config/guarantees.ts';
import type { Stay } from '../../../src/kafka-suite/history/groups.ts';
import { evidenceLine, violationInWords } from '../../../src/report/text/words.ts';
import { Check } from './checks-kit.ts';
import { appended, guarantees, partition, propertiesOf, Scene } from './scenes.ts';

const promised: GroupGuarantees = {
  commits: 'after',
  reset: 'earliest',
  offsetsMove: false,
  offsetsExpire: false,
};

/** Five records that were sent and read, and one group whose members deal with some of them. */
class GroupScene extends Scene {
  constructor() {
    super();
    for (let offset = 0; offset < 5; offset++) this.acked(offset);
    this.read([0, 1, 2, 3, 4].map((value) => [value, value]));
  }

  stay(by = 'm1'): Stay {
    const { groups } = this.history;
    const stay = groups.begin({
      group: 'billing',
      by,
      protocol: 'classic',
      assignors: ['range'],
      instanceId: null,
      commitsItself: false,
      sessionTimeoutUs: 1_000_000,
      maxPollIntervalUs: 1_000_000,
      createdUs: 0,
    });
    groups.start({ stay: stay.id, atUs: 1, partition, committed: null, position: -1 });
    return stay;
  }

  processed({ id }: Stay, ...offsets: number[]): void {
    this.history.groups.process({ stay: id, atUs: 2, partition, offsets });
  }

  committed({ id }: Stay, offset: number, outcome: 'ok' | 'fail' | 'info' = 'ok'): void {
    const { groups } = this.history;
    const signature = { memberId: 'm1-1', epoch: 1 };
    const offsets = [{ partition, offset }];
    const commit = groups.invokeCommit({ stay: id, invokedUs: 3, signature, offsets });
    groups.complete(commit, outcome, 4);
  }

  checks(group: Partial<GroupGuarantees> = {}, others: Partial<Guarantees> = {}) {
    const groups = new Map([['billing', { ...promised, ...group }]]);
    const checks = new Check([1], guarantees({ groups, ...others }));
    for (let offset = 0; offset < 5; offset++) checks.observe(appended(1, offset, 0), 0);
    // What a group owes besides is told by its coordinators, and here is none.
    return checks
      .conclude(this.history, () => true, 1_000_000)
      .filter(({ property }) => property.startsWith('processed-'));
  }
}

describe('processed-at-least-once', () => {
  it('who begins at the end of an added partition is held to its beginning only where that is asked', () => {
    const scene = new GroupScene();
    const stay = scene.stay();
    scene.processed(stay, 3, 4);
    scene.committed(stay, 3);
    scene.committed(stay, 5);
    const broken = (partitions: number, asked: string | null): number =>
      scene
        .checks(
          { reset: 'latest' },
          { asked, initial: [{ name: 'orders', partitions, configs: {} }] },
        )
        .slice(0, 1).length;
    const asked = 'processed-at-least-once';
    expect([broken(0, asked), broken(0, null), broken(1, asked)]).toEqual([1, 0, 0]);
  });

  it('a record below what is committed was processed by nobody', () => {
    const scene = new GroupScene();
    const stay = scene.stay();
    scene.processed(stay, 0, 1, 3);
    scene.committed(stay, 4);
    const [violation, ...rest] = scene.checks();
    expect(rest).toEqual([]);
    expect(violation).toMatchObject({ property: 'processed-at-least-once', partition });
    expect(violationInWords(violation!)).toBe(
      'm1 of group billing committed offset 4 of orders-0, but no member processed offset 2',
    );
    expect(violation!.evidence.map(evidenceLine)[1]).toContain(
      'm1 of group billing committed offset 4 of orders-0',
    );
  });

  it('holds where all of it was processed, by whomever, before or after', () => {
    const scene = new GroupScene();
    const [first, second] = [scene.stay(), scene.stay('m2')];
    scene.processed(first, 0, 1);
    scene.committed(first, 2);
    scene.committed(second, 4);
    scene.processed(second, 2, 3);
    expect(scene.checks()).toEqual([]);
  });

  it('asks nothing of a commit that is not known to have happened', () => {
    const scene = new GroupScene();
    const stay = scene.stay();
    scene.committed(stay, 5, 'info');
    scene.committed(stay, 4, 'fail');
    expect(scene.checks()).toEqual([]);
  });

  it('begins with the first commit where the group begins at the end', () => {
    const scene = new GroupScene();
    const stay = scene.stay();
    scene.committed(stay, 3);
    scene.processed(stay, 3);
    scene.committed(stay, 4);
    expect(scene.checks({ reset: 'latest' })).toEqual([]);
    expect(propertiesOf(scene.checks())).toEqual(['processed-at-least-once']);
    scene.committed(stay, 5);
    expect(propertiesOf(scene.checks({ reset: 'latest' }))).toEqual(['processed-at-least-once']);
  });

  it('is not guaranteed if the group commits before, but is despite a planned reset or expiry', () => {
    const scene = new GroupScene();
    scene.committed(scene.stay(), 5);
    expect(scene.checks({ commits: 'before' })).toEqual([]);
    for (const planned of [{ offsetsMove: true }, { offsetsExpire: true }])
      expect(propertiesOf(scene.checks(planned))).toEqual(['processed-at-least-once']);
    const asked = scene.checks({ commits: 'before' }, { asked: 'processed-at-least-once' });
    expect(propertiesOf(asked)).toEqual(['processed-at-least-once']);
  });
});

describe('processed-once', () => {
  it.each([
    ['orders-0', ['processed-once']],
    ['orders-0#2', []],
  ])('is not owed of a topic that was made again: %s', (name, broken) => {
    const scene = new GroupScene();
    for (const { id: stay } of [scene.stay('m1'), scene.stay('m2')])
      scene.history.groups.process({ stay, atUs: 2, partition: name, offsets: [0] });
    expect(propertiesOf(scene.checks({ commits: 'before' }))).toEqual(broken);
  });

  it('two members processed one record', () => {
    const scene = new GroupScene();
    const [first, second] = [scene.stay(), scene.stay('m2')];
    scene.processed(first, 0, 1);
    scene.processed(second, 1, 2);
    const [violation, ...rest] = scene.checks({ commits: 'before' });
    expect(rest).toEqual([]);
    expect(violation).toMatchObject({ property: 'processed-once', partition });
    expect(violationInWords(violation!)).toBe(
      'm1 of group billing processed offset 1 of orders-0, and m2 processed it again',
    );
    expect(scene.checks()).toEqual([]);
  });

  it('is owed while what is committed stays', () => {
    const cleanly = guarantees({
      groups: new Map([['billing', { ...promised, commits: 'before' }]]),
    });
    const isOwed = (promise: Guarantees): boolean =>
      isPromised('processes-once', promise, partition, { group: 'billing' });
    expect(isOwed(cleanly)).toBe(true);
    const offsets = {
      topic: '__consumer_offsets',
      copies: 1,
      spares: 1,
      flushed: false,
      keepsAll: true,
    };
    const topics = new Map([['__consumer_offsets', { ...offsets, cleanElections: false }]]);
    expect(isOwed({ ...cleanly, topics })).toBe(false);
    expect(isOwed({ ...cleanly, topics, faulty: false })).toBe(true);
  });
});

it('a member left behind by a deletion skips nothing where its group begins at the end', () => {
  const skips = (reset: 'earliest' | 'latest'): string[] => {
    const scene = new GroupScene();
    const reader = { consumer: 9, stay: scene.stay().id, session: 0, phase: 'workload' } as const;
    for (const offset of [0, 4])
      scene.history.poll({ ...reader, partition, atUs: 5, offsets: [offset], values: [offset] });
    const groups = new Map([['billing', { ...promised, reset }]]);
    const checks = new Check([1], guarantees({ groups }));
    const { topicId } = appended(1, 0, 0) as { topicId: string };
    for (let offset = 0; offset < 5; offset++) checks.observe(appended(1, offset, 0), 0);
    checks.observe({ kind: 'log-start-moved', node: 1, partition, topicId, start: 2, nowMs: 0 }, 0);
    const violations = checks.conclude(scene.history, () => true, 1_000_000);
    return propertiesOf(violations).filter((property) => property === 'poll-skip');
  };
  expect(skips('latest')).toEqual([]);
  expect(skips('earliest')).toEqual(['poll-skip']);
});
