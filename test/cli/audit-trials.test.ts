import { expect, it } from 'vitest';
import { auditedFaults } from '../../src/audit/faults.ts';
import { parseSets } from '../../src/audit/files/read.ts';
import { noLoss } from '../../src/audit/guarantees.ts';
import { type Tested, trialsToVerify } from '../../src/audit/remedy.ts';
import { modelOf } from '../../src/audit/settings/model.ts';
import { jobOf, type PlannedTrial, planTrials } from '../../src/audit/trials.ts';

const trialsOf = (fault: string, ...settings: string[]): PlannedTrial[] =>
  planTrials(
    modelOf([parseSets(['replication.factor=3', ...settings])]),
    auditedFaults.find(({ id }) => id === fault)!,
    1,
  );

it('gives a rack that has one broker the trials of that broker', () => {
  const ofBroker = trialsOf('power-loss-broker').map((one) => JSON.stringify(jobOf(one)));
  const ofRack = trialsOf('power-loss-rack').map((one) => JSON.stringify(jobOf(one)));
  expect(ofRack).toHaveLength(6);
  expect(ofRack).toEqual(ofBroker);
});

it.each(['racks=2', 'brokers=6'])('cuts the power of whole racks with %s', (setting) => {
  const targets = trialsOf('power-loss-rack', setting).map(({ plan }) => plan.faults[0]!.target);
  expect(targets).toHaveLength(9);
  expect(targets.filter((target) => !target.startsWith('rack '))).toEqual([]);
});

it.each([
  ['acks=all', [5, 1]],
  ['replication.factor=3', [5, 0, 1, 2, 3]],
  ['racks=3', [5, 0, 1, 2, 3]],
])('tests the remedy %s with the trials whose result it may change', (setting, indexes) => {
  // The last two situations are about offsets, although one of them lost a record.
  const evidence = ['held', 'none', 'held', 'held', 'none', 'breaks'] as const;
  const before = trialsOf('lost-disk').map(
    (trial, at): Tested => ({ trial, evidence: evidence[at]! }),
  );
  const planned = trialsOf('lost-disk', setting);
  const chosen = trialsToVerify(planned, before, noLoss, [setting]);
  expect(chosen.map((one) => planned.indexOf(one))).toEqual(indexes);
});
