/** A kafkajs service with its production settings for SASL and TLS. */
import { describe, expect, it } from 'vitest';
import { explain, scenario, trial } from '../../src/index.ts';
import { base, order, paid } from './kit.ts';

const entry = new URL('./packages/secured.mjs', import.meta.url);
const PASSWORD = 'correct-horse';
const users = { billing: PASSWORD };

const given = (env, more = {}) => ({
  ...base,
  load: [{ topic: 'orders', perSecond: 4, record: order }],
  machines: {
    billing: {
      entry,
      env: { MECHANISM: 'scram-sha-512', PASSWORD, ...env },
      catchUpWithinMs: 20_000,
    },
  },
  expect: paid(),
  phases: { warmUpMs: 0, chaosMs: 1_000, calmMs: 0 },
  ...more,
});
const run = async (env, more) => (await trial(given(env, more))).result;
const rejections = ({ warnings }) =>
  warnings.filter(({ rule }) => rule === 'rejected-by-broker').map(({ message }) => message);
const longer = { phases: { warmUpMs: 0, chaosMs: 5_000, calmMs: 0 } };

describe('without security settings', () => {
  it.each(['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer', ''])(
    'any credentials are accepted: %s',
    async (MECHANISM) => {
      expect(await run({ MECHANISM })).toMatchObject({ verdict: 'pass', warnings: [] });
    },
  );
});

describe('with security settings', () => {
  it('the right password passes, and sessions are renewed', async () => {
    const security = { users, maxReauthMs: 2_000 };
    const [first, second] = [
      await run({}, { security, ...longer }),
      await run({}, { security, ...longer }),
    ];
    expect(first).toMatchObject({ verdict: 'pass', warnings: [], digest: second.digest });
  });

  it('tokens expire and are renewed', async () => {
    const security = { mechanisms: ['OAUTHBEARER'] };
    expect(await run({ MECHANISM: 'oauthbearer' }, { security, ...longer })).toMatchObject({
      verdict: 'pass',
      warnings: [],
    });
  });

  it.each([
    [{ PASSWORD: 'wrong-horse' }, 'billing failed to authenticate: wrong password for "billing"'],
    [{ MECHANISM: '' }, 'billing sent Metadata without authenticating'],
  ])('a service with %o fails, and the report says why', async (env, why) => {
    const outcome = await trial(given(env, { security: { users } }));
    expect(outcome.result.verdict).toBe('fail');
    expect(explain(outcome)).toContain(why);
    expect(explain(outcome) + JSON.stringify(outcome.result)).not.toContain('horse');
  });

  it('ACLs decide what it may do', async () => {
    const reads = { user: 'billing', allow: ['read'], topic: 'orders', group: 'billing' };
    const writes = { user: 'billing', allow: ['write'], topic: 'pay', prefixed: true };
    expect(await run({}, { security: { users, acls: [reads, writes] } })).toMatchObject({
      verdict: 'pass',
    });
    const result = await run(
      {},
      { security: { users, acls: [reads, { ...writes, allow: ['describe'] }] } },
    );
    expect(result.verdict).toBe('fail');
    expect(rejections(result)).toEqual([
      'billing was denied: "User:billing" has no ACL for write on topic "payments"',
    ]);
    expect(
      result.violations
        .map(({ property }) => property)
        .filter((name) => !/^(flow|service|consumer)/.test(name)),
    ).toEqual([]);
  });

  it('a quota slows it down', async () => {
    const lastWriteUs = async (quotas) =>
      (await trial(given({}, { security: { quotas }, ...longer }))).history.observed
        .of('produce')
        .at(-1).atUs;
    expect(await lastWriteUs([{ producerByteRate: 150 }])).toBeGreaterThan(
      (await lastWriteUs([])) + 3_000_000,
    );
  });

  it.each([
    [{ acls: [{ user: 'a', topic: 't' }] }, 'security.acls.0: list operations in allow or deny'],
    [{ users, quotas: [{ user: 'typo', consumerByteRate: 1 }] }, 'security.quotas.0.user'],
    [{ mechanisms: ['PLAIN'] }, 'security.users: PLAIN and SCRAM need users'],
    [{ users: { billing: ['correct-horse'] } }, /^(?!.*horse).*security.users.billing/s],
  ])('%j is rejected', (security, problem) => {
    expect(() => scenario(given({}, { security }))).toThrow(problem);
  });
});

describe('faults on credentials', () => {
  const withFault = (kind) =>
    run(
      {},
      {
        ...longer,
        faults: { script: [{ kind, target: 'billing', atMs: 1_000, durationMs: 3_000 }] },
      },
    );

  it('expired sessions are closed, and the service recovers', async () => {
    const result = await withFault('expired-sessions');
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
    expect(rejections(result).join()).toMatch(/after its session expired/);
    expect(rejections(result).join()).not.toMatch(/revoked/);
  });

  it('revoked credentials are rejected until the fault ends', async () => {
    const result = await withFault('revoked-credentials');
    expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
    expect(rejections(result).join()).toMatch(/the credentials of "billing" are revoked/);
  });
});
