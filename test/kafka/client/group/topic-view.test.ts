import { expect, it } from 'vitest';
import { TopicView } from '../../../../src/kafka/client/group/topic-view.ts';
import { GroupLab } from './group-lab.ts';

it('a member asks for what it does not know of topics, and knows it then', async () => {
  const lab = new GroupLab(2);
  const view = new TopicView(await lab.parts(), false);
  const known = () => [view.partitionCount('t'), view.partitionCount('u')];
  expect(known()).toEqual([null, null]);
  await lab.pass(1);
  expect(known()).toEqual([2, 0]);
  const id = 'AAAAAAAAAAAAAAAAAAAAAg';
  lab.cluster.addTopic('u', 1, id);
  expect(view.topicName(id)).toBeNull();
  await lab.pass(1);
  expect(view.topicName(id)).toBe('u');
});

it.each([
  [false, null, { topics: ['t'], pattern: null }],
  [true, { topics: [], pattern: 't.*' }, { topics: [], pattern: 't.*' }],
])('each selection replaces the last; the coordinator resolves: %s', async (is, atOnce, later) => {
  const lab = new GroupLab();
  const view = new TopicView(await lab.parts(), is);
  view.selectByPattern('t.*');
  expect(view.selection()).toEqual(atOnce);
  await lab.pass(1);
  expect(view.selection()).toEqual(later);
  view.select(['u', 't', 'u']);
  expect(view.selection()).toEqual({ topics: ['t', 'u'], pattern: null });
  view.clear();
  expect(view.selection()).toBeNull();
});
