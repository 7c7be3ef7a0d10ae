import { expect, it } from 'vitest';
import { duplicateOfFenced } from '../../../src/kafka-suite/checks/controller/broker-requests.ts';
import { differences, reportOnApache } from '../../../src/trial/apache/differences.ts';
import { isChecked } from '../../../src/trial/apache/unchecked.ts';
import { properties } from '../../../src/trial/checks/registry.ts';

const named = (name) => properties.find((one) => one.name === name);

/** Node 1 has stalled threads. */
function allowedBy(name, about) {
  const found = [];
  const nodes = [1, 2].map((nodeId) => ({ machine: `b${nodeId}`, config: { nodeId } }));
  const hadFault = (machine, _, __, kinds) => machine === 'b1' && kinds.includes('stall-threads');
  const setting = { cluster: { nodes }, impairments: { hadFault } };
  const report = reportOnApache((_, one) => found.push(one), setting, about.version ?? '4.4.0');
  for (const atUs of [0, about.againUs ?? 0])
    report(named(name), { about: { node: 2, ...about }, atUs });
  return found[1].allowedBy;
}

const cases = [
  ['responds-at-timeout', { node: 1 }, { node: 2 }],
  ['no-early-eviction', { silentMs: 5_999, sessionMs: 6_000 }, { silentMs: 5_998 }],
  ['controller-response-matches-log', { problem: duplicateOfFenced }, { problem: 'another' }],
  ['in-sync-lives', { isLast: true }, { isLast: undefined }],
  ['fenced-by-session', { fenced: false, silentMs: 9_000, sessionMs: 8_000 }, { silentMs: 9_001 }],
  ['lso-advances', { partition: 'orders-0', lastStableOffset: 3 }, { againUs: 1_000 }],
  [
    'marker-matches-decision',
    { version: '4.1.2', protocol: 1, outcome: 'Abort', state: 'PrepareAbort' },
    { version: '4.2.0' },
  ],
  [
    'share-leader-stores',
    { problem: 'a write has it as the start offset' },
    { problem: 'another' },
  ],
  ['heartbeat-reconciles', { what: 'epoch 3 has no target assignment' }, { what: 'another' }],
  [
    'wakes-waiting-requests',
    { api: 'Fetch', partition: '__transaction_state-0' },
    { partition: 'orders-0' },
  ],
];

it('allows each harmless difference of Apache Kafka', () => {
  expect(cases.map(([name, about]) => allowedBy(name, about))).toEqual(
    differences.map(({ name }) => name),
  );
});

it.each(cases)('reports %s outside that difference', (name, about, change) => {
  expect(allowedBy(name, { ...about, ...change })).toBeUndefined();
});

it('allows no violation of a guarantee', () => {
  const tiers = differences.flatMap((one) => one.properties.map((name) => named(name).tier));
  expect(new Set(tiers)).toEqual(new Set(['diagnostic']));
});

it('leaves at most 60 properties unchecked on Apache Kafka', () => {
  expect(properties.filter((one) => !isChecked(one)).length).toBeLessThanOrEqual(60);
});
