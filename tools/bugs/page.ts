/** The bug catalogue: which historical bugs blind searches found, and which no trial can detect. */

import { currentBugs } from '../../src/kafka-suite/bugs/current.ts';
import { pageOfFinding } from '../../src/kafka-suite/bugs/findings.ts';
import type { HistoricalBug } from '../../src/kafka-suite/bugs/historical-bug.ts';
import { historicalBugs } from '../../src/kafka-suite/bugs/registry.ts';
import type { Progress, ShrunkFailure } from './findings.ts';
import { median } from './median.ts';
import { shrunkSection } from './shrunk-table.ts';

/** How much of a sample of small wrong edits was noticed, as `npm run mutate --score` writes it. */
export interface MutationScore {
  readonly seed: string;
  readonly sample: number;
  readonly huntBudgetMs: number;
  /** Edits without meaning that were generated, and others in their place. */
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
  readonly bug: HistoricalBug;
  readonly generated: Progress;
  readonly hunted: Progress;
}

export interface PageFacts {
  /** Where plans lie that a hunt made. */
  readonly folder: string;
  /** The version of Ordeal that ran the searches. */
  readonly release: string;
  readonly trials: number;
  readonly seed: number;
  readonly mutation: MutationScore | null;
  readonly shrunk: readonly ShrunkFailure[];
}

export function cataloguePage(shown: readonly Shown[], facts: PageFacts): string {
  const { trials, seed } = facts;
  const open = shown.filter(({ bug }) => bug.coveredBy === undefined);
  const covered = shown.filter(({ bug }) => bug.coveredBy !== undefined);
  const unseen = historicalBugs.filter((bug) => bug.unseen !== undefined);
  return `# Bug catalogue

Most entries are bugs that Kafka, one of its clients or another broker once had. Ordeal
injects one by
replacing one decision rule in its own cluster. \`ordeal bugs\` lists the bugs, and
\`ordeal bugs --hunt\` searches for them blind: no scenario, seed or trigger is written for a bug.
The exception is KAFKA-16017, which needs the restart during a restore that the \`stream-*\`
scenarios inject. The bugs of Kafka Streams are searched in those scenarios.

These results come from \`ordeal bugs --hunt --trials ${trials} --seed ${seed} --page ${facts.folder}.md\`, with Ordeal ${facts.release}.
**The seeds, plans and violations in the tables are those of that release.** In another release,
their commands can pass or violate another property. \`ordeal bugs <id> --hunt\` then searches again.

*Random* is the number of the first failing trial with plain seeds, and the time until then.
*Guided* is the same for \`ordeal hunt\`. Both searches run on the correct cluster, so no bug
guides them. A trial is rerun with each bug that would have changed a decision in it. Times are
for one worker.

*Fixed in* is the Kafka release with the fix. For a bug of another system, the column names that
system, and *synthetic* marks an invented bug. Most versions have not been checked against Kafka's
released sources.

Some faults and checks are designed for bugs in this catalogue, including
KAFKA-19446, Redpanda-31483 and KAFKA-15489. The rates therefore overstate the chance of finding
an unknown bug. [Results](../../docs/results.md#finding-bugs) has a blind measurement.
KAFKA-19012 (a reused send buffer) is not
in the catalogue, because Ordeal's client has no buffer pool.

${summary(open, trials)}${head}${open.map((one) => row(one, facts)).join('')}${coveredSection(covered, facts)}${shrunkSection(facts.shrunk)}
## Still present in Apache Kafka

Here Ordeal's broker is safer than Kafka 4.4.0, so a scenario that passes can still fail on Kafka.
\`--bug <id>\` switches to Kafka's behavior, and \`current-kafka\` switches on all of these at once.
Each link leads to a trial that breaks the guarantee on Kafka itself.
None has been reported to the Kafka project from here. Each page names its ticket, if it has one.
Kafka also lets an operator delete its internal topics, which Ordeal always refuses.

| id | what Kafka does | guarantee at risk |
|---|---|---|
${currentBugs.map((one) => `| ${findingLink(one.id)} | ${one.sentence} | ${one.promise} |\n`).join('')}
To learn whether they concern your service, run its scenario with them:

\`\`\`sh
npx ordeal run scenarios/orders.ts --runs 100 --bug current-kafka
\`\`\`

In a scenario with services, only a violated guarantee fails such a trial, unless you add \`--strict\`.
A story can blame a service for what the brokers did, so replay a failure without \`--bug\`,
and then with one id at a time.
The results record the flag. A failure with it is neither stored nor shrunk,
but \`ordeal shrink\` takes its folder.

A bug shows only if the scenario has its conditions, such as an aborted transaction with
more records than the share group has record locks.
A simulated controller appends no no-op records, so \`unsynced-metadata\` needs a change of
metadata during the fault.

With \`--bug uncommitted-offsets\`, a new group coordinator serves unreplicated offsets.
That does not occur on Kafka, so it is no part of \`current-kafka\`. Kafka's coordinator loads such
records too, but OffsetFetch reads at the high watermark, or waits for it with \`require_stable\`.
Seed 1 of [this scenario](../apache/uncommitted-offsets.ts) shows both on 4.4.0.
It does not test unreplicated group metadata. A read at the high watermark can
[return an older offset](../apache/findings/stale-offsets.md) instead.

## Not detectable in a trial

Each of these has a unit test that runs the wrong rule and shows its effect.

${unseen.map(proof).join('')}${mutationSection(facts.mutation)}`;
}

function findingLink(id: string): string {
  const page = pageOfFinding(id);
  return page === undefined ? id : `[${id}](../../${page})`;
}

const head = `
| bug | fixed in | what it does | random | guided | first violation | replay with \`npx ordeal\` |
|---|---|---|---|---|---|---|
`;

function summary(shown: readonly Shown[], trials: number): string {
  const told = (name: string, pick: (one: Shown) => Progress): string => {
    const byBug = shown.map(pick);
    const found = byBug.filter(({ trial }) => trial !== null);
    const share = `${found.length} of ${shown.length} found${percent(found.length, shown.length)}`;
    const middle = median(byBug.map(({ trial }) => trial ?? Infinity));
    if (!Number.isFinite(middle)) return `${name}: ${share}, median beyond trial ${trials}.\n`;
    const seconds = median(byBug.map((one) => (one.trial === null ? Infinity : one.wallMs)));
    return `${name}: ${share}, median at trial ${middle}, after ${secondsOf(seconds)}.\n`;
  };
  const generated = told('Random', (one) => one.generated);
  return `${generated}${told('Guided', (one) => one.hunted)}${ratios(shown)}`;
}

/** How many times as long plain drawing takes, where both find. */
function ratios(shown: readonly Shown[]): string {
  const both = shown.filter(
    ({ generated, hunted }) => generated.trial !== null && hunted.trial !== null,
  );
  if (both.length === 0) return '';
  const trials = geometricMean(both.map((one) => one.generated.trial! / one.hunted.trial!));
  const seconds = geometricMean(
    both.map(({ generated, hunted }) => Math.max(1, generated.wallMs) / Math.max(1, hunted.wallMs)),
  );
  const times = `${trials.toFixed(2)} times as many trials and ${seconds.toFixed(2)} times as long`;
  return `Where both find the bug (${both.length}), random seeds take ${times} as guided search (geometric mean).\n`;
}

const geometricMean = (values: readonly number[]): number =>
  Math.exp(values.reduce((sum, value) => sum + Math.log(value), 0) / values.length);

const percent = (part: number, of: number): string =>
  of === 0 ? '' : ` (${Math.round((100 * part) / of)} %)`;

const secondsOf = (ms: number): string => `${Math.round(ms / 1000)} s`;

function row({ bug, generated, hunted }: Shown, facts: PageFacts): string {
  const { id, until, sentence, coveredBy, together } = bug;
  const what = [
    sentence,
    ...(coveredBy === undefined ? [] : [`Partly masked by the fix for ${coveredBy}.`]),
    ...(together === undefined ? [] : [`(${together.join(' and ')} at once)`]),
  ].join(' ');
  const broken = [...new Set([generated.property, hunted.property])]
    .filter((property) => property !== null)
    .map((property) => `\`${property}\``)
    .join(', ');
  const cells = [id, until, what, cell(generated), cell(hunted), broken];
  return `| ${cells.join(' | ')} | ${again(bug, generated, hunted, facts)} |\n`;
}

const cell = (progress: Progress): string =>
  progress.trial === null ? missed(progress) : `${progress.trial} (${secondsOf(progress.wallMs)})`;

/** Where it decided often, a checker is missing; where never, a fault or a workload. */
export const missed = ({ trials, decided }: Progress): string =>
  `not in ${trials} (changed a decision in ${decided})`;

/** The seed is enough unless a hunt varied the plan. */
function again(
  { id }: HistoricalBug,
  generated: Progress,
  hunted: Progress,
  { folder }: PageFacts,
): string {
  const plain = [generated, hunted].find((progress) => progress.trial !== null && !progress.varied);
  const { trial, scenario, seed } = plain ?? hunted;
  if (trial === null) return '';
  const plan = plain === undefined ? ` --plan ${folder}/${id}.json` : '';
  return `\`replay ${scenario} --seed ${seed}${plan} --bug ${id}\``;
}

function coveredSection(covered: readonly Shown[], facts: PageFacts): string {
  if (covered.length === 0) return '';
  return `
## Partly masked by another rule

Another rule often compensates for each of these bugs, so the table above lists it together with
a second bug. This table shows what the searches found with the bug alone.
These rows do not count towards the rates.
${head}${covered.map((one) => row(one, facts)).join('')}`;
}

function proof({ id, until, sentence, coveredBy, unseen }: HistoricalBug): string {
  const covered =
    coveredBy === undefined ? '' : ` With ${coveredBy} also injected, it is detectable.`;
  return (
    `- **${id}** (${/^\d/.test(until) ? 'fixed in ' : ''}${until}): ${sentence} No trial can detect it, because ${unseen!.why}.${covered} ` +
    `Test: \`${unseen!.test}\`.\n`
  );
}

function mutationSection(score: MutationScore | null): string {
  if (score === null) return '';
  const told = ({ noticed, of }: Share): string => `${noticed} of ${of}${percent(noticed, of)}`;
  const { seed, sample, huntBudgetMs, setAside = 0 } = score;
  const budget = `${Math.round(huntBudgetMs / 1000)}s`;
  const flags = `--seed ${seed} --sample ${sample} --hunt-budget ${budget}`;
  const aside = `${setAside} more mutants are equivalent; \`tools/mutation/set-aside.json\` says why.\n`;
  return `
## Mutation testing

\`npm run mutate -- ${flags}\`
makes ${sample} mutants, one at a time, in the log, replication, quorum, controller, broker,
client and records code. Detected by the module's unit tests: ${told(score.unit)};
by a blind hunt of ${secondsOf(huntBudgetMs)}: ${told(score.hunt)};
by either: ${told(score.either)}.
${setAside === 0 ? '' : aside}`;
}
