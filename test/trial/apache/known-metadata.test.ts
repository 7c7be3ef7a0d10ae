/** A wrong setting gets the name of a known finding only if a deleted topic has left it behind. */

import { describe, expect, it } from 'vitest';
import { Channel } from '../../../src/harness/check/channel.ts';
import { watchKnown } from '../../../src/trial/apache/known/registry.ts';
import { RealNodeFacts } from '../../../src/trial/run/node-facts.ts';

const commits = (kind, observation) => (events) => events.emit(kind, { atUs: 10, observation });
const sets = (value, name = 'retention.ms') =>
  commits('setting-committed', { topic: 'orders', name, value });
const creates = commits('topic-committed', { topic: 'orders', deleted: false });
const deletes = commits('topic-committed', { topic: 'orders', deleted: true });
const deletesOther = commits('topic-committed', { topic: 'audit', deleted: true });
const starts = (events) => events.emit('node started', { node: 1, former: null, atUs: 10 });

/** The steps follow the creation of `orders` with a retention of 1000 ms. */
function nameAfter(steps, about = {}, property = 'admin-durable') {
  const events = new Channel();
  const nameOf = watchKnown({
    events,
    realNodes: new RealNodeFacts(),
    cluster: { voters: [1] },
    model: {},
    trial: { world: { now: 10 }, plan: { workload: { shareGroups: [] } } },
  });
  for (const step of [starts, creates, sets('1000'), ...steps]) step(events);
  const what = 'retention.ms of topic orders';
  return nameOf(property, {
    about: { broker: 1, what, told: '1000', owed: 'not set', ...about },
    atUs: 20,
    partition: null,
    evidence: [{ is: 'told' }],
  });
}

describe('the settings of a deleted topic', () => {
  const inherits = [deletes, creates, starts];

  it.each([
    ['after the new topic was created', inherits],
    ['before the new topic was created', [deletes, starts, creates]],
    ['and the new topic has another setting', [...inherits, sets('1', 'segment.ms')]],
    ['after two deletions', [deletes, creates, ...inherits]],
  ])('explain the setting of a node that has started %s', (_, steps) => {
    expect(nameAfter(steps)).toBe('inherited-topic-settings');
  });

  it.each([
    ['the node has only started before the deletion', [starts, deletes, creates]],
    ['the node has only started before the last deletion', [...inherits, deletes, creates]],
    ['another topic was deleted', [deletesOther, starts]],
    ['the setting was removed before the deletion', [sets(null), ...inherits]],
    ['the new topic has set it', [deletes, creates, sets('5000'), starts]],
    ['the new topic has set and removed it', [...inherits, sets('1000'), sets(null)]],
  ])('explain nothing if %s', (_, steps) => {
    expect(nameAfter(steps)).toBeUndefined();
  });

  it.each([
    { broker: 2 },
    { told: '2000' },
    { what: 'segment.ms of topic orders' },
    { what: 'retention.ms of topic audit' },
  ])('do not explain %o', (about) => {
    expect(nameAfter(inherits, about)).toBeUndefined();
  });

  it('do not explain another property', () => {
    expect(nameAfter(inherits, {}, 'uncommitted-metadata-returned')).toBeUndefined();
  });
});
