import { expect, it } from 'vitest';
import { Lab } from './lab.ts';
import { Process } from './process.ts';

it('a member that is still revoking loses the topic that it unsubscribes from (KAFKA-19431)', () => {
  const lab = new Lab({ topics: { t: 2, u: 2 } });
  const a = new Process(lab, 'a', { topics: ['t', 'u'] });
  const b = new Process(lab, 'b', { topics: ['t'] });
  const c = new Process(lab, 'c', { topics: ['u'] });
  a.heartbeat();
  b.heartbeat();
  a.holdsOn = true;
  a.heartbeat();
  expect(a.target?.size).toBe(1);
  a.subscribe(['t']);
  a.heartbeat();
  expect(a.target?.size).toBe(0);
  // Nobody gets the topic before the member has revoked it.
  c.heartbeat();
  expect(c.ownedNames).toEqual([]);
  a.takeOver();
  for (const process of [a, c]) process.heartbeat();
  expect(c.ownedNames).toHaveLength(2);
});
