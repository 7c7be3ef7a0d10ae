import { expect, it } from 'vitest';
import { GroupLog } from '../../../src/kafka-suite/model/groups/group-log.ts';

it.each([
  [[-1, 10], true],
  [[10], false],
])('after a load of the member epochs %j, the member has returned: %s', (loaded, hasReturned) => {
  const log = new GroupLog('g', '__consumer_offsets-0');
  const assign = (atUs, epoch, found) =>
    log.take({ atUs, observation: { kind: 'member-assigned', memberId: 'm', epoch, found } });
  assign(0, 6, false);
  for (const epoch of loaded) assign(100, epoch, true);
  expect(log.hasReturnedSince({ memberId: 'm', epoch: 6 }, 200)).toBe(hasReturned);
});
