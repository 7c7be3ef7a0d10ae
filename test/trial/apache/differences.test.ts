import { expect, it } from 'vitest';
import { allAbilities } from '../../../src/services/commands/abilities.ts';
import { differences, reportOnApache } from '../../../src/trial/apache/differences.ts';
import { isChecked } from '../../../src/trial/apache/unchecked.ts';
import { properties } from '../../../src/trial/checks/registry.ts';
import { RealNodeFacts } from '../../../src/trial/run/node-facts.ts';

const named = (name) => properties.find((one) => one.name === name);

/** Node 1 has stalled threads from 1 s to 2 s, and the finding is about node 2 at 5 s. */
function allowedBy(name, { version = '4.4.0', eligibleLeaders = 0, found, ...about }) {
  const reported = [];
  const hadFault = (machine, fromUs, toUs, kinds) =>
    machine === 'b1' && kinds.includes('stall-threads') && fromUs <= 2e6 && toUs >= 1e6;
  const realNodes = new RealNodeFacts();
  realNodes.features.set('eligible.leader.replicas.version', eligibleLeaders);
  const cluster = { topology: { machineOf: (node) => `b${node}` } };
  const scene = { cluster, impairments: { hadFault }, realNodes, trial: { world: { now: 4e6 } } };
  const report = reportOnApache((_, one) => reported.push(one), scene, version);
  const lines = [
    'Stabilized group billing generation 8 with 3',
    'TransactionalId t append transaction log for [txnState=PREPARE_COMMIT, ] failed due to X',
    ...(about.prints ?? []),
  ];
  for (const read of realNodes.readers) for (const line of lines) read(2, line);
  const evidence = [
    { is: 'observation', atUs: about.storedUs, observation: { found, ...about.stored } },
  ];
  for (const atUs of [5e6, 5e6 + (about.againUs ?? 0)])
    report(named(name), { about: { node: 2, ...about }, atUs, evidence });
  return reported[1].allowedBy;
}

const abort = { outcome: 'Abort', state: 'PrepareAbort' };
const stored = { kind: 'transaction', transactionalId: 't', status: 'PrepareCommit' };
const [starts, started] = ['STARTING', 'STARTED'].map(
  (status) => `[BrokerServer id=2] Transition from X to ${status}`,
);
const signal = 'Terminating process due to signal SIGTERM';
const unannounced = { what: 'did not announce its shutdown', prints: [starts, signal, started] };
const cases = [
  ['broker-follows-lifecycle', unannounced, { prints: [starts, started, signal] }],
  ['broker-follows-lifecycle', unannounced, { what: 'exited without permission' }],
  ['legal-transaction-transitions', { stored, storedUs: 4e6 }, { storedUs: 4e6 + 1 }],
  [
    'legal-transaction-transitions',
    { stored, storedUs: 4e6 },
    { stored: { ...stored, status: 'Ongoing' } },
  ],
  [
    'no-false-fencing',
    { group: 'billing', generation: 7, error: 'ILLEGAL_GENERATION' },
    { prints: ['Finished loading of metadata from __consumer_offsets-0 with epoch 1'] },
  ],
  ['evicted-in-time', { node: 1, lateMs: 3_000 }, { node: 2 }],
  ['no-early-eviction', { silentMs: 5_999, sessionMs: 6_000 }, { silentMs: 5_998 }],
  ['no-early-eviction', { rebalanceLeftMs: 1 }, { rebalanceLeftMs: 2 }],
  ['rebalance-ends', { waitedMs: 1 }, { waitedMs: 2 }],
  [
    'no-false-fencing',
    { group: 'billing', generation: 7, error: 'ILLEGAL_GENERATION' },
    { generation: 8 },
  ],
  ['rebalance-ends', { waitedMs: 40_000, isAbandoned: true }, { isAbandoned: undefined }],
  ['no-fenced-broker-in-isr', { isLast: true }, { isLast: undefined }],
  ['fenced-by-session', { fenced: false, silentMs: 9_000, sessionMs: 8_000 }, { silentMs: 9_001 }],
  ['lso-advances', { partition: 'orders-0', lastStableOffset: 3 }, { againUs: 1_000 }],
  ['marker-matches-decision', { ...abort, version: '4.1.2', protocol: 1 }, { version: '4.2.0' }],
  [
    'share-leader-stores',
    { problem: 'a write has it as the start offset' },
    { problem: 'another' },
  ],
  ['responds-after-replication', { found: true }, { found: false }],
  ['marker-matches-decision', { ...abort, protocol: 2, decidedIn: 2 }, { decidedIn: 0 }],
];

it('allows each harmless difference of Apache Kafka', () => {
  expect(new Set(cases.map(([name, about]) => allowedBy(name, about)))).toEqual(
    new Set(differences.map(({ name }) => name)),
  );
});

it.each(cases)('reports %s outside that difference', (name, about, change) => {
  expect(allowedBy(name, { ...about, ...change })).toBeUndefined();
});

it.each([
  ['evicted-in-time', { lateMs: 3_000 }, { lateMs: 2_999 }],
  ['rebalance-ends', { waitedMs: 3_000 }, { waitedMs: 2_999 }],
  ['forwarded-in-time', { ms: 33_000, timeoutMs: 30_000 }, { ms: 32_999 }],
  [
    'fenced-by-session',
    { fenced: false, silentMs: 12_000, sessionMs: 9_000 },
    { silentMs: 11_999 },
  ],
  ['no-early-eviction', { silentMs: 10, sessionMs: 3_000 }, { sessionMs: 2_999 }],
  ['transaction-times-out-on-time', { is: 'early', storedOpenMs: 3_000 }, { storedOpenMs: 2_999 }],
  ['transaction-times-out-on-time', { is: 'late', ms: 3_000 }, { is: 'early' }],
])('lets a stall explain %s only if it overlaps the time in question', (name, about, change) => {
  expect(allowedBy(name, { node: 1, ...about })).toBe('a fault on single threads');
  expect(allowedBy(name, { node: 1, ...about, ...change })).toBeUndefined();
});

it('reports a fenced last member of an ISR if there are eligible leader replicas', () => {
  expect(
    allowedBy('no-fenced-broker-in-isr', { isLast: true, eligibleLeaders: 1 }),
  ).toBeUndefined();
});

it('allows no violation of a guarantee', () => {
  const tiers = differences.flatMap((one) => one.properties.map((name) => named(name).tier));
  expect(new Set(tiers)).toEqual(new Set(['diagnostic']));
});

it('leaves no guarantee and at most 60 diagnostics unchecked on Apache Kafka', () => {
  const unchecked = properties.filter((one) => !isChecked(one));
  expect(unchecked.filter(({ tier }) => tier !== 'diagnostic').map(({ name }) => name)).toEqual([]);
  expect(unchecked.length).toBeLessThanOrEqual(60);
});

it("checks a diagnostic of Ordeal's own broker if the scenario expects its violation", () => {
  const isCheckedFor = (name, expected) => isChecked({ name }, allAbilities, expected);
  expect(isCheckedFor('responds-at-timeout', 'responds-at-timeout')).toBe(true);
  expect(isCheckedFor('responds-at-timeout', 'lost-write')).toBe(false);
  expect(isCheckedFor('isr-superset', 'isr-superset')).toBe(false);
});
