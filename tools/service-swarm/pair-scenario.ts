/** Builds the scenario of one service of a pair. Its checks look only for loss. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import {
  type Flow,
  type FlowRecord,
  type LoadRecord,
  type Scenario,
  type ScenarioInput,
  scenario,
} from 'ordeal';
import type { Check, Variant } from './pair.ts';
import { scenarioOf } from './scenario.ts';

const oldDrivers = [
  'kafkajs@1.16.0',
  'pg@8.8.0',
  'ioredis@5.4.1',
  'mysql2@2.3.3',
  'mongodb@4.17.2',
];
const sources = new URL('./service/', import.meta.url);
let oldSources: URL | undefined;

/** A copy of the sources finds the old drivers beside it, and all other packages further up. */
function withOldDrivers(): URL {
  const copy = new URL('../../reports/old-drivers/', import.meta.url);
  const flags = ['--prefix', fileURLToPath(copy), '--omit=optional', '--no-audit', '--silent'];
  cpSync(sources, copy, { recursive: true });
  if (!existsSync(new URL('package-lock.json', copy)))
    execFileSync('npm', ['install', ...flags, ...oldDrivers]);
  return copy;
}

interface Encoding {
  record(n: number, rest: { account: string; cents: number }): LoadRecord;
  id(record: FlowRecord): string;
}

/** service/variants.mjs decodes them. */
const encodings: Partial<Record<Variant['idIn'], Encoding>> = {
  key: { record: (n, value) => ({ key: `o${n}`, value }), id: ({ key }) => key! },
  header: {
    record: (n, value) => ({ key: value.account, value, headers: { id: `o${n}` } }),
    id: ({ headers }) => headers.id!,
  },
  binary: {
    record: (n, { account, cents }) => ({
      key: account,
      value: new Uint8Array(Int32Array.of(n, cents).buffer),
    }),
    id: ({ valueBytes }) => `o${Buffer.from(valueBytes!).readInt32LE()}`,
  },
};

export function scenarioWith(service: Variant, checks: readonly Check[]): Scenario {
  const { variant, neighbor, hasDeadLetter, hasOldDrivers } = service;
  // Only a flow provides an endpoint.
  const needsStub = service.output === 'endpoint' && !checks.includes('flow');
  const given = scenarioOf(needsStub ? { ...service, output: 'stub' } : service);
  const [flow, handled] = given.expect as [Flow, Scenario['expect'][number]];
  const encoding = encodings[service.idIn];
  const record = (n: number): LoadRecord =>
    encoding!.record(n, { account: `a${n % 5}`, cents: hasDeadLetter && n % 4 === 3 ? -1 : n });
  const ofLoss = {
    ...flow,
    ...(encoding && { from: { topic: 'orders', id: encoding.id } }),
    ...(variant === 'parks' && { to: { anyOf: [flow.to, { file: '/tmp/*.parked' }] } }),
    delivery: 'at-least-once',
    order: 'none',
  };
  if (hasOldDrivers) oldSources ??= withOldDrivers();
  const entry = new URL('main.mjs', hasOldDrivers ? oldSources : sources);
  const { entry: _, ...billing } = given.machines.billing!;
  const program = service.isRealProcess ? { command: ['node', fileURLToPath(entry)] } : { entry };
  const audit = { entry: new URL('audit.mjs', sources), env: { STYLE: neighbor } };
  return scenario({
    ...given,
    name: `${variant}-${service.seed}`,
    // A service parks a record only after a fault, so no control has a parked file.
    acceptGaps: [
      ...(variant === 'parks' ? ['old-records:/tmp/*.parked'] : []),
      ...(neighbor === 'none' ? [] : ['outside-flows:audit']),
    ],
    machines: {
      ...given.machines,
      billing: { ...billing, ...program },
      ...(neighbor !== 'none' && { audit }),
    },
    ...(encoding && { load: [{ ...given.load[0], record }] }),
    stubs: { ...given.stubs, 'http://errors': {}, 'http://totals': {} },
    expect: checks.map((check) => (check === 'flow' ? ofLoss : handled)),
  } as ScenarioInput);
}

/**
 * Replaces the default faults with a script. The load keeps only the orders that are valid, have
 * one key and take the rare branch of `shared-helper`, so the script can aim at any write.
 */
export function proofOf(given: Scenario, script: object[]): Scenario {
  const load = given.load[0]!;
  const field = 'http' in load ? 'request' : 'record';
  const inputOf = Reflect.get(load, field) as (n: number) => unknown;
  return scenario({
    ...given,
    load: [{ ...load, [field]: (n: number) => inputOf(4 * 5 * 7 * n + 6) }],
    phases: { warmUpMs: 15_000, chaosMs: 45_000 },
    faults: { script },
  } as ScenarioInput);
}
