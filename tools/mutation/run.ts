/** Checks generated edits one by one until the sample is full; what has been checked is kept. */
import { Copy } from './copy.ts';
import type { Mutant } from './mutants.ts';
import type { Checked, Records } from './records.ts';
import { editInWords } from './report.ts';
import { isSetAside, roomOf, type SetAside } from './sample.ts';
import { failsToo, forget, hunt, type Look, loads, unitTests } from './verdict.ts';

export interface Checking {
  readonly root: string;
  /** In the order of the sample. */
  readonly mutants: readonly Mutant[];
  readonly sample: number;
  readonly setAside: readonly SetAside[];
  readonly records: Records;
  /** Whether unit tests look. */
  readonly unit: boolean;
  /** Null: no hunts. */
  readonly huntBudgetMs: number | null;
  readonly interrupted: AbortSignal;
  say(line: string): void;
}

export interface Outcome {
  readonly checked: readonly Checked[];
  readonly setAside: number;
}

/** Throws where the unchanged code does not pass: then nothing could be told of an edit. */
export async function checkAll(checking: Checking): Promise<Outcome> {
  const { mutants, sample, records, interrupted, say } = checking;
  const copy = new Copy(checking.root);
  const baseline = new Baseline(copy, checking);
  const checked: Checked[] = [];
  let [valid, setAside] = [0, 0];
  try {
    for (const mutant of mutants) {
      if (valid === sample || interrupted.aborted) break;
      if (isSetAside(mutant, checking.setAside)) {
        setAside += 1;
        continue;
      }
      const known = records.get(mutant.key) ?? null;
      let one = known;
      if (known === null || lacks(known, checking)) {
        one = await decide(copy, mutant, known, checking, baseline);
        if (interrupted.aborted) break;
        records.add(one);
      }
      checked.push(one!);
      if (!one!.invalid) valid += 1;
      say(`${valid}/${sample} ${inWords(one!)}`);
    }
  } finally {
    copy.remove();
  }
  return { checked, setAside };
}

function lacks(known: Checked, { unit, huntBudgetMs }: Checking): boolean {
  if (known.invalid) return false;
  if (unit && known.unit === null) return true;
  // What a shorter hunt found, a longer one finds.
  const enough = known.hunt?.noticed === true || known.hunt?.budgetMs === huntBudgetMs;
  return huntBudgetMs !== null && !enough;
}

async function decide(
  copy: Copy,
  mutant: Mutant,
  known: Checked | null,
  checking: Checking,
  baseline: Baseline,
): Promise<Checked> {
  const { huntBudgetMs, interrupted } = checking;
  const { start: _, end: __, ...facts } = mutant;
  const room = roomOf(mutant.file);
  const limitMs = checking.unit ? await baseline.unitLimitMs(room) : 0;
  if (huntBudgetMs !== null) await baseline.holdsInHunts(huntBudgetMs);
  const checked = await copy.with(mutant, async (): Promise<Checked> => {
    if (!(await loads(copy.folder, mutant.file))) {
      return { ...facts, invalid: true, unit: null, hunt: null };
    }
    let unit: Look | null = known?.unit ?? null;
    if (checking.unit && unit === null && !interrupted.aborted) {
      unit = await unitTests(copy.folder, room, limitMs);
    }
    let hunted = known?.hunt ?? null;
    if (huntBudgetMs !== null && !interrupted.aborted) {
      hunted = { ...(await hunt(copy.folder, huntBudgetMs)), budgetMs: huntBudgetMs };
    }
    return { ...facts, invalid: false, unit, hunt: hunted };
  });
  const found = checked.hunt;
  if (found === null || found === known?.hunt || !found.noticed) return checked;
  const isOurs = await failsToo(copy.folder);
  forget(copy.folder);
  if (!isOurs) return checked;
  const by = `${found.by}, but so it does without the edit`;
  return { ...checked, hunt: { ...found, noticed: false, by } };
}

/** What the unchanged code does, looked at once: it must pass, and tells how long that takes. */
class Baseline {
  readonly #copy: Copy;
  readonly #checking: Checking;
  readonly #limits = new Map<string, number>();
  #hunted = false;

  constructor(copy: Copy, checking: Checking) {
    this.#copy = copy;
    this.#checking = checking;
  }

  async unitLimitMs(room: string): Promise<number> {
    const known = this.#limits.get(room);
    if (known !== undefined) return known;
    const { noticed, by, ms } = await unitTests(this.#copy.folder, room, 600_000);
    this.#expect(!noticed, `test/kafka/${room} fails without any edit: ${by}`);
    const limitMs = 60_000 + 4 * ms;
    if (this.#checking.interrupted.aborted) return limitMs;
    this.#limits.set(room, limitMs);
    this.#checking.say(`test/kafka/${room} takes ${Math.round(ms / 1000)} s`);
    return limitMs;
  }

  async holdsInHunts(budgetMs: number): Promise<void> {
    if (this.#hunted) return;
    const { noticed, by } = await hunt(this.#copy.folder, budgetMs);
    this.#expect(!noticed, `a hunt fails without any edit: ${by}`);
    if (this.#checking.interrupted.aborted) return;
    this.#hunted = true;
    this.#checking.say(`a hunt without any edit finds nothing in ${by}`);
  }

  #expect(holds: boolean, message: string): void {
    if (!holds && !this.#checking.interrupted.aborted) throw new Error(message);
  }
}

function inWords(one: Checked): string {
  if (one.invalid) return `invalid: ${editInWords(one)}`;
  const look = (name: string, seen: Look | null): string => {
    if (seen === null) return '';
    const how = seen.by === '' ? '' : ` (${seen.by})`;
    return `${name} ${seen.noticed ? 'noticed' : 'SURVIVED'}${how} ${Math.round(seen.ms / 1000)} s; `;
  };
  return `${look('unit', one.unit)}${look('hunt', one.hunt)}${editInWords(one)}`;
}
