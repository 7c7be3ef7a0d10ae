import { afterAll, describe, expect, it, vi } from 'vitest';
import { historicalBugOf } from '../../../src/kafka-suite/bugs/registry.ts';
import { Workers } from '../../../src/sweep/workers/workers.ts';
import { Catalogue } from '../../../tools/bugs/catalogue.ts';
import {
  type Findings,
  isKnown,
  keepFindings,
  readFindings,
} from '../../../tools/bugs/findings.ts';
import { ScenarioFolder } from '../scenario-folder.ts';

const folder = new ScenarioFolder();
const workers = new Workers(1);
afterAll(() => {
  workers.end();
  folder.remove();
});

const nothing = { trial: null, wallMs: 9_000, property: null, seed: null, scenario: null };
const progress = { ...nothing, trials: 40, decided: 0, varied: false };
const fresh: Findings = { seed: 1, searched: {}, shrunk: {} };
const known: Findings = {
  ...fresh,
  searched: { 'KIP-101': { generated: progress, hunted: progress } },
};

describe('what was found in the catalogue', () => {
  it("is read back by a search of the same seed, and is no other one's", () => {
    const place = folder.file('catalogue');
    expect(readFindings(place, fresh)).toBe(fresh);
    keepFindings(place, known);
    expect(readFindings(place, fresh)).toEqual(known);
    expect(() => readFindings(place, { ...fresh, seed: 2 })).toThrow(
      /findings.json belongs to another search: pass --seed 1 to continue it, or remove the file/,
    );
  });

  it('is not believed where the file is damaged', () => {
    folder.write('findings.json', '{"trials": 40');
    expect(() => readFindings(folder.path, fresh)).toThrow(/remove it to start again/);
  });

  it('is not searched for again, unless by more trials than found nothing', async () => {
    expect(isKnown(progress, 41)).toBe(false);
    expect(isKnown({ ...progress, trial: 7 }, 41)).toBe(true);
    const place = { folder: folder.file('catalogue'), page: null, mutation: null, trials: 40 };
    const catalogue = new Catalogue(workers, known, place, new AbortController().signal);
    const asked = vi.spyOn(workers, 'request');
    await catalogue.searchFor([historicalBugOf('KIP-101')!]);
    await catalogue.shrink([historicalBugOf('KIP-101')!]);
    expect(asked.mock.calls.map(([task]) => task)).toEqual(['describe']);
  });
});
