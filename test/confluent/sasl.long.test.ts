import { expect, it } from 'vitest';
import { explain, trial } from '../../src/index.ts';
import { base, order, paid } from '../kafka-services/kit.ts';

const entry = new URL('./programs/secured.mjs', import.meta.url);
const users = { billing: 'correct-horse' };

const run = (MECHANISM: string, security?: object, PASSWORD = users.billing) =>
  trial({
    ...base,
    ...(security && { security }),
    load: [{ topic: 'orders', perSecond: 2, record: order }],
    machines: { billing: { entry, env: { MECHANISM, PASSWORD }, catchUpWithinMs: 15_000 } },
    expect: paid(),
    phases: { warmUpMs: 0, chaosMs: 5_000, calmMs: 0 },
  });

it.each([
  ['plain', { users, maxReauthMs: 2_000 }],
  ['scram-sha-256', undefined],
  ['scram-sha-512', { users, maxReauthMs: 2_000 }],
  ['oauthbearer', { mechanisms: ['OAUTHBEARER'] }],
])('authenticates with %s, and stays authenticated', async (mechanism, security) => {
  const outcome = await run(mechanism, security);
  expect(outcome.result, explain(outcome)).toMatchObject({ verdict: 'pass', warnings: [] });
});

it('fails with a wrong password, which the report does not show', async () => {
  const outcome = await run('scram-sha-512', { users }, 'wrong-horse');
  expect(outcome.result.verdict).toBe('fail');
  expect(explain(outcome)).toContain('billing failed to authenticate: wrong password');
  expect(explain(outcome) + JSON.stringify(outcome.result)).not.toContain('horse');
});

it('fails without an ACL for its output', async () => {
  const acls = [
    { user: 'billing', allow: ['read'], topic: 'orders', group: 'billing' },
    { user: 'billing', allow: ['describe'], topic: 'payments' },
  ];
  const outcome = await run('plain', { users, acls });
  expect(outcome.result.verdict).toBe('fail');
  expect(explain(outcome)).toContain('has no ACL for write on topic "payments"');
});
