import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { activityKinds } from '../src/trial/activities/registry.ts';
import { faultKinds } from '../src/trial/faults/registry.ts';
import { sightNames } from '../src/trial/faults/sights.ts';
import { targetKinds } from '../src/trial/targets/registry.ts';

const root = resolve(import.meta.dirname, '..');
const scenarios = readFileSync(resolve(root, 'docs/scenarios.md'), 'utf8');

describe('the documentation', () => {
  /** The tables of the page are those of the registries, line by line. */
  const tableOf = (rows: readonly (readonly [string, string])[]): string =>
    rows.map(([name, says]) => `| \`${name}\` | ${says} |\n`).join('');

  it('lists every kind of fault as its kind says', () => {
    expect(scenarios).toContain(tableOf(faultKinds.map(({ name, does }) => [name, does])));
  });

  it('lists every kind of activity as its kind says', () => {
    expect(scenarios).toContain(tableOf(activityKinds.map(({ name, does }) => [name, does])));
  });

  it('says which kinds no seed draws, and why', () => {
    const notDrawn = faultKinds.filter((kind) => kind.notDrawn !== undefined);
    for (const { notDrawn: why } of notDrawn) {
      const alike = notDrawn.filter((other) => other.notDrawn === why);
      const names = alike.map(({ name }) => `\`${name}\``).join(', ');
      expect(scenarios).toContain(`No seed draws ${names}: ${why}`);
    }
  });

  it('lists every target as it is written', () => {
    expect(scenarios).toContain(tableOf(targetKinds.map(({ form, means }) => [form, means])));
  });

  it('has the plan that the sample report names', () => {
    const [, plan] = /--plan (docs\/\S+)<\/code>/.exec(
      readFileSync(resolve(root, 'docs/sample-report.html'), 'utf8'),
    )!;
    const { scenario } = JSON.parse(readFileSync(resolve(root, plan!), 'utf8'));
    expect(scenario).toBe('acks-one-loses-writes');
  });

  it('lists what a trigger may wait for', () => {
    expect(sightNames.filter((name) => !scenarios.includes(`\`${name}\``))).toEqual([]);
  });

  it('links to files that are there', () => {
    for (const page of [
      'README.md',
      'docs/scenarios.md',
      'docs/searching.md',
      'docs/architecture.md',
      'CONTRIBUTING.md',
    ]) {
      const text = readFileSync(resolve(root, page), 'utf8');
      for (const [, target] of text.matchAll(/\]\((?!https?:)([^)#]+)\)/g)) {
        expect(
          () => readFileSync(resolve(root, page, '..', target!)),
          `${page} → ${target}`,
        ).not.toThrow();
      }
    }
  });
});
