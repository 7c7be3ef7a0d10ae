/** Stored data is converted as it is read, and a program gets an error with the new name. */
import { describe, expect, it } from 'vitest';
import { property } from '../../src/checkers.ts';
import { faultKind, scenario, trial } from '../../src/index.ts';
import { namesIn } from '../../src/stored/names.ts';
import { upgradedPlan } from '../../src/stored/plan.ts';
import { upgradedSweep } from '../../src/stored/result.ts';
import { upgradedNote } from '../../src/stored/store.ts';
import { upgradedTraceLine } from '../../src/stored/trace.ts';
import { filesIn, read } from '../docs/pages.ts';

const given = { name: 'old', description: 'It has an old name.' };
const crash = { kind: 'crash', target: 'b1', durationMs: 1 };

describe('a stored', () => {
  it('plan has the new names of kinds, targets, events and fields', () => {
    const when = { seen: 'commit-answered' };
    const fault = { kind: 'lost-answer', target: 'who asked', answers: 2, needs: 'whole', when };
    expect(upgradedPlan({ version: 5, faults: [fault] }).faults).toEqual([
      {
        kind: 'lost-response',
        target: 'trigger client',
        responses: 2,
        needs: 'healthy',
        when: { event: 'offset-commit-response' },
      },
    ]);
    const own = upgradedPlan({ system: 'own', faults: [{ ...crash, when }] });
    expect(own.faults[0].when).toEqual({ event: 'commit-answered' });
  });

  it.each([
    [{ ordealVersion: '0.9.0' }, { ordealVersion: '0.9.0', fileSystem: 'posix' }],
    [{ disksOf: '0.9.0' }, { fileSystem: 'posix' }],
    [{ disksOf: '0.9.0', fileSystem: 'ext4' }, { fileSystem: 'ext4' }],
    [{ disksOf: '0.8.0' }, {}],
  ])('plan with %j has the disk %j', (stored, today) => {
    expect(upgradedPlan({ ...stored, faults: [crash] })).toEqual({ ...today, faults: [crash] });
  });

  it('regression breaks the property under its new name', () => {
    const plan = { version: 5, scenario: 'old', seed: '1', faults: [] };
    expect(scenario({ ...given, plan, breaks: 'in-sync-lives' }).breaks).toBe(
      'no-fenced-broker-in-isr',
    );
  });

  it('sweep has the new names, and adds the counts of both spellings', () => {
    const count = { planned: 1, struck: 1, effective: 0 };
    const run = {
      strikes: { 'lost-answer': count, 'lost-response': count },
      faults: [{ kind: 'lost-answer', target: 'last struck', struck: [], withheld: 'why' }],
      violations: [{ property: 'never-spins', brokeWith: ['chores-done'] }],
      exercised: { 'never-spins': {} },
    };
    const failures = [{ id: 'never-spins-1a', story: 'crash who asked + cut-link a machine' }];
    expect(upgradedSweep({ runs: [run], failures })).toEqual({
      runs: [
        {
          injections: { 'lost-response': { planned: 2, affected: 2, effective: 0 } },
          faults: [
            { kind: 'lost-response', target: 'previous target', affected: [], skipped: 'why' },
          ],
          violations: [{ property: 'no-busy-loop', brokeWith: ['background-tasks-complete'] }],
          exercised: { 'no-busy-loop': {} },
        },
      ],
      failures: [
        { id: 'never-spins-1a', story: 'crash trigger client + link-partition a machine' },
      ],
    });
  });

  it('note has the new names of the properties that its mute covers', () => {
    const note = { is: 'seen', property: 'never-spins', violated: ['chores-done'], story: null };
    expect(upgradedNote(note, 5)).toEqual({
      ...note,
      property: 'no-busy-loop',
      violated: ['background-tasks-complete'],
    });
  });

  it('note has no digest of faults, which hashed their old names', () => {
    expect(upgradedNote({ is: 'seen', faultsDigest: 'e99a2a6f1a00' }, 5)).toEqual({ is: 'seen' });
  });

  it('trace has the new steps of faults', () => {
    const line = '{"is":"fault","step":"withheld","kind":"cut-link","withheld":"why"}';
    expect(upgradedTraceLine(line)).toBe(
      '{"is":"fault","step":"skipped","kind":"link-partition","skipped":"why"}',
    );
  });
});

describe('a program with an old name gets the new one', () => {
  it.each([
    [{ judge: {} }, 'checks'],
    [{ limp: 'drawn' }, 'random'],
    [{ breaks: 'never-spins' }, 'no-busy-loop'],
    [{ faults: { script: [{ ...crash, needs: 'whole' }] } }, 'healthy'],
    [{ faults: { script: [{ ...crash, kind: 'lost-answer' }] } }, 'lost-response'],
    [{ faults: { script: [{ ...crash, target: 'last struck' }] } }, 'previous target'],
    [{ faults: { script: [{ ...crash, when: { seen: 'truncated' } }] } }, 'event'],
    [{ faults: { script: [{ ...crash, when: { event: 'end-answered' } }] } }, 'end-txn-response'],
    [{ checks: { invariants: [() => ({ statements: {} })] } }, 'onResponse'],
  ])('in the scenario %j', async (fields, name) => {
    await expect(trial({ ...given, ...fields })).rejects.toThrow(`write "${name}" in place of`);
  });

  it('in a dependency', () => {
    const machines = { mail: { dependency: { kind: 'mail', create() {}, calls() {} } } };
    expect(() => scenario({ ...given, machines })).toThrow('no member "calls" since 0.11.0');
  });

  it('in a property or a fault kind', () => {
    expect(() => property({ name: 'own', pledge: 'always' })).toThrow('write "appliesWhen"');
    expect(() => faultKind({ name: 'own', fields: {}, strike() {} })).toThrow('write "inject"');
  });
});

it('the sources have no old name outside stored/', () => {
  const old = /\b(strik|struck|roster|judg|exhibit|arena|pledge\b|withheld|wholeness)/i;
  function isOld(line, file) {
    // One current property has such a word in its name, and the report's pages draw on a canvas.
    const words = line.replace(/batch-?judged/i, '').replace(/([a-z])([A-Z])/g, '$1 $2');
    const draws = !file.startsWith('src/report/') && /\bdraw/i.test(words);
    return old.test(words) || draws || namesIn(line) !== line;
  }
  const found = filesIn('src')
    .filter((file) => !file.startsWith('src/stored/'))
    .flatMap((file) =>
      read(file)
        .split('\n')
        .flatMap((line, at) => (isOld(line, file) ? `${file}:${at + 1}` : [])),
    );
  expect(found).toEqual([]);
});
