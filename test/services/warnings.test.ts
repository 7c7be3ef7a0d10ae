import { expect, it } from 'vitest';
import * as excuses from '../../src/kafka-services/checks/excuses.ts';
import { warningRules } from '../../src/services/checks/warning-rules.ts';
import { Warnings } from '../../src/services/checks/warnings.ts';

const emitted = (why) => {
  const warnings = new Warnings();
  warnings.add(why, 'billing', 'a message');
  return warnings.all[0];
};

it('gives every built-in warning a class, and every gap a remedy', () => {
  const all = [...Object.entries(warningRules), ...Object.values(excuses).map((one) => [one, one])];
  for (const [why, definition] of all) {
    const warning = emitted(why);
    expect(['allowed', 'advice', 'not-checked'], warning.rule).toContain(definition.class);
    expect(warning.class, warning.rule).toBe(definition.class);
    expect(Boolean(definition.remedy), warning.rule).toBe(definition.class === 'not-checked');
  }
});

it("classifies a user's own excuse and rule, which have no class", () => {
  expect(emitted({ name: 'own', reason: 'A reason.', scope: 'A scope.' })).toMatchObject({
    kind: 'excused',
    class: 'allowed',
  });
  expect(emitted('own')).toMatchObject({ kind: 'warning', class: 'advice' });
});
