import { expect, it } from 'vitest';
import { scenario } from '../../../src/index.ts';
import { redis } from '../../../src/redis.ts';
import { mixPartNames, optionalPartNames } from '../../../src/services/faults/parts.ts';
import { partsOf } from '../../../src/services/faults/table.ts';
import { SimRandom } from '../../../src/sim/random.ts';
import { generatePlan } from '../../../src/trial/generate/plan.ts';
import { base, billing, paid } from '../../kafka-services/kit.ts';

const machines = { billing: { program: billing(), count: 2 }, cache: redis() };

function faultsOf(name, service = {}, topics = base.topics) {
  const given = scenario({ ...base, name, topics, machines, expect: paid(), faults: { service } });
  return Array.from({ length: 10 }, (_, at) => String(at + 1)).flatMap(
    (seed) => generatePlan(given, seed, new SimRandom(`${name}/${seed}`, 'plan/')).faults,
  );
}
const partsIn = (faults) =>
  new Set(faults.flatMap(({ mixPart, actions = [] }) => mixPart ?? actions.flatMap(partsOf)));

it('gives seeds 1 to 10 every default kind of fault, whatever the scenario is named', () => {
  const usual = mixPartNames.filter((one) => !optionalPartNames.includes(one));
  for (let n = 0; n < 40; n++) {
    const faults = faultsOf(`name-${n}`);
    expect(partsIn(faults)).toEqual(new Set(usual));
    expect(faults.map(({ kind, target }) => `${kind} ${target.replace(/ of .*/, '')}`)).toEqual(
      expect.arrayContaining([
        'grow-topic load',
        'late-start every billing',
        'late-start billing2',
        'rolling-restart every billing',
        'isolate leader',
        'crash leader',
        'restart all brokers',
        'rolling-restart all brokers',
        'warm-restart cache',
        'pause cache',
        'isolate cache',
      ]),
    );
  }
});

it.each(mixPartNames)('leaves out %s on request', (part) => {
  const all = { with: optionalPartNames };
  expect(partsIn(faultsOf('shop', all))).toContain(part);
  expect(partsIn(faultsOf('shop', { ...all, without: [part] }))).not.toContain(part);
});

it('plans no hang if a topic keeps its records for less time than a timeout takes', () => {
  const topics = base.topics.map((one) => ({ ...one, configs: { 'retention.ms': '120000' } }));
  expect(partsIn(faultsOf('shop', {}, topics))).not.toContain('hangs');
});

it('plans the faults of seeds 1 to 10 within minutes, even if everyMs is a day', () => {
  const faults = faultsOf('shop', { everyMs: 86_400_000 });
  expect(partsIn(faults)).toContain('cluster-outages');
  expect(Math.max(...faults.map(({ atMs }) => atMs))).toBeLessThan(600_000);
});
