/** No check of the cluster may assume that only the built-in workload is running. */
import { describe, expect, it } from 'vitest';
import { base, billing, passes, program, run } from './kit.ts';

const administrator = program(async ({ client, send, sleep }) => {
  const admin = client.admin();
  await admin.createTopics([
    { name: 'own', partitions: 2, replicationFactor: 3 },
    { name: 'brief', partitions: 1, replicationFactor: 1 },
  ]);
  await admin.createPartitions('payments', 3);
  await send('own', { value: 'kept' });
  await sleep(3_000);
  await admin.deleteRecords({ topic: 'orders', partition: 0, below: 3 });
  await admin.deleteTopics(['brief']);
  const configs = { 'retention.ms': '1000', 'segment.ms': '500' };
  await admin.alterConfigs({ type: 'topic', name: 'payments' }, configs);
});

const settings = {
  ...base.cluster.settings,
  logRetentionCheckIntervalMs: 1_000,
};
const workload = { producers: 1, consumers: 1, recordsPerSecond: 20 };

describe('a service beside the built-in workload', () => {
  it('may create, change and delete topics, and delete records', async () => {
    const outcome = await run(administrator, { load: [], workload, cluster: { settings } });
    expect(outcome).toMatchObject(passes);
    const changes = outcome.history.observed.of('admin').map(({ change }) => change.does);
    expect(new Set(changes)).toEqual(
      new Set(['create', 'grow', 'delete-records', 'delete', 'configure']),
    );
    expect(outcome.history.records.map(({ value }) => value).sort()).toEqual(['kept']);
  });

  it('may write records that a built-in group reads and transforms', async () => {
    const groups = [{ name: 'g', members: 1 }];
    const transactions = { records: 3 };
    const outcome = await run(billing(undefined, { isolation: 'read_committed' }), {
      workload: { ...workload, groups, transactions },
    });
    expect(outcome).toMatchObject(passes);
    expect(outcome.result.processes[0].traffic.acknowledged).toBeGreaterThan(100);
  });
});
