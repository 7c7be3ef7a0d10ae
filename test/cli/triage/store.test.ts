import { cpSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, it } from 'vitest';
import { addNote, addPlan, readStore, type Seen } from '../../../src/sweep/triage/store.ts';
import { scenario } from '../../../src/trial/scenario/validate.ts';

const folders: string[] = [];
const newFolder = (): string => {
  folders.push(mkdtempSync(join(tmpdir(), 'ordeal-store-')));
  return folders.at(-1)!;
};
afterEach(() => {
  for (const folder of folders.splice(0)) rmSync(folder, { recursive: true });
});

const read = (folder: string) =>
  readStore(folder, (problem) => {
    throw new Error(problem);
  });

const atHour = (hour: number): string => `2026-11-01T${String(hour).padStart(2, '0')}:00:00.000Z`;

const seen = (hour: number, more: Partial<Seen> = {}): Seen => ({
  is: 'seen',
  at: atHour(hour),
  commit: `commit${hour}`,
  file: 'chaos',
  scenario: 'chaos',
  property: 'lost-write',
  shape: 'send ok',
  seeds: 3,
  seed: '7',
  story: null,
  plan: 'plan-00.json',
  faults: 20,
  records: null,
  effective: 15,
  atRisk: true,
  marks: [],
  configuration: null,
  ...more,
});

const note = (hour: number) => ({ at: atHour(hour), commit: 'abc' });

describe('the store of known failures', () => {
  it('knows when a failure was seen first and last, and its smallest plan', () => {
    const folder = newFolder();
    for (const one of [seen(9), seen(3, { faults: 1, records: 3, story: 'crash leader' }), seen(5)])
      expect(addNote(folder, 'lost-write-1', one)).toBeNull();
    const [known, ...others] = read(folder);
    expect(others).toEqual([]);
    expect(known).toMatchObject({ id: 'lost-write-1', outcome: null, muted: null });
    expect([known!.first.commit, known!.last.commit]).toEqual(['commit3', 'commit9']);
    expect(known!.smallest).toMatchObject({ faults: 1, story: 'crash leader' });
  });

  it('goes by the newest word on whether it still fails, and on who mutes it', () => {
    const folder = newFolder();
    const now = () => read(folder)[0]!;
    addNote(folder, 'x', seen(1));
    addNote(folder, 'x', { is: 'replayed', ...note(2), outcome: 'fixed' });
    addNote(folder, 'x', { is: 'muted', ...note(3), reason: 'ticket 7' });
    expect(now()).toMatchObject({ outcome: 'fixed', muted: 'ticket 7' });
    addNote(folder, 'x', { is: 'unmuted', ...note(4) });
    addNote(folder, 'x', seen(5));
    expect(now()).toMatchObject({ outcome: null, muted: null });
  });

  it('is merged with another by copying one into the other', () => {
    const [one, other] = [newFolder(), newFolder()];
    addNote(one, 'x', seen(1));
    addNote(other, 'x', seen(2, { faults: 2 }));
    addNote(other, 'y', seen(4));
    cpSync(other, one, { recursive: true });
    expect(read(one).map(({ id }) => id)).toEqual(['x', 'y']);
    expect(read(one)[0]).toMatchObject({ first: { faults: 20 }, smallest: { faults: 2 } });
  });

  it('keeps the same plan once', () => {
    const folder = newFolder();
    const { workload } = scenario({ name: 'any', description: 'Any scenario.' });
    const plan = { scenario: 'any', seed: '1', workload, faults: [] };
    const [a, b] = [addPlan(folder, 'x', plan), addPlan(folder, 'x', { ...plan })];
    const c = addPlan(folder, 'x', { ...plan, seed: '2' });
    expect(a).toEqual(b);
    expect(readdirSync(join(folder, 'x')).sort()).toEqual([a.name, c.name].sort());
  });

  it('passes over a file that is damaged, and names it', () => {
    const folder = newFolder();
    addNote(folder, 'x', seen(1));
    writeFileSync(join(folder, 'x', '2026-half.json'), '{"is":');
    const problems: string[] = [];
    expect(readStore(folder, (problem) => problems.push(problem))).toHaveLength(1);
    expect(problems).toEqual([expect.stringContaining('2026-half.json')]);
  });
});
