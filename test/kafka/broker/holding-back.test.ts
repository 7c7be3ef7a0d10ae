import { expect, it } from 'vitest';
import { firstHeldBack } from '../../../src/kafka/broker/holding-back.ts';
import { configOf, ImageBuilder, ordersId } from './ask.ts';

const lastLeader = {
  leader: -1,
  replicas: [1, 2],
  lastKnownElr: [1],
  damaged: 'orders-0',
  unclean: false,
};

it.each([
  ['is held back as the last leader', {}, 'orders-0'],
  ['goes on where somebody leads', { leader: 0 }, null],
  ['goes on as the only replica', { replicas: [1] }, null],
  ['goes on where another led last', { lastKnownElr: [2] }, null],
  ['goes on where the damage is in another partition', { damaged: 'orders-1' }, null],
  ['goes on where the topic allows a leader that lacks records', { unclean: true }, null],
])('a broker with damaged files %s', (_, changes, heldBack) => {
  const { leader, replicas, lastKnownElr, damaged, unclean } = { ...lastLeader, ...changes };
  const { image } = new ImageBuilder()
    .topic('orders', ordersId)
    .partition(ordersId, 0, replicas, leader, [], lastKnownElr)
    .config('orders', 'unclean.leader.election.enable', `${unclean}`);
  expect(firstHeldBack(image, configOf(1).settings, 1, new Set([damaged]))).toBe(heldBack);
});
