import { describe, expect, it } from 'vitest';
import { historicalBugOf, historicalBugs } from '../../../src/kafka-suite/bugs/registry.ts';
import type { Progress, ShrunkFailure } from '../../../tools/bugs/findings.ts';
import { cataloguePage, type MutationScore, type Shown } from '../../../tools/bugs/page.ts';

const none: Progress = {
  trial: null,
  trials: 40,
  decided: 3,
  wallMs: 60_000,
  property: null,
  seed: null,
  scenario: null,
  varied: false,
};

const found = (trial: number, wallMs: number, varied = false): Progress => ({
  ...none,
  trial,
  wallMs,
  varied,
  property: 'duplicate',
  seed: String(1_000_000 + trial),
  scenario: 'swarm',
});

const shown = (id: string, generated: Progress, hunted: Progress): Shown => ({
  bug: historicalBugOf(id)!,
  generated,
  hunted,
});

const facts = {
  folder: 'scenarios/bugs',
  release: '1.2.3',
  trials: 40,
  seed: 1,
  mutation: null,
  shrunk: [],
};

describe('the page of the catalogue', () => {
  const page = cataloguePage(
    [
      shown('KIP-101', found(8, 16_000), found(2, 4_000)),
      shown('KIP-98', found(3, 5_000), found(3, 5_000)),
      shown('KIP-996', none, found(20, 30_000, true)),
      shown('KAFKA-13091', none, none),
      shown('KAFKA-14359-renumbered', none, none),
    ],
    facts,
  );
  const rowOf = (id: string): string =>
    page.split('\n').find((line) => line.startsWith(`| ${id} |`))!;

  it('names the release whose seeds it lists', () => {
    expect(page).toContain('with Ordeal 1.2.3.');
  });

  it('reports detection rates, medians, and how many more trials random seeds need', () => {
    expect(page).toContain('Random: 2 of 4 found (50 %), median at trial 8, after 16 s.');
    expect(page).toContain('Guided: 3 of 4 found (75 %), median at trial 3, after 5 s.');
    expect(page).toContain(
      'Where both find the bug (2), random seeds take 2.00 times as many trials',
    );
  });

  it('tells trials and seconds to the first failure, and how to see it again', () => {
    expect(rowOf('KIP-101')).toContain('| 8 (16 s) | 2 (4 s) | `duplicate` |');
    expect(rowOf('KIP-101')).toContain('`replay swarm --seed 1000008 --bug KIP-101`');
    expect(rowOf('KIP-996')).toContain(
      '`replay swarm --seed 1000020 --plan scenarios/bugs/KIP-996.json --bug KIP-996`',
    );
    expect(rowOf('KAFKA-13091')).toMatch(
      /(\| not in 40 \(changed a decision in 3\) ){2}\| {2}\| {2}\|$/,
    );
  });

  it('does not count what another rule makes up for, and names that rule', () => {
    const [counted, covered] = page.split('## Partly masked by another rule');
    expect(counted).not.toContain('| KAFKA-14359-renumbered |');
    expect(covered).toContain('Partly masked by the fix for KAFKA-14359-together.');
  });

  it('names reason and proof of each that no trial can see', () => {
    for (const { id, unseen } of historicalBugs) {
      if (unseen === undefined) continue;
      expect(page).toContain(`- **${id}** (`);
      expect(page).toContain(`because ${unseen.why}.`);
      expect(page).toContain(`Test: \`${unseen.test}\`.`);
    }
  });

  it('tells what is left of each failure, and how to see it again', () => {
    expect(page).not.toContain('What is left');
    const left = (id: string, after: number): ShrunkFailure => ({
      ...{ id, property: 'duplicate', runs: 78, wallMs: 9_400, again: `replay swarm --bug ${id}` },
      faults: { before: 22, after },
      records: { before: 5_546, after: null },
    });
    const shrunk = [left('KIP-101', 1), left('KIP-98', 2), left('KIP-996', 7)];
    const told = cataloguePage([], { ...facts, shrunk });
    expect(told).toContain('The median result has\n2 faults and took 9 s.');
    expect(told).toContain(
      '| KIP-98 | `duplicate` | 22 → 2 | 5 546 → all | 78 | 9 | `replay swarm --bug KIP-98` |',
    );
  });

  it('tells the mutation score where there is one', () => {
    expect(page).not.toContain('Small wrong edits');
    const mutation: MutationScore = {
      seed: '11',
      sample: 24,
      huntBudgetMs: 60_000,
      unit: { noticed: 18, of: 24 },
      hunt: { noticed: 6, of: 24 },
      either: { noticed: 20, of: 24 },
    };
    const told = cataloguePage([], { ...facts, mutation });
    expect(told).toContain('--seed 11 --sample 24 --hunt-budget 60s');
    expect(told).toMatch(/tests: 18 of 24 \(75 %\);\nby a blind hunt of 60 s: 6 of 24 \(25 %\);/);
    expect(told).not.toContain('no meaning');
    const aside = cataloguePage([], { ...facts, mutation: { ...mutation, setAside: 3 } });
    expect(aside).toContain('3 more mutants are equivalent');
  });
});
