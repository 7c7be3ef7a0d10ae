/** One short trial for each of the three guarantees, and one for a service. */
import { expect, it } from 'vitest';
import { trial } from '../src/index.ts';
import { billing, crashAfter, paid, run } from './kafka-services/kit.ts';

async function exercisedUnder(fault, group?) {
  const groups = group && [{ name: 'billing', sessionTimeoutMs: 6_000, ...group }];
  const { result } = await trial({
    name: 'short',
    description: 'One fault under a light load.',
    cluster: { settings: { offsetsTopicNumPartitions: 1, groupInitialRebalanceDelayMs: 0 } },
    topics: [{ name: 'orders', partitions: 2 }],
    workload: { producers: 1, consumers: 1, recordsPerSecond: 20, groups },
    phases: { warmUpMs: 2_000, chaosMs: 2_000, calmMs: 500 },
    faults: { script: [{ atMs: 500, durationMs: 1_000, ...fault }] },
  });
  expect(result).toMatchObject({ verdict: 'pass', faults: [{ tookEffect: true }] });
  return Object.keys(result.exercised).filter((name) => !result.notChecked.includes(name));
}

it('a partition keeps its order when its leader crashes', async () => {
  expect(await exercisedUnder({ kind: 'crash', target: 'leader of orders-0' })).toEqual(
    expect.arrayContaining(['nonmonotonic-poll', 'lost-write']),
  );
});

it('committed offsets survive a crash of their coordinator', async () => {
  const fault = { kind: 'crash', target: 'coordinator of billing' };
  expect(await exercisedUnder(fault, { members: 1, commitEveryMs: 200 })).toContain(
    'committed-offset-durable',
  );
});

it('a partition has one owner when a member restarts', async () => {
  expect(await exercisedUnder({ kind: 'restart', target: 'm1' }, { members: 2 })).toContain(
    'exclusive-ownership',
  );
});

it('a service loses a record in a crash only if it commits first', async () => {
  const given = { expect: paid(), ...crashAfter('offset-commit', 5) };
  const commitsFirst = billing(async (record, { commit, sleep, send }) => {
    await commit();
    await sleep(50);
    await send('payments', record);
    return true;
  });
  expect((await run(billing(), given)).verdict).toBe('pass');
  expect((await run(commitsFirst, given)).result).toMatchObject({
    verdict: 'fail',
    violations: [{ property: 'flow-at-least-once' }],
  });
});
