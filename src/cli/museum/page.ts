/** `docs/museum.md`: what blind searches found of the museum's exhibits, and what they cannot. */

import type { Exhibit } from '../../trial/museum/exhibit.ts';
import { exhibits } from '../../trial/museum/registry.ts';
import type { Fate, ShrunkFailure } from './findings.ts';
import { median } from './median.ts';
import { shrunkSection } from './shrunk-table.ts';

/** How much of a sample of small wrong edits was noticed, as `npm run mutate --score` writes it. */
export interface MutationScore {
  readonly seed: string;
  readonly sample: number;
  readonly huntBudgetMs: number;
  /** Edits without meaning that were drawn, and others in their place. */
  readonly setAside?: number;
  readonly unit: Share;
  readonly hunt: Share;
  readonly either: Share;
}

export interface Share {
  readonly noticed: number;
  readonly of: number;
}

export interface Shown {
  readonly exhibit: Exhibit;
  readonly drawn: Fate;
  readonly hunted: Fate;
}

export interface PageFacts {
  /** Where plans lie that a hunt made. */
  readonly folder: string;
  readonly trials: number;
  readonly seed: number;
  readonly mutation: MutationScore | null;
  readonly shrunk: readonly ShrunkFailure[];
}

export function museumPage(shown: readonly Shown[], facts: PageFacts): string {
  const { trials, seed } = facts;
  const open = shown.filter(({ exhibit }) => exhibit.coveredBy === undefined);
  const covered = shown.filter(({ exhibit }) => exhibit.coveredBy !== undefined);
  const unseen = exhibits.filter((exhibit) => exhibit.unseen !== undefined);
  return `# The museum

Each exhibit is a decision that Kafka, one of its clients or another broker once got wrong: one
rule of the cluster is put in place of the right one, everything else stays. \`ordeal bugs\` lists them;
\`ordeal bugs --hunt\` searches for each of them **blind**: always by the search of \`ordeal hunt\`, as
it is; no scenario, seed or trigger is made for a bug.

This page is written by \`ordeal bugs --hunt --trials ${trials} --seed ${seed} --page docs/museum.md\`.
*Drawn*: the first of so many plain seeds that fails, and after how long. *Hunted*: the same of a
hunt, which learns from one trial for the next. Both searches run under the right rules, so that no
exhibit guides them; each trial runs again under every exhibit that would have *decided* something
otherwise in it. Times are those of one worker of the machine it was written on.

Faults and checkers have been added after reading what earlier searches had missed. So these shares
are higher than those of bugs that nobody has seen: small wrong edits measure these.

${summary(open, trials)}${head}${open.map((one) => row(one, facts)).join('')}${coveredSection(covered, facts)}${shrunkSection(facts.shrunk)}
## Not to be seen in a trial

Each has a test of its room that runs the wrong rule and shows what comes of it; it fails where the
rule decides nothing otherwise than the right one.

${unseen.map(proof).join('')}${mutationSection(facts.mutation)}`;
}

const head = `
| exhibit | until | what it does | drawn | hunted | broken first | again, with \`npx ordeal\` |
|---|---|---|---|---|---|---|
`;

function summary(shown: readonly Shown[], trials: number): string {
  const told = (name: string, pick: (one: Shown) => Fate): string => {
    const fates = shown.map(pick);
    const found = fates.filter(({ trial }) => trial !== null);
    const share = `${found.length} of ${shown.length} found${percent(found.length, shown.length)}`;
    const middle = median(fates.map(({ trial }) => trial ?? Infinity));
    if (!Number.isFinite(middle))
      return `${name}: ${share}, the median is beyond trial ${trials}.\n`;
    const seconds = median(fates.map((one) => (one.trial === null ? Infinity : one.wallMs)));
    return `${name}: ${share}, the median at trial ${middle}, after ${secondsOf(seconds)}.\n`;
  };
  const drawn = told('Drawn', (one) => one.drawn);
  return `${drawn}${told('Hunted', (one) => one.hunted)}${ratios(shown)}`;
}

/** How many times as long plain drawing takes, where both find. */
function ratios(shown: readonly Shown[]): string {
  const both = shown.filter(({ drawn, hunted }) => drawn.trial !== null && hunted.trial !== null);
  if (both.length === 0) return '';
  const trials = geometricMean(both.map((one) => one.drawn.trial! / one.hunted.trial!));
  const seconds = geometricMean(
    both.map(({ drawn, hunted }) => Math.max(1, drawn.wallMs) / Math.max(1, hunted.wallMs)),
  );
  const times = `${trials.toFixed(2)} times as many trials and ${seconds.toFixed(2)} times as long`;
  return `Where both find (${both.length}), drawing takes ${times} as hunting (geometric mean).\n`;
}

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);

const percent = (part: number, of: number): string =>
  of === 0 ? '' : ` (${Math.round((100 * part) / of)} %)`;

const secondsOf = (ms: number): string => `${Math.round(ms / 1000)} s`;

function row({ exhibit, drawn, hunted }: Shown, facts: PageFacts): string {
  const { id, until, sentence, coveredBy, together } = exhibit;
  const what = [
    sentence,
    ...(coveredBy === undefined ? [] : [`Covered by the right rule of ${coveredBy}.`]),
    ...(together === undefined ? [] : [`(${together.join(' and ')} at once)`]),
  ].join(' ');
  const broken = [...new Set([drawn.property, hunted.property])]
    .filter((property) => property !== null)
    .map((property) => `\`${property}\``)
    .join(', ');
  const cells = [id, until, what, cell(drawn), cell(hunted), broken];
  return `| ${cells.join(' | ')} | ${again(exhibit, drawn, hunted, facts)} |\n`;
}

const cell = (fate: Fate): string =>
  fate.trial === null ? missed(fate) : `${fate.trial} (${secondsOf(fate.wallMs)})`;

/** Where it decided often, a checker is missing; where never, a fault or a workload. */
export const missed = ({ trials, decided }: Fate): string =>
  `not in ${trials} (decided in ${decided})`;

/** The seed is enough unless a hunt varied the plan. */
function again({ id }: Exhibit, drawn: Fate, hunted: Fate, { folder }: PageFacts): string {
  const plain = [drawn, hunted].find((fate) => fate.trial !== null && !fate.varied);
  const { trial, scenario, seed } = plain ?? hunted;
  if (trial === null) return '';
  const plan = plain === undefined ? ` --plan ${folder}/${id}.json` : '';
  return `\`replay ${scenario} --seed ${seed}${plan} --bug ${id}\``;
}

function coveredSection(covered: readonly Shown[], facts: PageFacts): string {
  if (covered.length === 0) return '';
  return `
## Covered by another rule

One of these alone is made up for by another rule, as long as that one is right; what comes of both
stands above. They are not counted in the shares.
${head}${covered.map((one) => row(one, facts)).join('')}`;
}

function proof({ id, until, sentence, coveredBy, unseen }: Exhibit): string {
  const covered = coveredBy === undefined ? '' : ` With ${coveredBy} wrong too it shows.`;
  return (
    `- **${id}** (${/^\d/.test(until) ? 'until ' : ''}${until}): ${sentence} It cannot be seen, since ${unseen!.why}.${covered} ` +
    `The proof: \`${unseen!.test}\`.\n`
  );
}

function mutationSection(score: MutationScore | null): string {
  if (score === null) return '';
  const told = ({ noticed, of }: Share): string => `${noticed} of ${of}${percent(noticed, of)}`;
  const { seed, sample, huntBudgetMs, setAside = 0 } = score;
  const budget = `${Math.round(huntBudgetMs / 1000)}s`;
  const flags = `--seed ${seed} --sample ${sample} --hunt-budget ${budget}`;
  const aside = `${setAside} more have no meaning; \`test/mutation/set-aside.json\` says why.\n`;
  return `
## Small wrong edits

\`npm run mutate -- ${flags}\`
makes ${sample} small wrong edits, one at a time, in the code of log, replication, quorum,
controller, broker, client and records. Noticed by the room's unit tests: ${told(score.unit)};
by a blind hunt of ${secondsOf(huntBudgetMs)}: ${told(score.hunt)};
by either: ${told(score.either)}.
${setAside === 0 ? '' : aside}`;
}
