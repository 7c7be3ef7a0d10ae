import { describe, expect, it } from 'vitest';
import { Roles } from '../../src/report/browser/roles.ts';

const memberId = 'm1-1334f348-afd7-46b3-a9c8-740feddb2a62';

describe('the roles of machines', () => {
  it('are what they lead, own and coordinate, until they end', () => {
    const roles = new Roles();
    for (const partition of ['orders-1', 'orders-0', '__consumer_offsets-3'])
      roles.see('b1', { kind: 'leader-started', partition });
    const shares = [{ memberId, assigned: ['orders-0'] }];
    const billing = { group: 'billing', generation: 1, members: [memberId], shares };
    expect(roles.see('b1', { kind: 'group-generation', ...billing })).toContain('m1');
    expect(roles.of('b1')).toBe('leads orders-0, orders-1, coordinates billing');
    expect(roles.of('m1')).toBe('owns orders-0');
    expect(roles.see('b2', { kind: 'leader-started', partition: 'orders-0' })).toEqual([
      'b1',
      'b2',
    ]);
    expect(roles.of('b1')).toBe('leads orders-1, coordinates billing');
    roles.ended('b1');
    expect(roles.of('b1')).toBeNull();
  });
});
