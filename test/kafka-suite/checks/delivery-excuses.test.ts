import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../src/kafka/observation.ts';
import { Check } from './checks-kit.ts';
import { appended, guarantees, ordersLog, propertiesOf, Scene, topicId } from './scenes.ts';

/** Before and after all that a scene's clients do. */
const [earlyUs, lateUs] = [0, 900_000];

const startsAt = (start: number): Observation => ({
  kind: 'log-start-moved',
  ...{ node: 1, ...ordersLog, start, nowMs: 0 },
});
const deletion: Observation = {
  kind: 'topic-committed',
  ...{ node: 1, offset: 9, topicId, topic: 'orders', deleted: true },
};

/** The log has three records, and then `event` happens. */
function checked(scene: Scene, event?: Observation, atUs = earlyUs) {
  const checks = new Check([1], guarantees());
  for (const offset of [0, 1, 2]) checks.observe(appended(1, offset, 0), 0);
  if (event !== undefined) checks.observe(event, atUs);
  const found = propertiesOf(checks.conclude(scene.history, () => true, 1_000_000));
  // No settings of this scene allow a deletion.
  return { found: found.filter((name) => name !== 'retention-safe'), rules: checks.rules };
}

/** Values 0 to 2 are acknowledged at those offsets. Each further consumer polls these offsets. */
function polling(...consumers: number[][]): Scene {
  const scene = new Scene();
  for (const offset of [0, 1, 2]) scene.acked(offset);
  for (const [consumer, offsets] of consumers.entries())
    for (const offset of offsets) scene.read([[offset, offset]], consumer);
  return scene;
}

describe('the excuse record-removed', () => {
  it('covers a skipped record only if it was deleted before the poll', () => {
    const scene = polling([0, 1, 2], [0, 2]);
    expect(checked(scene, startsAt(2))).toEqual({
      found: [],
      rules: expect.arrayContaining(['record-removed']),
    });
    expect(checked(scene, startsAt(2), lateUs).found).toEqual(['poll-skip']);
  });

  it('covers an unread record, unless another one was read at its offset', () => {
    const scene = polling([2]);
    expect(checked(scene, startsAt(2))).toEqual({ found: [], rules: ['record-removed'] });
    scene.read([[1, scene.failed('info').value]], 1);
    expect(checked(scene, startsAt(2), lateUs).found).toEqual(['lost-write']);
  });
});

describe('the excuse topic-deleted', () => {
  it('covers unread records', () => {
    expect(checked(polling([0]), deletion)).toEqual({ found: [], rules: ['topic-deleted'] });
    expect(checked(polling([0])).found).toEqual(['unseen']);
  });

  it('covers a step back only after the deletion', () => {
    const scene = polling([0, 1, 2, 1]);
    expect(checked(scene, deletion)).toEqual({ found: [], rules: ['topic-deleted'] });
    expect(checked(scene, deletion, lateUs).found).toEqual(['nonmonotonic-poll']);
  });
});

it('the excuse position-out-of-range covers a step back from a position that was deleted', () => {
  const scene = polling([0, 1, 2], [1, 0]);
  const { found, rules } = checked(scene, startsAt(3));
  expect(found).toEqual([]);
  expect(rules).toContain('position-out-of-range');
  expect(checked(scene, startsAt(2)).found).toEqual(['nonmonotonic-poll']);
  expect(checked(scene, startsAt(3), lateUs).found).toEqual(['nonmonotonic-poll']);
});

it('the excuse producer-state-deleted covers a duplicate of a record that was deleted', () => {
  const scene = new Scene();
  const { value } = scene.acked(0);
  for (const offset of [0, 1]) scene.read([[offset, value]]);
  const { found, rules } = checked(scene, startsAt(1));
  expect(found).toEqual([]);
  expect(rules).toContain('producer-state-deleted');
  expect(checked(scene, startsAt(1), lateUs).found).toEqual(['duplicate']);
});

it('the excuse retried-in-new-topic covers a send that the old topic did not acknowledge', () => {
  const inBoth = (isAcknowledged: boolean) => {
    const scene = new Scene();
    const { value } = isAcknowledged ? scene.acked(0) : scene.failed('info');
    scene.read([[0, value]]);
    const [poll] = scene.history.polls;
    scene.history.poll({ ...poll!, partition: 'orders-0#2' });
    return checked(scene, deletion);
  };
  expect(inBoth(false)).toEqual({ found: [], rules: ['retried-in-new-topic'] });
  expect(inBoth(true).found).toEqual(['deleted-data-returned']);
});
