import { expect, it } from 'vitest';
import { groupTrial, leaves } from '../../trial/run/group-trial.ts';

it('changes the subscription while a JoinGroup is in flight', async () => {
  const waits = { kind: 'resubscribe', by: 'm1', atMs: 400, pattern: 'o.*', during: 'join' };
  const { history, result } = await groupTrial({}, [waits, leaves]);
  expect(result.violations).toEqual([]);
  const { invokedUs } = history.operations.all.find(({ kind }) => kind === 'resubscribe')!;
  const { steps } = history.groups.members.find(({ stay }) => stay.by === 'm1')!;
  const join = steps.find((one) => one.is === 'response' && one.request.atUs === invokedUs);
  expect(join).toMatchObject({
    request: { api: 'JoinGroup', subscription: { pattern: null } },
    subscription: { pattern: 'o.*' },
  });
});
