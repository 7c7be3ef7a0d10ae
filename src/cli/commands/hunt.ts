/** `ordeal hunt`: searches for plans that fail, and keeps one of each distinct failure. */

import { join } from 'node:path';
import type { BasePlan } from '../../harness/scenario/plan.ts';
import type { CoverageSum } from '../../harness/search/coverage/tally.ts';
import type { Hunt } from '../../harness/search/hunt/hunt.ts';
import { mostHuntSeed } from '../../harness/search/hunt/hunt.ts';
import { CheckedSum } from '../../report/checked.ts';
import { acceptedNote, hasSuspicions } from '../../report/checked-note.ts';
import { coverageTables } from '../../report/coverage.ts';
import { counted } from '../../report/format.ts';
import { lcovFile } from '../../report/lcov.ts';
import { describeFailure, failureTable } from '../../report/terminal.ts';
import { about } from '../../sweep/about.ts';
import { type Budget, parseBudget } from '../../sweep/budget.ts';
import { checkBuiltIn, ownScenarios } from '../../sweep/default-scenarios.ts';
import { exitCode, UsageError } from '../../sweep/exit.ts';
import { makeFolder } from '../../sweep/files/make-folder.ts';
import { writeAside } from '../../sweep/files/write-aside.ts';
import { readCorpus, stockCorpus, writeCorpus } from '../../sweep/hunt/corpus.ts';
import { leavesHuntIncomplete } from '../../sweep/hunt/gaps.ts';
import { type Found, runSearch, usualSearch } from '../../sweep/hunt/search.ts';
import { Stability } from '../../sweep/hunt/stability.ts';
import { progressLine } from '../../sweep/progress.ts';
import { filesOf, planName, runFolder } from '../../sweep/results/output.ts';
import { reproduceCommand, withFlagsOf } from '../../sweep/results/reproduce.ts';
import { seedsOf } from '../../sweep/seeds.ts';
import { type Alike, Failures } from '../../sweep/triage/failures.ts';
import { isUnshrunk, type Settling, triageFailures } from '../../sweep/triage/settle.ts';
import { type Known, readStore, storeFolder } from '../../sweep/triage/store.ts';
import { TimeBudget } from '../../sweep/triage/time-budget.ts';
import { describe } from '../../sweep/workers/describe.ts';
import type { DescribedScenario } from '../../sweep/workers/described.ts';
import { withWorkers, workersOf } from '../../sweep/workers/with-workers.ts';
import { Workers } from '../../sweep/workers/workers.ts';
import { tallyFor } from '../../trial/coverage/sorts.ts';

export interface HuntFlags {
  readonly strict?: boolean;
  readonly complete?: boolean;
  readonly budget: string;
  readonly builtIn?: boolean;
  readonly seed?: string;
  readonly workers?: string;
  readonly coverage?: boolean;
  readonly untilStable?: boolean;
  readonly corpus?: string;
  readonly kafka?: string | true;
  readonly shrink?: boolean;
  readonly outputDir?: string;
}

export async function hunt(names: readonly string[], flags: HuntFlags): Promise<number> {
  if (flags.kafka !== undefined)
    throw new UsageError(
      '--kafka: hunt searches only the simulation. To search Apache Kafka, use `ordeal run swarm --kafka <release>`',
    );
  checkBuiltIn(names, flags);
  const budget = parseBudget(flags.budget);
  const seed = huntSeed(flags.seed);
  // A store of a later release is refused before the search, not after it.
  const known = readStore(storeFolder(flags.outputDir ?? 'reports'), () => {});
  if (flags.corpus !== undefined) openCorpus(flags.corpus);
  const workers = new Workers(workersOf(flags.workers));
  const findings = new Findings(flags);
  return withWorkers([workers], async (interrupted) => {
    const own = names.length > 0 || flags.builtIn ? names : ownScenarios();
    const asked = own.length > 0 ? own : usualSearch;
    const scenarios: DescribedScenario[] = [];
    for (const name of asked) scenarios.push(await describe(workers, name));
    workers.isStrict = flags.strict ?? scenarios.some(({ swarm }) => swarm);
    const tally = flags.coverage === true ? tallyFor(scenarios) : null;
    const checked = new CheckedSum();
    const byName = new Map(scenarios.map((one) => [one.name, one]));
    findings.known = new Map(scenarios.map(({ name, asked }) => [name, asked]));
    const { trials: most, wallMs } = budget;
    const progress = progressLine({ runs: Number.isFinite(most) ? most : null, wallMs });
    const time = new TimeBudget(wallMs);
    const trials = await runSearch({
      runner: {
        count: workers.count,
        run: (request) => workers.run({ ...request, complete: flags.complete }),
      },
      scenarios,
      seed,
      budget,
      isGuided: true,
      corpus: readCorpus(flags.corpus ?? stockCorpus, [...findings.known.keys()]),
      interrupted,
      allowsTrialAfter: withinTime(time, known, flags),
      onRound(round, search) {
        for (const found of round) {
          tally?.add(found.reached);
          checked.addTrial(found.record);
          progress.clear();
          findings.take(found, search);
          progress.add(found.record, findings.failures);
        }
        return flags.untilStable === true && findings.stability.isStable;
      },
      onError: ({ scenario, seed: of }, { message }) => {
        findings.hadError = true;
        process.stderr.write(`ordeal: ${scenario} seed ${of}: ${message}\n`);
      },
    });
    progress.clear();
    process.stdout.write(findings.sum(trials, budget));
    if (flags.untilStable === true) process.stdout.write(stabilityLine(findings.stability));
    const settling = { workers, scenarios: byName, interrupted, time };
    process.stdout.write(await distinct(findings, settling, flags));
    if (flags.corpus !== undefined) keepCorpus(flags.corpus, findings);
    if (tally !== null) reportCoverage(tally.sum(), checked, findings, flags);
    if (interrupted.aborted) return exitCode.interrupted;
    if (findings.failures > 0) return exitCode.violated;
    if (findings.hadError) return exitCode.internal;
    const unchecked = findings.unchecked();
    process.stdout.write(unchecked);
    return unchecked === '' ? exitCode.ok : exitCode.inconclusive;
  });
}

/** Leaves time to shrink the failures that the store has no shrunk plan of. */
function withinTime(
  time: TimeBudget,
  known: readonly Known[],
  { shrink }: HuntFlags,
): (found: Found) => boolean {
  let hasUnshrunk = false;
  return ({ record, failure }) => {
    time.addTrial(record);
    hasUnshrunk ||=
      failure !== null && isUnshrunk({ ...failure, scenario: record.scenario }, known);
    return time.allowsTrial(hasUnshrunk && shrink !== false);
  };
}

const stabilityLine = ({ isStable, quietTrials }: Stability): string =>
  isStable
    ? `coverage is stable: the last ${quietTrials} trials reached nothing new\n`
    : 'the search ended before coverage was stable: raise --budget\n';

function reportCoverage(
  sum: CoverageSum,
  checked: CheckedSum,
  findings: Findings,
  { outputDir = 'reports' }: HuntFlags,
): void {
  process.stdout.write(`\n${coverageTables(sum, checked.total)}`);
  const files = lcovFile(sum);
  if (Object.keys(files).length === 0) return;
  const problem = writeAside(join(outputDir, 'latest'), files);
  if (problem === null) return;
  findings.hadError = true;
  process.stderr.write(`ordeal: could not save the coverage: ${problem}\n`);
}

/** A line for each distinct failure, shrunk unless the store knows it. */
export async function distinct(
  { found }: { readonly found: readonly Alike[] },
  settling: Pick<Settling, 'workers' | 'scenarios' | 'interrupted' | 'time'>,
  { outputDir = 'reports', shrink }: Pick<HuntFlags, 'outputDir' | 'shrink'>,
): Promise<string> {
  if (found.length === 0 || settling.interrupted.aborted) return '';
  const onWarning = (problem: string): void => void process.stderr.write(`ordeal: ${problem}\n`);
  const folder = storeFolder(outputDir);
  const known = readStore(folder, onWarning);
  const { commit } = about();
  const shrinks = shrink !== false;
  const rest = { folder, known, commit, shrinks, onWarning };
  const failures = await triageFailures(found, { ...settling, ...rest });
  return failures.length === 0 ? '' : `\n${failureTable(failures)}\n`;
}

/** So many plans the next hunt begins with. */
const mostInCorpus = 48;

/** Throws a UsageError before a night is spent on what cannot be kept. */
function openCorpus(folder: string): void {
  try {
    makeFolder(folder);
  } catch (error) {
    throw new UsageError(`--corpus: ${(error as Error).message}`);
  }
}

function keepCorpus(folder: string, findings: Findings): void {
  const problem = writeCorpus(folder, findings.corpus);
  if (problem === null) return;
  findings.hadError = true;
  process.stderr.write(`ordeal: could not save the corpus: ${problem}\n`);
}

export function huntSeed(text: string | undefined): number {
  const seed = Number(seedsOf({ seed: [text ?? '1'] })[0]);
  if (seed > mostHuntSeed)
    throw new UsageError(`--seed: ${seed} is larger than the maximum, ${mostHuntSeed}`);
  return seed;
}

const cutShort =
  '  (hunt stops a trial at its first failure; a replay runs to the end, so its digest ' +
  'differs)\n';

/** What a hunt has found: one of each distinct failure, and how coverage grew. */
class Findings {
  known: ReadonlyMap<string, string> = new Map();
  hadError = false;
  readonly stability = new Stability();
  #hunt: Hunt | null = null;
  readonly #outputDir: string | undefined;
  readonly #complete: boolean | undefined;
  readonly #failures = new Failures();
  readonly #growth: string[] = [];
  readonly #passed = new Set<string>();
  /** By scenario, the reason of its first inconclusive trial. */
  readonly #reasons = new Map<string, string | null>();
  /** By scenario, a line about the first trial in which a check threw. */
  readonly #threw = new Map<string, string>();
  /** By scenario, the report of the first trial with a gap that it does not accept. */
  readonly #incomplete = new Map<string, string>();
  readonly #accepted = new Set<string>();
  readonly #suspected = new Set<string>();
  #nextTold = 1;
  #reached = 0;

  constructor({ outputDir, complete }: HuntFlags) {
    this.#outputDir = outputDir;
    this.#complete = complete;
  }

  get failures(): number {
    return this.found.length;
  }

  get found(): readonly Alike[] {
    return this.#failures.all;
  }

  get corpus(): readonly BasePlan[] {
    return this.#hunt?.corpus(mostInCorpus) ?? [];
  }

  take(found: Found, hunt: Hunt): void {
    const { number } = found.candidate;
    const { reached } = hunt;
    const { scenario, verdict, reason } = found.record;
    if (verdict === 'pass' && hasSuspicions(found.record) && this.#isNewSuspicion(found.record))
      process.stdout.write(this.#keep(found));
    if (verdict !== 'pass' && found.record.failedChecks !== undefined && !this.#threw.has(scenario))
      this.#threw.set(scenario, `? ${scenario} seed ${found.record.seed}: ${reason}\n`);
    if (leavesHuntIncomplete(found.record) && !this.#incomplete.has(scenario))
      this.#incomplete.set(scenario, this.#keep(found));
    const accepted = acceptedNote([found.record]);
    if (accepted !== null) this.#accepted.add(`${scenario}: ${accepted}\n`);
    if (verdict === 'pass') this.#passed.add(scenario);
    else if (!this.#reasons.has(scenario)) this.#reasons.set(scenario, reason);
    this.stability.add(found.features);
    this.#hunt = hunt;
    this.#reached = reached;
    if (number >= this.#nextTold) {
      this.#growth.push(`${number}: ${reached}`);
      this.#nextTold = number * 2;
    }
    if (this.#failures.add(found)) process.stdout.write(this.#keep(found));
  }

  /** Scenarios with a gap, a check that threw or no pass. Other inconclusive trials are normal. */
  unchecked(): string {
    const names = [...this.known.keys()].filter(
      (name) => !this.#passed.has(name) && !this.#incomplete.has(name),
    );
    const why = (name: string): string => this.#reasons.get(name) ?? 'none ran within the budget';
    return [
      ...this.#threw.values(),
      ...this.#incomplete.values(),
      ...names.map((name) => `? no trial of ${name} was conclusive: ${why(name)}\n`),
    ].join('');
  }

  sum(trials: number, budget: Budget): string {
    const spent = Number.isFinite(budget.trials) ? '' : ' within the time limit';
    return (
      `\n${trials} trials${spent}, ${this.#reached} coverage features reached (by trial number, ` +
      `${this.#growth.join(', ')}), ${counted(this.failures, 'distinct failure')}\n` +
      [...this.#accepted].join('')
    );
  }

  #isNewSuspicion({ scenario, suspicions }: Found['record']): boolean {
    const { size } = this.#suspected;
    return this.#suspected.add(`${scenario} ${suspicions?.[0]?.property}`).size > size;
  }

  #keep({ candidate, record, plan }: Found): string {
    const name = `hunt-${candidate.number}`;
    const folder = runFolder(this.#outputDir ?? 'reports', record.scenario, name);
    const file = this.known.get(record.scenario) ?? record.scenario;
    const problem = writeAside(folder, filesOf({ file, record, plan, stoppedEarly: true }));
    if (problem !== null) process.stderr.write(`ordeal: could not save the results: ${problem}\n`);
    const kept = problem === null ? join(folder, planName) : null;
    const again = withFlagsOf(
      record,
      reproduceCommand(file, record.seed, kept, this.#outputDir ?? null),
      this.#complete,
    );
    return `trial ${candidate.number}${describeFailure(record, again)}${record.incomplete ? '' : cutShort}`;
  }
}
