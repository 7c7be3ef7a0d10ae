import { expect, it } from 'vitest';
import { groupTrial, leaves } from '../../trial/run/group-trial.ts';

const ofRebalance = /^(Join|Sync|Leave)Group$/;

/** Both members wait for the phase. Returns the steps of the first that left in it. */
async function leaving(during: string, group: object = {}) {
  const waits = ['m1', 'm2'].map((by) => ({ ...leaves, by, atMs: 400, durationMs: 300, during }));
  const { history, result } = await groupTrial(group, [...waits, leaves]);
  expect(result.violations).toEqual([]);
  const { invokedUs } = history.operations.all.find(({ about }) => about.during === during)!;
  const close = history.groups.closes.find((one) => one.invokedUs === invokedUs)!;
  const { steps } = history.groups.members.find(({ stay }) => stay.id === close.stay)!;
  const sent = steps.filter((one) => one.is === 'request' && ofRebalance.test(one.api));
  const response = steps.find((one) => one.is === 'response' && one.atUs === invokedUs)?.body;
  return { history, close, response, last: sent.slice(-2) };
}

it.each([
  ['join', 'JoinGroup'],
  ['sync', 'SyncGroup'],
])('leaves during %s, before the response', async (phase, api) => {
  const { last, close } = await leaving(phase);
  const atUs = close.invokedUs;
  expect(last).toMatchObject([
    { api, atUs },
    { api: 'LeaveGroup', atUs },
  ]);
});

it.each(['leader', 'follower'])('leaves as %s of a generation without SyncGroup', async (role) => {
  const { last, response } = await leaving(`${role}-before-sync`);
  expect(last.map(({ api }) => api)).toEqual(['JoinGroup', 'LeaveGroup']);
  expect([response.errorCode, response.leader === response.memberId]).toEqual([
    0,
    role === 'leader',
  ]);
});

it.each(['classic', 'consumer'])('leaves while it revokes (%s)', async (protocol) => {
  const { history, close } = await leaving('revoke', { protocol, listenerMs: 50 });
  const listener = { stay: close.stay, fromUs: close.invokedUs };
  expect(history.groups.listeners).toContainEqual(expect.objectContaining(listener));
});

it('leaves while it reconciles a new assignment', async () => {
  const { response } = await leaving('reconcile', { protocol: 'consumer' });
  expect(response.assignment.topicPartitions[0].partitions).toHaveLength(2);
});
