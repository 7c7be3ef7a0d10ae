import { expect, it } from 'vitest';
import * as excuses from '../../src/kafka-services/checks/excuses.ts';
import { Warnings } from '../../src/services/findings/warnings.ts';

const emitted = (why) => {
  const warnings = new Warnings();
  warnings.add(why, 'billing', 'a message');
  return warnings.all[0];
};

it('gives every built-in excuse of services an outcome', () => {
  for (const excuse of Object.values(excuses))
    expect(emitted(excuse), excuse.name).toHaveProperty('outcome');
});

it.each([
  ['secondary-write', 'write-unexplained', 'not-checked'],
  ['key-in-several-partitions', 'service-not-checked', 'not-checked'],
  ['timer-pending', 'not-observed', 'not-checked'],
  ['snapshots-differed', 'not-observed', 'not-checked'],
  ['load-exhausted', 'fault-not-tested', 'not-checked'],
  ['refused-call', 'environment-lacks', 'not-checked'],
  ['not-reached', 'declared', 'allowed'],
  ['dead-lettered', 'set-aside', 'allowed'],
  ['host-counter', 'inexact', 'advice'],
])('gives %s the outcome %s, of the class %s', (rule, outcome, name) => {
  expect(emitted(rule)).toMatchObject({ outcome, class: name });
});

it("classifies a user's own excuse and rule, which have no class", () => {
  expect(emitted({ name: 'own', reason: 'A reason.', scope: 'A scope.' })).toMatchObject({
    kind: 'excused',
    class: 'allowed',
  });
  expect(emitted('own')).toMatchObject({ kind: 'warning', class: 'advice' });
});
