/** A muted loss must not end chaos, and each later command must repeat the seed in the same way. */
import { afterAll, expect, it } from 'vitest';
import { captured } from '../captured.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const folder = new ScenarioFolder();
afterAll(() => folder.remove());

/** The service drops the order `o5`. Its third process, which only a late crash starts, exits. */
const scenario = folder.write(
  'drops.ts',
  `import { flow } from 'ordeal';
import { connect } from 'ordeal/client';
async function pay(client) {
  const producer = client.producer({ lingerMs: 0 });
  const consumer = client.groupConsumer({
    groupId: 'billing',
    autoOffsetReset: 'earliest',
    enableAutoCommit: false,
    sessionTimeoutMs: 6_000,
    heartbeatIntervalMs: 1_000,
  });
  consumer.subscribe(['orders']);
  for (;;) {
    await new Promise((resolve) => consumer.waitForRecords(resolve));
    for (const { topic, partition, offset, value } of consumer.poll(1)) {
      if (offset !== 5) await producer.sendAsync({ topic: 'payments', key: null, value });
      await consumer.commit([{ topic, partition, offset: offset + 1 }]);
    }
  }
}
function program(host, { brokers }) {
  if (host.disk.exists('second')) host.timers.after(8e6, () => host.exit(1, 'a bug'));
  host.disk.open(host.disk.exists('first') ? 'second' : 'first', true).close();
  void pay(connect({ host, brokers }));
  return { stop: () => host.exit(0, 'stopped') };
}
const crash = { kind: 'crash', target: 'billing', durationMs: 500, afterRecovery: false };
export default {
  name: 'drops',
  description: 'It has two bugs.',
  cluster: { settings: { groupInitialRebalanceDelayMs: 0 } },
  topics: ['orders', 'payments'].map((name) => ({ name, partitions: 1 })),
  phases: { warmUpMs: 0, chaosMs: 40_000, calmMs: 0 },
  faults: { script: [{ ...crash, atMs: 4_000 }, { ...crash, atMs: 25_000 }] },
  machines: { billing: { program } },
  load: [{ topic: 'orders', perSecond: 2, record: (n) => ({ value: 'o' + n }) }],
  expect: [flow({ from: 'orders', to: 'payments', id: ({ value }) => value })],
};`,
);

const ordeal = (...words) => captured(...folder.named(words));
const ofSeed = (command, ...flags) => ordeal(command, scenario, '--seed', '1', ...flags);

it('finds the bug behind a muted loss, and verifies, replays and shrinks that trial', async () => {
  const first = await ofSeed('run', '-j', '1');
  expect(first.stdout).not.toContain('service-runs');
  const [id] = /flow-at-least-once-\w+/.exec(first.stdout);
  await ordeal('triage', id, '--mute', 'known');
  expect((await ofSeed('replay')).stdout).toContain('This run matches');

  const second = await ofSeed('run', '--verify', '--no-shrink', '-j', '1');
  expect([second.code, second.stdout]).toEqual([1, expect.stringContaining('✗ service-runs')]);
  expect((await ofSeed('replay', '--verify')).stdout).toMatch(/This run matches.*verified/s);
  expect((await ofSeed('shrink', '--runs', '1', '-j', '1')).stdout).toContain('✗ service-runs');
});
